package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"regexp"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/runner"
	"github.com/novatui/novatui/cmd/novatui/internal/training/classroom"
	"github.com/novatui/novatui/drills"
	"github.com/novatui/novatui/ui/backend"
)

// termName is a terminal's, which a trainee's ssh is free to choose.
var termName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._+-]*$`)

// seat is the one that this program was started for. Everything that would lead a trainee out of his drill asks for it.
func (p *program) seat() (classroom.Seat, bool) {
	dir := p.getenv(classroom.SeatVariable)
	return classroom.Seat{Dir: dir}, dir != ""
}

// sit plays the drill of a seat, for the trainee who came by SSH.
func (p *program) sit(ctx context.Context, dir string) error {
	place := classroom.Seat{Dir: dir}
	o, err := place.ReadAssignment()
	if err != nil {
		return err
	}
	p.flags.lang = cmp.Or(p.flags.lang, o.Lang)
	p.env = append(p.env, classroom.SeatVariable+"="+dir, "XDG_STATE_HOME="+dir)
	if cmp.Or(p.getenv("LC_ALL"), p.getenv("LC_CTYPE"), p.getenv("LANG")) == "" {
		p.env = append(p.env, "LANG="+o.Locale)
	}
	if !termName.MatchString(p.getenv("TERM")) { // it becomes the name of a file
		p.env = append(p.env, "TERM=xterm-256color")
	}
	if p.getenv("SSH_ORIGINAL_COMMAND") != "" {
		return wrongUsage(msg.M("host.seat.command"), msg.M("host.seat.hint.command"))
	}
	if err := p.needsTerminal(); err != nil {
		return wrongUsage(msg.M("host.seat.terminal"), msg.M("host.seat.hint.terminal"))
	}
	if word, err := place.ReadControl(); err != nil || word.Ended {
		return msg.Error{Msg: msg.M("host.seat.over")}
	}
	lock, err := place.Lock(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = lock.Close() }()
	return p.play(ctx, place, o)
}

// play is `novatui drill` in a seat.
func (p *program) play(ctx context.Context, place classroom.Seat, o classroom.Assignment) error {
	if err := os.Setenv("TMPDIR", o.Temp); err != nil {
		return fmt.Errorf("choosing a directory for the lab: %w", err)
	}
	_, there, err := p.drillStore().Load()
	if err != nil {
		return err
	}
	seen, _, _ := place.ReadProgress() // a broken file is written anew
	if seen.Place = drills.PlaceStarts; !there {
		seen.Attempt = drills.Attempt{}
		p.say("%s", output.WrapSentence(p.t("host.seat.starting"), ""))
	}
	if err := place.WriteProgress(seen); err != nil {
		return err
	}
	// What `novatui drill` says on the way names commands that nobody can give here.
	said := p.stderr
	p.stderr = io.Discard
	err = p.drill(ctx, []string{o.Drill}, drillFlags{platform: o.Platform, folder: o.Folder})
	p.stderr = said
	if word, errWord := place.ReadControl(); errWord == nil && word.Ended {
		p.say("%s", output.WrapSentence(p.t("host.seat.over"), ""))
		return p.endDrill(context.WithoutCancel(ctx), "")
	}
	if _, there, _ := p.drillStore().Load(); there {
		p.say("%s", output.WrapSentence(p.t("host.seat.stays"), ""))
	} else if err == nil {
		p.say("%s", output.WrapSentence(p.t("host.seat.done"), ""))
	}
	if runner.InterruptedBy(ctx) != "" { // his line has broken, or he came again
		return nil
	}
	return err
}

// seatedDesk is the desk of a trainee who sits with a trainer.
type seatedDesk struct {
	*desk
	seat classroom.Seat
	told []byte
}

var _ backend.Seated = (*seatedDesk)(nil)

// Heard implements backend.Seated.
func (d *seatedDesk) Heard() drills.Word {
	seen, _, _ := d.seat.ReadProgress() // without it the trainer's last word is heard again
	return seen.Heard
}

// Tell implements backend.Seated. What has not changed is not written again, and what cannot be written is tried again
// with the next look: the trainer's word counts all the same.
func (d *seatedDesk) Tell(_ context.Context, s drills.Seen) (drills.Word, error) {
	b, err := json.Marshal(s)
	if err == nil && !bytes.Equal(b, d.told) && d.seat.WriteProgress(s) == nil {
		d.told = b
	}
	return d.seat.ReadControl()
}

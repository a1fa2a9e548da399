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

	"github.com/novatui/novatui/app/practice/classroom"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/assets/msg"
)

// termName is a terminal's, which a trainee's ssh is free to choose.
var termName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._+-]*$`)

// sit plays the drill of a seat, for the trainee who came by SSH.
func (o *drillOptions) sit(ctx context.Context, dir string) error {
	place := classroom.Seat{Dir: dir}
	assigned, err := place.ReadAssignment()
	if err != nil {
		return err
	}
	o.term.lang = cmp.Or(o.term.lang, assigned.Lang)
	o.term.env = append(o.term.env, classroom.SeatVariable+"="+dir, "XDG_STATE_HOME="+dir)
	if cmp.Or(o.term.env.get("LC_ALL"), o.term.env.get("LC_CTYPE"), o.term.env.get("LANG")) == "" {
		o.term.env = append(o.term.env, "LANG="+assigned.Locale)
	}
	if !termName.MatchString(o.term.env.get("TERM")) { // it becomes the name of a file
		o.term.env = append(o.term.env, "TERM=xterm-256color")
	}
	if o.term.env.get("SSH_ORIGINAL_COMMAND") != "" {
		return wrongUsage(msg.M("host.seat.command"), msg.M("host.seat.hint.command"))
	}
	if err := o.term.needsTerminal(); err != nil {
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
	return o.play(ctx, place, assigned)
}

// play is `novatui drill` in a seat.
func (o *drillOptions) play(ctx context.Context, place classroom.Seat, assigned classroom.Assignment) error {
	if err := os.Setenv("TMPDIR", assigned.Temp); err != nil {
		return fmt.Errorf("choosing a directory for the lab: %w", err)
	}
	_, there, err := o.term.env.drillStore().Load()
	if err != nil {
		return err
	}
	seen, _, _ := place.ReadProgress() // a broken file is written anew
	if seen.Place = drills.PlaceStarts; !there {
		seen.Attempt = drills.Attempt{}
		o.term.printWrapped("host.seat.starting")
	}
	if err := place.WriteProgress(seen); err != nil {
		return err
	}
	// What `novatui drill` says on the way names commands that nobody can give here.
	said := o.term.stderr
	o.term.stderr = io.Discard
	o.platform, o.folder = assigned.Platform, assigned.Folder
	err = o.run(ctx, []string{assigned.Drill})
	o.term.stderr = said
	if word, errWord := place.ReadControl(); errWord == nil && word.Ended {
		o.term.printWrapped("host.seat.over")
		return o.end(context.WithoutCancel(ctx), "")
	}
	if _, there, _ := o.term.env.drillStore().Load(); there {
		o.term.printWrapped("host.seat.stays")
	} else if err == nil {
		o.term.printWrapped("host.seat.done")
	}
	if runner.InterruptedBy(ctx) != "" { // his line has broken, or he came again
		return nil
	}
	return err
}

// traineeSeat is the link of a trainee to the trainer.
type traineeSeat struct {
	seat classroom.Seat
	told []byte
}

// Heard implements backend.Seated.
func (d *traineeSeat) Heard() drills.Word {
	seen, _, _ := d.seat.ReadProgress() // without it the trainer's last word is heard again
	return seen.Heard
}

// Tell implements backend.Seated. What has not changed is not written again, and what cannot be written is tried again
// with the next look: the trainer's word counts all the same.
func (d *traineeSeat) Tell(_ context.Context, s drills.Seen) (drills.Word, error) {
	b, err := json.Marshal(s)
	if err == nil && !bytes.Equal(b, d.told) && d.seat.WriteProgress(s) == nil {
		d.told = b
	}
	return d.seat.ReadControl()
}

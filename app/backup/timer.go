package backup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// Timer is a systemd timer that saves snapshots.
type Timer struct {
	SaveOptions
	Every time.Duration
	Dir   string // absolute
	Mount Mount  // of Dir
	// Follow adds a service that archives the WAL.
	Follow bool
	// StateHome is the services' XDG_STATE_HOME; empty for the default.
	StateHome string
}

// FormatCalendar returns when systemd saves: once in so many hours, and always at four in the night, when few work. It is
// empty for a time that does not divide a day.
func FormatCalendar(every time.Duration) string {
	hours := int(every / time.Hour)
	switch {
	case every%time.Hour != 0 || hours < 1 || 24%hours != 0:
		return ""
	case hours == 24:
		return "*-*-* 04:00:00"
	}
	return fmt.Sprintf("*-*-* %02d/%d:00:00", 4%hours, hours)
}

// Unit is a file of systemd's.
type Unit struct {
	Path, Text string
	// outdated is what earlier versions wrote for the same request, and may be replaced; replace says that it is there.
	outdated string
	replace  bool
}

// maxSaveTime limits one run of the service: while it hangs, the timer starts no other.
const maxSaveTime = 2 * time.Hour

// Units returns the services that save, archive the WAL and rehearse, and their timers, as files of dir. That of the backup is
// last. flags lead
// program to the cluster; root says that they are units of the system, and not of a user.
func (t Timer) Units(program string, flags []string, cluster, dir string, root bool) ([]Unit, error) {
	words := append(slices.Clone(flags), "snapshot", "save", "--keep", strconv.Itoa(t.KeepDays))
	if t.Full {
		words = append(words, "--full")
	}
	if t.TokenFile != "" {
		words = append(words, "--token-file", t.TokenFile)
	}
	if t.MetricsFile != "" {
		words = append(words, "--metrics-file", t.MetricsFile)
	}
	if t.AllowEmpty {
		words = append(words, "--allow-empty")
	}
	for _, w := range append(slices.Clone(words), t.Dir, t.Mount.point, t.StateHome) {
		if strings.ContainsFunc(w, unicode.IsControl) {
			return nil, clierr.Usage(msg.M("timer.odd", "given", w), msg.M("timer.hint.odd"))
		}
	}
	start := formatStart(program, words...)
	cluster = session.FileName(cluster)
	var network, mounted string
	user, target := "UMask=0077\n", "default.target"
	if root {
		network, target = "Wants=network-online.target\nAfter=network-online.target\n", "multi-user.target"
		user += "User=root\n" // This also sets HOME, where SSH's keys and novatui's own files are.
	}
	var state string
	if t.StateHome != "" {
		state = "Environment=" + strings.ReplaceAll(quoteUnitWord("XDG_STATE_HOME="+t.StateHome), "$$", "$") + "\n"
	}
	mounts := "RequiresMountsFor=" + strings.ReplaceAll(quoteUnitWord(t.Dir), "$$", "$") + "\n"
	if len(t.Mount.point) > 1 {
		// RequiresMountsFor= does nothing in a user unit, or for a share that was mounted by hand. A failed
		// AssertPathIsMountPoint= would not mark the service as failed. The slash triggers an automount.
		mounted = "ExecStartPre=/bin/mountpoint " + quoteUnitWord(t.Mount.point+"/") + "\n"
	}
	about, into := "[Unit]\nDescription=Snapshot of etcd, cluster "+cluster+"\n", " "+quoteUnitWord(t.Dir)+"\n"
	oneshot, limit := "\n[Service]\nType=oneshot\n"+user, fmt.Sprintf("TimeoutStartSec=%dh\n", min(t.Every, maxSaveTime)/time.Hour)
	name := filepath.Join(dir, savePrefix+cluster)
	units := []Unit{{
		Path: name + ".service", Text: about + network + mounts + oneshot + limit + state + mounted + start + into,
		outdated: about + network + oneshot + start + into,
	}}
	if t.Follow {
		// RequiresMountsFor= implies Requires=, and Restart= covers neither a failed dependency nor a stop by systemd. A
		// failed ExecStartPre= it does cover, so the follower returns with its share.
		head := "[Unit]\nDescription=WAL archive of etcd, cluster " + cluster + "\n" + network
		rest := "\n[Service]\n" + user + "Restart=always\nRestartSec=20\n" + state + mounted + start + " --follow" + into +
			"\n[Install]\nWantedBy=" + target + "\n"
		units = append(units, Unit{
			Path: filepath.Join(dir, followPrefix+cluster+".service"), Text: head + t.Mount.formatOrdering() + rest, outdated: head + mounts + rest,
		})
	}
	rehearsal, rehearses := filepath.Join(dir, rehearsePrefix+cluster), "[Unit]\nDescription=Rehearsal of a restore of etcd, cluster "+cluster+"\n"
	rehearse := "TimeoutStartSec=2h\nNice=10\n" + state + mounted + formatStart(program, append(slices.Clone(flags), "rehearse")...) + into
	return append(units,
		Unit{Path: rehearsal + ".service", Text: rehearses + network + mounts + oneshot + rehearse},
		// Each rehearsal runs three members, so those of a machine's clusters are spread over the day.
		Unit{Path: rehearsal + ".timer", Text: rehearses + formatTimer("Sun *-*-* 06:00:00\nRandomizedDelaySec=12h")},
		Unit{Path: name + ".timer", Text: about + formatTimer(FormatCalendar(t.Every))}), nil
}

func formatStart(program string, words ...string) string {
	start := "ExecStart=" + strings.ReplaceAll(quoteUnitWord(program), "$$", "$") // systemd puts no variables into the program's own path
	for _, w := range words {
		start += " " + quoteUnitWord(w)
	}
	return start
}

func formatTimer(calendar string) string {
	return "\n[Timer]\nOnCalendar=" + calendar + "\nPersistent=true\n\n[Install]\nWantedBy=timers.target\n"
}

// The beginnings of the units' names.
const (
	savePrefix     = "novatui-snapshot-"
	followPrefix   = "novatui-wal-"
	rehearsePrefix = "novatui-rehearse-"
)

// quoteUnitWord quotes a word of a command for systemd.
func quoteUnitWord(s string) string {
	if remote.Quote(s) == s && !strings.Contains(s, "%") {
		return s
	}
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, `%`, `%%`, `$`, `$$`).Replace(s) + `"`
}

// PrintUnits prints units below their paths.
func (c Client) PrintUnits(units []Unit) error {
	for _, u := range units {
		if err := output.WriteText(c.Console.Stdout, "the answer", fmt.Sprintf("# %s\n%s\n", u.Path, u.Text)); err != nil {
			return err
		}
	}
	return nil
}

// stateLine matches the line for Timer.StateHome, which earlier versions did not write.
var stateLine = regexp.MustCompile(`(?m)^Environment="?XDG_STATE_HOME=.*\n`)

func (u Unit) isOutdatedText(text string) bool {
	return text != "" && slices.Contains([]string{u.outdated, stateLine.ReplaceAllString(u.outdated, ""), stateLine.ReplaceAllString(u.Text, "")}, text)
}

// FindPending returns the units that are not there yet, or outdated. One with another text is somebody's decision.
func FindPending(units []Unit) ([]Unit, error) {
	var left []Unit
	for _, u := range units {
		switch text, err := os.ReadFile(u.Path); {
		case errors.Is(err, fs.ErrNotExist):
			left = append(left, u)
		case err != nil:
			return nil, clierr.BadFile(err, msg.M("timer.hint.there"))
		case string(text) == u.Text:
		case u.isOutdatedText(string(text)):
			u.replace = true
			left = append(left, u)
		default:
			return nil, clierr.Usage(msg.M("timer.there", "path", u.Path), msg.M("timer.hint.there"))
		}
	}
	return left, nil
}

// WriteUnits writes new files and replaces outdated ones. Where one has appeared meanwhile, it stays.
func WriteUnits(units []Unit) error {
	for _, u := range units {
		if err := os.MkdirAll(filepath.Dir(u.Path), 0o755); err != nil { //nolint:gosec // systemd's directories are readable by all
			return clierr.BadFile(err, msg.M("usage.hint.writable"))
		}
		mode := os.O_CREATE | os.O_EXCL
		if u.replace {
			mode = os.O_TRUNC
		}
		file, err := os.OpenFile(u.Path, mode|os.O_WRONLY, 0o644) //nolint:gosec // so are its units
		if err != nil {
			return clierr.BadFile(err, msg.M("timer.hint.there"))
		}
		_, err = file.WriteString(u.Text)
		if err = errors.Join(err, file.Close()); err != nil {
			return fmt.Errorf("writing a unit: %w", err)
		}
	}
	return nil
}

// Mount is the file system that a timer saves to.
type Mount struct {
	// point is its mount point: "/" for the root file system, empty where the mounts are unknown.
	point string
	// missing says that /etc/fstab lists it and it is not mounted now.
	missing bool
}

// formatOrdering returns the line that starts a service after the mount and stops it before, without depending on it.
// The unit's name is that of systemd-escape --path.
func (m Mount) formatOrdering() string {
	if len(m.point) <= 1 {
		return ""
	}
	var name strings.Builder
	for i, b := range []byte(m.point[1:]) {
		switch {
		case b == '/':
			name.WriteByte('-')
		case 'a' <= b && b <= 'z', 'A' <= b && b <= 'Z', '0' <= b && b <= '9', b == ':', b == '_', b == '.' && i > 0:
			name.WriteByte(b)
		default:
			fmt.Fprintf(&name, `\x%02x`, b)
		}
	}
	return "After=" + name.String() + ".mount\n"
}

// FindMount returns the file system that holds a directory, or should according to /etc/fstab.
func FindMount(dir string) Mount {
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	mounts, _ := os.ReadFile("/proc/self/mounts") // Only Linux has it.
	fstab, _ := os.ReadFile("/etc/fstab")         // It is optional.
	return chooseMount(dir, string(mounts), string(fstab))
}

func chooseMount(dir, mounts, fstab string) Mount {
	mounted, expected := deepestMountPoint(dir, mounts), deepestMountPoint(dir, fstab)
	if len(expected) > len(mounted) && expected != "/" {
		return Mount{point: expected, missing: true}
	}
	return Mount{point: mounted}
}

var fstabEscapes = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// deepestMountPoint returns the longest mount point at or above dir in a table of the format of fstab(5).
func deepestMountPoint(dir, table string) string {
	deepest := ""
	for line := range strings.Lines(table) {
		fields := strings.Fields(line)
		if len(fields) < 2 || strings.HasPrefix(fields[0], "#") {
			continue
		}
		point := filepath.Clean(fstabEscapes.Replace(fields[1]))
		if (point == "/" || strings.HasPrefix(dir+"/", point+"/")) && len(point) > len(deepest) {
			deepest = point
		}
	}
	return deepest
}

// PrintTimerWarnings says which token lasts, and where the snapshots would not go to a mounted disk of their own.
func (c Client) PrintTimerWarnings(t Timer) {
	if t.TokenFile != "" {
		c.Console.PrintWrapped(c.Console.T("backupjob.token.advice"))
	}
	switch {
	case t.Mount.missing:
		c.Console.PrintWrapped(c.Console.T("timer.not-mounted", "mount", t.Mount.point))
	case t.Mount.point == "/":
		c.Console.PrintWrapped(c.Console.T("timer.root-disk", "path", t.Dir))
	}
}

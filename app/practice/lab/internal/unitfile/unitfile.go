// Package unitfile finds and parses the systemd units below a node's root directory, as systemd 252 does.
package unitfile

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/app/practice/lab/internal/envfile"
)

// Config is a service as its unit file and drop-ins describe it, with systemd's defaults filled in.
type Config struct {
	Name        string
	Load        string // loaded, masked, not-found, bad-setting
	Fragment    string // path of the unit file
	DropIns     []string
	Description string

	Type         string // notify, simple, exec
	User         string
	ExecStart    string
	ExecStartPre []string
	Environment  []string // NAME=value
	EnvFiles     []string // a leading - means that it may be missing
	WorkingDir   string
	Restart      string // no, always, on-failure, …
	RestartSec   time.Duration
	StartTimeout time.Duration // 0: infinity
	StopTimeout  time.Duration
	LimitWindow  time.Duration
	LimitBurst   int
	WantedBy     []string
	// Conditions are paths that must be there when the unit starts (ConditionPathExists=).
	Conditions []string

	specifiers *strings.Replacer
}

// errInvalidUnit marks a unit file that systemd would refuse.
var errInvalidUnit = errors.New("invalid unit file")

// Load returns a unit of the node with this root directory. Its field Load is set after an error too.
func Load(root, name string) (Config, error) {
	c := Config{
		Name: name, Load: "not-found", Description: name, Type: "simple", Restart: "no",
		RestartSec: 100 * time.Millisecond, StartTimeout: 90 * time.Second, StopTimeout: 90 * time.Second,
		LimitWindow: 10 * time.Second, LimitBurst: 5, WorkingDir: root, specifiers: readSpecifiers(root, name),
	}
	if path := findFile(root, name); path != "" {
		c.Fragment = path
		if IsMask(path) {
			c.Load = "masked"
			return c, nil
		}
		if err := c.applyFile(path); err != nil {
			c.Load = "bad-setting"
			return c, err
		}
		c.Load = "loaded"
	}
	if c.Load != "loaded" {
		return c, nil
	}
	for _, path := range listDropIns(root, name) {
		if err := c.applyFile(path); err != nil {
			c.Load = "bad-setting"
			return c, err
		}
		c.DropIns = append(c.DropIns, path)
	}
	if c.ExecStart == "" {
		c.Load = "bad-setting"
		return c, fmt.Errorf("%w: %s: Service has no ExecStart=, ExecStop=, or SuccessAction=. Refusing", errInvalidUnit, name)
	}
	return c, nil
}

// applyFile applies the assignments of one file.
func (c *Config) applyFile(path string) error {
	b, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("reading unit file: %w", err)
	}
	section := ""
	lines := bufio.NewScanner(strings.NewReader(strings.ReplaceAll(string(b), "\\\n", " ")))
	for lines.Scan() {
		line := strings.TrimSpace(lines.Text())
		if line == "" || line[0] == '#' || line[0] == ';' {
			continue
		}
		if line[0] == '[' {
			section = strings.Trim(line, "[]")
			continue
		}
		key, value, ok := strings.Cut(line, "=")
		if !ok {
			continue // systemd logs "Missing '='" and goes on
		}
		if err := c.applySetting(section, strings.TrimSpace(key), strings.TrimSpace(value)); err != nil {
			return fmt.Errorf("%w: %s: %s: %w", errInvalidUnit, path, key, err)
		}
	}
	return lines.Err()
}

// applySetting applies one assignment, and ignores settings that the lab does not implement.
func (c *Config) applySetting(section, key, value string) (err error) {
	if c.specifiers != nil {
		value = c.specifiers.Replace(value)
	}
	switch section + "." + key {
	case "Unit.Description":
		c.Description = value
	case "Unit.StartLimitIntervalSec", "Service.StartLimitInterval":
		c.LimitWindow, err = ParseSpan(value)
	case "Unit.ConditionPathExists":
		if value == "" {
			c.Conditions = nil
		} else {
			c.Conditions = append(c.Conditions, value)
		}
	case "Unit.StartLimitBurst", "Service.StartLimitBurst":
		c.LimitBurst, err = strconv.Atoi(value)
	case "Service.Type":
		c.Type = value
	case "Service.User":
		c.User = value
	case "Service.WorkingDirectory":
		c.WorkingDir = strings.TrimPrefix(value, "-")
	case "Service.ExecStart":
		c.ExecStart = strings.TrimLeft(value, "-@:+!")
	case "Service.ExecStartPre":
		if value == "" {
			c.ExecStartPre = nil
		} else {
			c.ExecStartPre = append(c.ExecStartPre, strings.TrimLeft(value, "-@:+!"))
		}
	case "Service.Environment":
		if value == "" {
			c.Environment = nil
		}
		for _, word := range SplitWords(value) {
			if name, v, ok := strings.Cut(word, "="); ok && envfile.IsName(name) {
				c.Environment = envfile.Set(c.Environment, name, v)
			}
		}
	case "Service.EnvironmentFile":
		if value == "" {
			c.EnvFiles = nil
		} else {
			c.EnvFiles = append(c.EnvFiles, value)
		}
	case "Service.Restart":
		c.Restart = value
	case "Service.RestartSec":
		c.RestartSec, err = ParseSpan(value)
	case "Service.TimeoutSec":
		c.StartTimeout, err = ParseSpan(value)
		c.StopTimeout = c.StartTimeout
	case "Service.TimeoutStartSec":
		c.StartTimeout, err = ParseSpan(value)
	case "Service.TimeoutStopSec":
		c.StopTimeout, err = ParseSpan(value)
	case "Install.WantedBy":
		c.WantedBy = append(c.WantedBy, strings.Fields(value)...)
	}
	return err
}

// FindUnmetCondition returns the first of Conditions that does not hold, or "".
func (c *Config) FindUnmetCondition() string {
	for _, path := range c.Conditions {
		_, err := os.Stat(strings.TrimPrefix(path, "!"))
		if (err == nil) == strings.HasPrefix(path, "!") {
			return path
		}
	}
	return ""
}

// LoadEnvironment returns the variables of the unit's process: Environment= and then every EnvironmentFile=, later ones
// winning.
func (c *Config) LoadEnvironment() ([]string, error) {
	env := slices.Clone(c.Environment)
	for _, path := range c.EnvFiles {
		optional := strings.HasPrefix(path, "-")
		b, err := os.ReadFile(strings.TrimPrefix(path, "-"))
		if optional && errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("loading environment files: %w", err)
		}
		for _, e := range envfile.Parse(string(b)) {
			name, value, _ := strings.Cut(e, "=")
			env = envfile.Set(env, name, value)
		}
	}
	return env, nil
}

// ExpandCommand returns the words of ExecStart= with variables expanded: ${NAME} within a word, $NAME as a word of its
// own that is split at blanks (systemd.service(5)).
func (c *Config) ExpandCommand(env []string) []string {
	var out []string
	for _, word := range SplitWords(c.ExecStart) {
		if name, ok := strings.CutPrefix(word, "$"); ok && envfile.IsName(name) {
			out = append(out, strings.Fields(envfile.Get(env, name))...)
			continue
		}
		for {
			start := strings.Index(word, "${")
			end := strings.Index(word, "}")
			if start < 0 || end < start || !envfile.IsName(word[start+2:end]) {
				break
			}
			word = word[:start] + envfile.Get(env, word[start+2:end]) + word[end+1:]
		}
		out = append(out, word)
	}
	return out
}

// SplitWords splits at blanks outside quotes and removes the quotes. Only quotes and the backslash can be escaped.
func SplitWords(s string) []string {
	var out []string
	var word strings.Builder
	var quote rune
	inWord, escaped := false, false
	for i, r := range s {
		switch {
		case escaped:
			word.WriteRune(r)
			escaped = false
		case r == '\\' && i+1 < len(s) && strings.IndexByte(`"'\`, s[i+1]) >= 0:
			inWord, escaped = true, true
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && (r == '"' || r == '\''):
			quote, inWord = r, true
		case quote == 0 && (r == ' ' || r == '\t'):
			if inWord {
				out = append(out, word.String())
			}
			word.Reset()
			inWord = false
		default:
			inWord = true
			word.WriteRune(r)
		}
	}
	if inWord {
		out = append(out, word.String())
	}
	return out
}

var spanUnits = []struct {
	name string
	d    time.Duration
}{
	{"usec", time.Microsecond}, {"us", time.Microsecond}, {"msec", time.Millisecond}, {"ms", time.Millisecond},
	{"seconds", time.Second}, {"second", time.Second}, {"sec", time.Second},
	{"minutes", time.Minute}, {"minute", time.Minute}, {"min", time.Minute},
	{"hours", time.Hour}, {"hour", time.Hour}, {"hr", time.Hour},
	{"days", 24 * time.Hour}, {"day", 24 * time.Hour}, {"weeks", 7 * 24 * time.Hour}, {"week", 7 * 24 * time.Hour},
	{"s", time.Second}, {"m", time.Minute}, {"h", time.Hour}, {"d", 24 * time.Hour}, {"w", 7 * 24 * time.Hour},
}

// ParseSpan parses a systemd.time(7) span: "2", "10s", "1min 30s", or "infinity", for which it returns 0.
func ParseSpan(s string) (time.Duration, error) {
	if s = strings.TrimSpace(s); s == "infinity" {
		return 0, nil
	}
	var total time.Duration
	rest := s
	for rest != "" {
		digits := strings.IndexFunc(rest, func(r rune) bool { return (r < '0' || r > '9') && r != '.' })
		if digits < 0 {
			digits = len(rest)
		}
		n, err := strconv.ParseFloat(rest[:digits], 64)
		if err != nil {
			return 0, fmt.Errorf("%q is not a valid time span", s)
		}
		rest = strings.TrimLeft(rest[digits:], " ")
		unit := time.Second
		for _, u := range spanUnits {
			if after, ok := strings.CutPrefix(rest, u.name); ok {
				unit, rest = u.d, strings.TrimLeft(after, " ")
				break
			}
		}
		if rest != "" && (rest[0] < '0' || rest[0] > '9') {
			return 0, fmt.Errorf("%q is not a valid time span", s)
		}
		total += time.Duration(n * float64(unit))
	}
	if s == "" {
		return 0, errors.New("empty time span")
	}
	return total, nil
}

// FormatSpan returns a span as systemctl show prints it ("1min 30s", "2s", "100ms").
func FormatSpan(d time.Duration) string {
	if d == 0 {
		return "0"
	}
	var parts []string
	for _, u := range []struct {
		name string
		d    time.Duration
	}{{"w", 7 * 24 * time.Hour}, {"d", 24 * time.Hour}, {"h", time.Hour}, {"min", time.Minute}, {"s", time.Second},
		{"ms", time.Millisecond}, {"us", time.Microsecond}} {
		if n := d / u.d; n > 0 {
			parts = append(parts, fmt.Sprintf("%d%s", n, u.name))
			d -= n * u.d
		}
	}
	return strings.Join(parts, " ")
}

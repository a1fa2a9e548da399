package main

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/practice/classroom"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/session"
)

// environment is the variables that the program was started with, and the directories that they name.
type environment []string

// get is os.Getenv on these variables.
func (e environment) get(name string) string {
	for _, variable := range slices.Backward(e) {
		if value, ok := strings.CutPrefix(variable, name+"="); ok {
			return value
		}
	}
	return ""
}

// stateDir is where runs, saved files and labs are kept: the XDG state folder,
// also on macOS (the specification: a relative path is to be ignored).
func (e environment) stateDir() session.StateDir {
	return session.StateDir(e.xdg("XDG_STATE_HOME", ".local/state"))
}

func (e environment) runsDir() string { return e.stateDir().Runs() }

// clustersDir is where cluster files are looked for.
func (e environment) clustersDir() string {
	return filepath.Join(e.xdg("XDG_CONFIG_HOME", ".config"), "clusters")
}

func (e environment) xdg(variable, fallback string) string {
	base := e.get(variable)
	if !filepath.IsAbs(base) {
		base = filepath.Join(e.get("HOME"), fallback)
	}
	return filepath.Join(base, "novatui")
}

// seat is the one that this program was started for. Everything that would lead a trainee out of his drill asks for it.
func (e environment) seat() (classroom.Seat, bool) {
	dir := e.get(classroom.SeatVariable)
	return classroom.Seat{Dir: dir}, dir != ""
}

func (e environment) drillStore() drill.Store { return drill.Store{Dir: e.stateDir()} }

// Package shellscript finds the commands that a shell script would start, with their arguments and environment.
// Nothing is run: what only a running shell could know is marked as Unknown.
package shellscript

import (
	"maps"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// Unknown stands in a value for what cannot be known before the script runs. No file and no command line has it.
const Unknown = "\x00"

const (
	maxScript  = 64 << 10
	maxSourced = 8
	// MaxExpanded bounds what variables add to a script: a few lines could double a value a thousand times.
	MaxExpanded = 1 << 20
)

// Command is a program with what it is started with.
type Command struct {
	Words []string
	Env   map[string]string
	// EnvFile is the last file that was sourced before it, and FromFile what that file has set.
	EnvFile  string
	FromFile map[string]string
}

// Shell is what a script is run by.
type Shell struct {
	// Command is how the shell was started. Its Words are the script's arguments.
	Command
	Hostname string
	// Files are those that the script may source, by path.
	Files map[string][]byte
}

// FindCommands returns the commands of a script for which match is true. ok is false if the script does something
// that cannot be followed.
func (sh Shell) FindCommands(script string, match func(words []string) bool) (found []Command, ok bool) {
	r := &reader{Shell: sh, match: match, vars: map[string]string{}, exported: map[string]bool{}}
	for name, value := range sh.Env {
		r.vars[name], r.exported[name] = value, true
	}
	r.read(script)
	return r.found, !r.gaveUp
}

type reader struct {
	Shell
	match     func(words []string) bool
	vars      map[string]string
	exported  map[string]bool
	allExport bool
	// branches counts the enclosing clauses that may or may not run.
	branches          int
	expanded, sourced int
	gaveUp            bool
	found             []Command
}

func (r *reader) read(script string) {
	if len(script) > maxScript {
		r.gaveUp = true
		return
	}
	file, err := syntax.NewParser().Parse(strings.NewReader(script), "")
	if r.gaveUp = r.gaveUp || err != nil; !r.gaveUp {
		r.walk(file)
	}
}

// walk visits the commands below a node, in their order.
func (r *reader) walk(parent syntax.Node) {
	syntax.Walk(parent, func(node syntax.Node) bool {
		if node == parent || r.gaveUp {
			return !r.gaveUp
		}
		switch node := node.(type) {
		case *syntax.IfClause, *syntax.WhileClause, *syntax.ForClause, *syntax.CaseClause, *syntax.Block:
			r.branches++
			r.walk(node)
			r.branches--
		case *syntax.WordIter:
			r.vars[node.Name.Value] = Unknown
		case *syntax.CallExpr:
			r.call(node)
		case *syntax.DeclClause:
			r.declare(node)
		case *syntax.FuncDecl: // It has arguments of its own.
			r.gaveUp = true
		case *syntax.Word:
		default:
			return true
		}
		return false
	})
}

func (r *reader) call(call *syntax.CallExpr) {
	var words []string
	for _, word := range call.Args {
		words = append(words, r.expandFields(word)...)
	}
	own := map[string]string{}
	for _, assign := range call.Assigns {
		name := assign.Name.Value
		if own[name] = r.expandAssigned(assign); len(words) == 0 {
			r.set(name, own[name], false)
		}
	}
	if len(words) == 0 || r.runBuiltin(words[0], words[1:]) || !r.match(words) {
		return
	}
	env := map[string]string{}
	for name := range r.exported {
		env[name] = r.vars[name]
	}
	maps.Copy(env, own)
	r.found = append(r.found, Command{Words: words, Env: env, EnvFile: r.EnvFile, FromFile: r.FromFile})
}

// declare follows export, readonly, declare and their like.
func (r *reader) declare(clause *syntax.DeclClause) {
	export := clause.Variant.Value == "export"
	for _, assign := range clause.Args {
		switch {
		case assign.Name == nil: // an option, or quoted or expanded assignments
			for _, word := range r.expandFields(assign.Value) {
				if name, value, ok := strings.Cut(word, "="); ok {
					r.set(name, value, export)
				} else if syntax.ValidName(word) && export {
					r.exported[word] = true
				}
				export = export || word == "-x"
			}
		case !assign.Naked:
			r.set(assign.Name.Value, r.expandAssigned(assign), export)
		case export:
			r.exported[assign.Name.Value] = true
		}
	}
}

func (r *reader) set(name, value string, export bool) {
	if before, isSet := r.vars[name]; r.branches > 0 && (!isSet || before != value) {
		value = Unknown
	}
	r.vars[name] = value
	if export || r.allExport {
		r.exported[name] = true
	}
}

// runBuiltin follows the builtins that change variables, and reports whether it was one.
func (r *reader) runBuiltin(name string, args []string) bool {
	switch name {
	case "set":
		r.allExport = (r.allExport || slices.Contains(args, "-a") || slices.Contains(args, "allexport")) && !slices.Contains(args, "+a")
	case "unset":
		for _, variable := range args {
			delete(r.vars, variable)
			delete(r.exported, variable)
		}
	case ".", "source":
		if len(args) > 0 {
			r.source(args[0])
		}
	case "shift":
		r.Words = r.Words[min(1, len(r.Words)):]
	case "eval", "read", "getopts":
		r.gaveUp = true
	default:
		return false
	}
	return true
}

// source reads a file as part of the script. One that was not collected could set anything.
func (r *reader) source(path string) {
	script, ok := r.Files[path]
	if r.sourced++; !ok || r.sourced > maxSourced {
		r.gaveUp = true
		return
	}
	before := maps.Clone(r.vars)
	r.read(string(script))
	r.EnvFile, r.FromFile = path, maps.Clone(r.vars)
	maps.DeleteFunc(r.FromFile, func(name, value string) bool { old, wasSet := before[name]; return wasSet && old == value })
}

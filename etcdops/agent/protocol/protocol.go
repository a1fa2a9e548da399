// Package protocol declares what novatui asks its agent on a node, and what the agent responds. A request is a command
// line, because it travels over SSH and is shown in plans. The response is the agent's standard output.
package protocol

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"
)

// Version changes whenever a request or a response does. The agent refuses requests of another version.
const Version = 8

// Prefix is the first argument of every request. It tells a request from a call of the agent as etcdutl.
const Prefix = "on-node"

// Request is a pointer to one of the request types of this package.
type Request interface {
	// declare binds the request's fields to flags, and returns its name and its positional arguments.
	declare(flags *pflag.FlagSet) (name string, positional []*string)
}

// Query is a request whose response is an R.
type Query[R any] interface {
	Request
	ReadResponse(output []byte) (R, error)
}

// Options apply to any request.
type Options struct {
	// Version is the caller's. Zero skips the check: a plan's commands must be the same in every release.
	Version int
	// Timeout ends the request, also where the caller has gone.
	Timeout time.Duration
	// Limits are the variables of backupfile.LimitFlags, which the caller appends to the encoded request.
	Limits map[string]string
}

func (o *Options) declare(flags *pflag.FlagSet) {
	flags.DurationVar(&o.Timeout, "within", o.Timeout, "")
	flags.IntVar(&o.Version, "protocol", o.Version, "")
}

func newFlagSet() *pflag.FlagSet {
	flags := pflag.NewFlagSet(Prefix, pflag.ContinueOnError)
	flags.SortFlags = false
	flags.SetOutput(io.Discard)
	return flags
}

// Encode returns the arguments that follow Prefix. Flags with a zero value are left out.
func Encode(r Request, o Options) []string {
	flags := newFlagSet()
	name, positional := r.declare(flags)
	o.declare(flags)
	args := []string{name}
	for _, value := range positional {
		args = append(args, *value)
	}
	flags.VisitAll(func(f *pflag.Flag) {
		for _, value := range listValues(f.Value) {
			args = append(args, "--"+f.Name+"="+value)
		}
	})
	return args
}

func listValues(value pflag.Value) []string {
	if list, ok := value.(pflag.SliceValue); ok {
		return list.GetSlice()
	}
	if text := value.String(); text != "" && (value.Type() == "string" || text != "0" && text != "0s") {
		return []string{text}
	}
	return nil
}

// Decode parses the arguments that follow Prefix.
func Decode(args []string) (Request, Options, error) {
	options := Options{Timeout: time.Hour}
	if len(args) == 0 {
		return nil, options, errors.New("no request was given")
	}
	// The version comes first: it explains a request or a flag that this agent does not know.
	for _, arg := range args {
		if version, ok := strings.CutPrefix(arg, "--protocol="); ok && version != strconv.Itoa(Version) {
			return nil, options, fmt.Errorf("the agent has protocol %d and novatui %s: install both from one release", Version, version)
		}
	}
	for _, r := range listRequests() {
		flags := newFlagSet()
		name, positional := r.declare(flags)
		if name != args[0] {
			continue
		}
		options.declare(flags)
		flags.StringToStringVar(&options.Limits, "limit", nil, "")
		if err := flags.Parse(args[1:]); err != nil {
			return nil, options, fmt.Errorf("parsing the request %s: %w", name, err)
		}
		if flags.NArg() != len(positional) {
			return nil, options, fmt.Errorf("the request %s takes %d arguments, not %d", name, len(positional), flags.NArg())
		}
		for i, value := range positional {
			*value = flags.Arg(i)
		}
		return r, options, nil
	}
	return nil, options, fmt.Errorf("unknown request %q", args[0])
}

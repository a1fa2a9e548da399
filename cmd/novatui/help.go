package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
)

// sharedHelp is the annotation that names the long help which a command has in common with others.
const sharedHelp = "shared-help"

// speakHelp puts the help of every command into the chosen language. The texts
// are in the catalogue (help.*): those of a command by its path, those of
// groups and flags under the ids that stand in the code in their place. It is done
// only when help is asked for, because reading the catalogue takes milliseconds.
func speakHelp(pr *msg.Printer, root *cobra.Command) {
	for _, g := range root.Groups() {
		g.Title = pr.S(msg.Msg{ID: g.Title})
	}
	root.Example = "  " + strings.ReplaceAll(pr.T("help.novatui.examples"), "\n", "\n  ")
	cobra.AddTemplateFunc("fit", func(usages string) string { return fitFlags(translateDefaults(pr, usages)) })
	root.SetUsageTemplate(strings.NewReplacer(
		".FlagUsages | trim", ".FlagUsages | fit | trim",
		`Use "{{.CommandPath}} [command] --help" for more information about a command.`, pr.T("help.head.more", "command", "{{.CommandPath}}"),
		"Available Commands:", pr.T("help.head.commands"), "Examples:", pr.T("help.head.examples"),
		"Global Flags:", pr.T("help.head.global-flags"), "Flags:", pr.T("help.head.flags"),
		"Usage:", pr.T("help.head.usage"),
	).Replace(root.UsageTemplate()))
	speakCommand(pr, root)
}

// keepCommonCommands leaves only the first group in the root's help, and says where the others are.
func keepCommonCommands(pr *msg.Printer, root *cobra.Command) {
	more := pr.T("help.head.more", "command", "{{.CommandPath}}")
	root.SetUsageTemplate(strings.NewReplacer(":= .Groups}}", ":= slice .Groups 0 1}}", more, pr.T("help.head.all")+"\n"+more).Replace(root.UsageTemplate()))
}

// cutIntroduction removes the examples and all but the first paragraph from the root's help and returns them, so that
// the common commands are among its first lines.
func cutIntroduction(pr *msg.Printer, root *cobra.Command) string {
	first, rest, _ := strings.Cut(root.Long, "\n\n")
	rest = "\n" + rest + "\n\n" + pr.T("help.head.examples") + "\n" + root.Example + "\n"
	root.Long, root.Example = first, ""
	return rest
}

// flagLine is a line of pflag's help: the flag with its value, and what it does.
var flagLine = regexp.MustCompile(`^(\s+(?:-\w, )?--\S+(?: \S+)?)\s{2,}(\S.*)$`)

// flagDefault is what pflag appends to a flag's help, without the zero units of a duration.
var flagDefault = regexp.MustCompile(`(?m)\(default (?:([0-9]+[hm])(?:0m)?0s|(\S+))\)$`)

func translateDefaults(pr *msg.Printer, usages string) string {
	return flagDefault.ReplaceAllString(usages, pr.T("help.head.default", "value", "${1}${2}"))
}

// fitFlags breaks the help of flags between words, below its own column. pflag can
// wrap too, but counts bytes. It also offers a value for each switch, which nobody needs.
func fitFlags(usages string) string {
	lines := strings.Split(strings.ReplaceAll(usages, "[=true|false]", ""), "\n")
	width := 0
	for _, l := range lines {
		if m := flagLine.FindStringSubmatch(l); m != nil {
			width = max(width, len(m[1]))
		}
	}
	for i, l := range lines {
		if m := flagLine.FindStringSubmatch(l); m != nil {
			lines[i] = output.WrapItem(m[2], fmt.Sprintf("%-*s   ", width, m[1]), output.Width)
		}
	}
	return strings.Join(lines, "\n")
}

func speakCommand(pr *msg.Printer, c *cobra.Command) {
	id := strings.ReplaceAll(strings.TrimPrefix(c.CommandPath(), "novatui "), " ", ".")
	if c.HasParent() {
		c.Short = pr.T("help." + id + ".short")
	}
	if shared := c.Annotations[sharedHelp]; shared != "" {
		c.Long = c.Short + ".\n\n" + pr.T("help."+shared+".long")
	} else {
		c.Long = pr.T("help." + id + ".long")
	}
	c.InitDefaultHelpFlag()
	c.Flags().Lookup("help").Usage = "help.flag.help"
	speak := func(f *pflag.Flag) {
		if strings.HasPrefix(f.Usage, "help.flag.") { // a flag may be seen twice
			f.Usage = pr.S(msg.Msg{ID: f.Usage})
		}
	}
	c.Flags().VisitAll(speak)
	c.PersistentFlags().VisitAll(speak)
	for _, sub := range c.Commands() {
		if !sub.Hidden {
			speakCommand(pr, sub)
		}
	}
}

// flagWords says what is wrong with a flag.
func flagWords(err error) error {
	var unknown *pflag.NotExistError
	var missing *pflag.ValueRequiredError
	var bad *pflag.InvalidValueError
	switch {
	case errors.As(err, &unknown):
		name := "--" + unknown.GetSpecifiedName()
		if s := unknown.GetSpecifiedShortnames(); s != "" {
			name = "-" + s
		}
		return msg.Error{Msg: msg.M("usage.unknown-flag", "flag", name)}
	case errors.As(err, &missing):
		return msg.Error{Msg: msg.M("usage.flag-value", "flag", "--"+missing.GetFlag().Name)}
	case errors.As(err, &bad):
		return msg.Error{Msg: msg.M("usage.bad-value", "flag", "--"+bad.GetFlag().Name, "given", bad.GetValue())}
	}
	return err
}

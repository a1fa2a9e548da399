package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
)

var shells = []string{"bash", "zsh", "fish", "powershell"}

// completeFormats offers the values of -o. A command declares them in its PreRunE, which does nothing else.
func (t *terminal) completeFormats(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if cmd.PreRunE != nil {
		_ = cmd.PreRunE(cmd, args) // An earlier, wrong -o on the line does not change what is offered.
	}
	return slices.DeleteFunc(slices.Clone(t.formats), func(format string) bool { return format == "" }), cobra.ShellCompDirectiveNoFileComp
}

func newCompletion(term *terminal) *cobra.Command {
	return &cobra.Command{
		Use:     "completion bash|zsh|fish|powershell",
		GroupID: groupProgram,
		Example: `  source <(novatui completion bash)
  novatui completion zsh  > "${fpath[1]}/_novatui"
  novatui completion fish > ~/.config/fish/completions/novatui.fish
  novatui completion powershell | Out-String | Invoke-Expression`,
		ValidArgs: shells,
		Args:      exactly(msg.M("usage.arg.shell", "shells", shells)),
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			var err error
			switch args[0] {
			case "bash":
				err = root.GenBashCompletionV2(term.stdout, true)
			case "zsh":
				err = root.GenZshCompletion(term.stdout)
			case "fish":
				err = root.GenFishCompletion(term.stdout, true)
			case "powershell":
				err = root.GenPowerShellCompletionWithDesc(term.stdout)
			default:
				return wrongUsage(msg.M("usage.unknown-shell", "given", args[0]), oneOf(shells))
			}
			if err != nil {
				return fmt.Errorf("writing the completion script: %w", err)
			}
			return nil
		},
	}
}

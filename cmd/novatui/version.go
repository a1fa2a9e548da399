package main

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"
	etcdversion "go.etcd.io/etcd/api/v3/version"

	"github.com/novatui/novatui/app/output"
)

// version is set by the linker (see the Makefile); empty in other builds.
var version string

// versionInfo is the JSON of `novatui version -o json`.
type versionInfo struct {
	Schema   string `json:"schema"`
	Version  string `json:"version"`
	Revision string `json:"revision,omitempty"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
	// Etcd is the version of the etcd code inside: what the lab runs and what
	// snapshots are read with.
	Etcd string `json:"etcd"`
}

func newVersion(term *terminal) *cobra.Command {
	return &cobra.Command{
		Use:     "version",
		GroupID: groupProgram,
		Example: `  novatui version
  novatui version -o json`,
		Args:    exactly(),
		PreRunE: term.offerFormats("table", "json"),
		RunE:    func(*cobra.Command, []string) error { return printVersion(term) },
	}
}

func printVersion(term *terminal) error {
	v := currentVersion()
	if term.wantsJSON() {
		return output.WriteJSON(term.stdout, v)
	}
	text := "novatui " + v.Version
	if v.Revision != "" {
		text += " (" + v.Revision + ")"
	}
	return output.WriteText(term.stdout, "the version", fmt.Sprintf("%s\netcd %s\n%s %s\n", text, v.Etcd, v.Go, v.Platform))
}

func currentVersion() versionInfo {
	v := versionInfo{
		Schema: "novatui/version/v1", Version: version,
		Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH,
		Etcd: etcdversion.Version,
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	if v.Version == "" {
		v.Version = info.Main.Version
	}
	if v.Version == "" || v.Version == "(devel)" {
		v.Version = "development build"
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" {
			v.Revision = s.Value
		}
	}
	return v
}

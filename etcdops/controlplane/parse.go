package controlplane

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/remote"
)

// maxText bounds every text that is kept from a node.
const maxText = 600

func clip(s string) string { return untrusted.Truncate(remote.OneLine(s), maxText) }

func parseValues(lines []string) map[string]string {
	values := map[string]string{}
	for _, line := range lines {
		if key, value, ok := strings.Cut(line, "="); ok {
			values[key] = clip(value)
		}
	}
	return values
}

// parseProbe reads the output of plane.sh. The admin kubeconfig is returned apart: it holds a private key.
func parseProbe(out []byte) (n Node, admin []byte, err error) {
	sections, err := SplitSections(out)
	for _, s := range sections {
		switch s.Name {
		case "units":
			for _, u := range parseUnits(s.Lines) {
				// cri-dockerd's unit has two names, and a node may have a leftover of the one that it does not use.
				switch {
				case u.Name == "kubelet.service":
					n.Kubelet = u
				case n.Runtime.Name == "", u.Up(), n.Runtime.Down() && u.File == "enabled":
					n.Runtime = u
				}
			}
		case "kubelet-flags":
			n.KubeletFlags = parseKubeletFlags(parseValues(s.Lines))
		case "manifest":
			if content, ok := s.DecodeFile(); ok {
				n.Manifests = append(n.Manifests, ParseManifest(s.Arg, content))
			}
		case "component":
			n.Components = append(n.Components, parseComponent(s))
		case "moved", "last":
			if last := len(n.Components) - 1; last >= 0 {
				n.Components[last].addEarlier(s)
			}
		case "admin":
			admin, _ = s.DecodeFile()
		case "host":
			v := parseValues(s.Lines)
			n.HasCAKey, n.SystemdCgroup = v["ca_key"] != "", v["systemd_cgroup"]
			n.HasFrontProxyKey = v["front_proxy_key"] != ""
			if v["kubelet_config"] != "" {
				n.KubeletConfig = parseKubeletConfig(v)
			}
		}
	}
	n.Files, n.Certs = parseFiles(sections)
	n.Upgrade = n.parseUpgrade(sections)
	return n, admin, err
}

func parseKubeletFlags(values map[string]string) KubeletFlags {
	override := values["--hostname-override"]
	return KubeletFlags{
		Name: strings.ToLower(cmp.Or(override, values["hostname"])), OverridesName: override != "",
		NodeIP: values["--node-ip"], NodeIPFile: values["node_ip_file"], HasCloud: values["--cloud-provider"] != "",
	}
}

func parseKubeletConfig(values map[string]string) *KubeletConfig {
	c := &KubeletConfig{CgroupDriver: values["cgroupDriver"], StaticPodPath: values["staticPodPath"], Files: map[string]string{}}
	for key, value := range values {
		if strings.Contains(value, "/") && findContent(key) != "" {
			c.Files[key] = value
		}
	}
	return c
}

// parseUnits reads `systemctl show` of several units, and leaves out those that do not exist.
func parseUnits(lines []string) []Unit {
	var units []Unit
	for block := range strings.SplitSeq(strings.Join(lines, "\n"), "\n\n") {
		v := parseValues(strings.Split(block, "\n"))
		if v["Id"] == "" || v["LoadState"] == "not-found" {
			continue
		}
		u := Unit{Name: v["Id"], Active: v["ActiveState"], Sub: v["SubState"], File: v["UnitFileState"], Invocation: v["InvocationID"]}
		u.Config, u.Kubeconfig, u.Bootstrap = v["--config"], v["--kubeconfig"], v["--bootstrap-kubeconfig"]
		u.Restarts, _ = strconv.Atoi(v["NRestarts"])
		units = append(units, u)
	}
	return units
}

func parseComponent(s Section) Component {
	v := parseValues(s.Lines)
	c := Component{Name: s.Arg, Running: v["origin"] != "", ByUnit: v["origin"] == "unit", Away: v["away"], Copies: v["copies"]}
	var err error
	if c.AgeSeconds, err = strconv.ParseInt(v["age"], 10, 64); err != nil {
		c.AgeSeconds = -1
	}
	return c
}

// addEarlier adds what is left of a component without a manifest: a file elsewhere, or a container.
func (c *Component) addEarlier(s Section) {
	if s.Name == "last" && len(s.Quoted) > 1 {
		c.Last = describeContainer(core.Container{Image: s.Quoted[0], Command: s.Quoted[1:]})
	} else if content, ok := s.DecodeFile(); ok && s.Name == "moved" {
		c.Moved = new(ParseManifest(s.Arg, content))
	}
}

// ParseCerts reads the output of kube-certs.sh show.
func ParseCerts(out []byte) ([]Cert, error) {
	n, _, err := parseProbe(out)
	return n.Certs, err
}

// parseDetails reads the output of plane-logs.sh.
func parseDetails(out []byte, kubelet Unit) (Details, error) {
	var d Details
	sections, err := SplitSections(out)
	for _, s := range sections {
		switch s.Name {
		case "host":
			v := parseValues(s.Lines)
			d.Now, d.Swap = parseUnixTime(v["now"]), strings.Fields(v["swap"])
			d.SwapInFstab, d.CRIDisabled = v["fstab_swap"] != "", v["cri_disabled"] != ""
		case "units":
			d.Balancers = parseUnits(s.Lines)
		case "no-image":
			d.WithoutImage = append(d.WithoutImage, s.Arg)
		case "sandbox-images":
			for _, image := range s.Quoted[:min(len(s.Quoted), maxErrors)] {
				d.SandboxImages = append(d.SandboxImages, clip(image))
			}
		case "negotiated":
			d.CgroupNegotiated = true
		case "kubelet":
			d.KubeletLog = keepErrors(parseJournal(s.Quoted), d.Now, kubelet.Up())
		case "cri":
			d.CRIError = clip(strings.Join(s.Quoted, " "))
		case "runtime":
			for _, l := range parseJournal(s.Quoted) {
				d.RuntimeLog = append(d.RuntimeLog, LogLine{Time: l.Time, Text: clip(l.Text)})
			}
		case "attempt":
			d.Attempts = append(d.Attempts, parseAttempt(s, d.Now))
		case "previous":
			if last := len(d.Attempts) - 1; last >= 0 {
				d.Attempts[last].Previous = keepErrors(parseContainerLog(s.Quoted), d.Now, false)
			}
		}
	}
	return d, err
}

func parseUnixTime(text string) time.Time {
	whole, _, _ := strings.Cut(text, ".")
	seconds, err := strconv.ParseUint(whole, 10, 34)
	if err != nil {
		return time.Time{}
	}
	return time.Unix(int64(seconds), 0).UTC()
}

func parseAttempt(s Section, now time.Time) Attempt {
	v := parseValues(s.Lines)
	a := Attempt{Component: s.Arg, Exited: v["state"] == "CONTAINER_EXITED"}
	a.ExitCode, _ = strconv.Atoi(v["code"])
	a.Restarts, _ = strconv.Atoi(v["attempt"])
	a.Sandboxes, _ = strconv.Atoi(v["sandboxes"])
	created, _ := time.Parse(time.RFC3339Nano, v["created"])
	a.Created, a.Outdated = created.UTC(), created.Before(parseUnixTime(v["changed"]))
	if a.Exited && a.Outdated {
		return a
	}
	a.Log = keepErrors(parseContainerLog(s.Quoted), now, !a.Exited)
	return a
}

// parseContainerLog reads what the runtime writes: "TIME STREAM TAG TEXT".
func parseContainerLog(raw []string) []LogLine {
	var lines []LogLine
	for _, line := range raw {
		if parts := strings.SplitN(line, " ", 4); len(parts) == 4 {
			at, _ := time.Parse(time.RFC3339Nano, parts[0])
			lines = append(lines, LogLine{Time: at.UTC(), Text: parts[3]})
		}
	}
	return lines
}

// parseJournal reads `journalctl -o short-unix`: "TIME HOST NAME[PID]: TEXT".
func parseJournal(raw []string) []LogLine {
	var lines []LogLine
	for _, line := range raw {
		if parts := strings.SplitN(line, " ", 4); len(parts) == 4 {
			lines = append(lines, LogLine{Time: parseUnixTime(parts[0]), Text: parts[3]})
		}
	}
	return lines
}

const (
	// currentFor is how long an error of a process that still runs counts. The kubelet repeats its errors about
	// manifests every 20 s.
	currentFor = 25 * time.Second
	maxErrors  = 30
)

var (
	errorText = regexp.MustCompile(`^([EF]\d{4} |[Ee]rror\b|panic: |fatal error: |flag provided but not defined)|^W\d{4} .*(Err: |failed to list)`)
	// logLine matches what is not a bare message: klog, JSON, a stack trace or a blank line.
	logLine    = regexp.MustCompile(`^([IWEF]\d{4} |Trace\[|[{\s]|$)`)
	klogHeader = regexp.MustCompile(`^[IWEF]\d{4} [\d:.]+ +\d+ \S+\] `)
)

// keepErrors returns the last errors of a log, each text once and without klog's header.
func keepErrors(lines []LogLine, now time.Time, running bool) []LogLine {
	var kept []LogLine
	seen := map[string]bool{}
	for i := len(lines) - 1; i >= 0 && len(kept) < maxErrors; i-- {
		l := lines[i]
		// The scheduler and the controller manager print why they cannot start as a bare last line.
		last := !running && i == len(lines)-1 && !logLine.MatchString(l.Text)
		// A healthy API server logs every spare connection to etcd that it cancels.
		if !errorText.MatchString(l.Text) && !last || strings.Contains(l.Text, " canceled") || running && now.Sub(l.Time) > currentFor {
			continue
		}
		if l.Text = clip(klogHeader.ReplaceAllString(l.Text, "")); !seen[l.Text] {
			seen[l.Text] = true
			kept = append([]LogLine{l}, kept...)
		}
	}
	return kept
}

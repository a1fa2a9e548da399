package logsource

import (
	"path"
	"slices"
	"strings"
)

// section is what the last command says about the lines below it.
type section struct {
	speaker   Speaker // "" if the command does not tell
	unit      Speaker // of systemctl status
	aboutEtcd bool
	prompted  bool
}

// maxCommandBytes bounds a line that is taken for a command.
const maxCommandBytes = 2000

// tools are the commands that are recognised behind any prompt, or without one.
var tools = []string{"sudo", "kubectl", "oc", "talosctl", "kubeadm", "etcdctl", "etcdutl", "crictl", "journalctl", "systemctl", "ETCDCTL_API=3", "ETCDCTL_API=2"}

// readCommand reports whether a line is a shell command, and starts its section.
func (t *Tracker) readCommand(line string) bool {
	command, ok := cutPrompt(line)
	if !ok && !t.continued {
		return false
	}
	if !t.continued || t.section.speaker == "" {
		t.section = sectionOf(command)
	}
	t.continued, t.component = strings.HasSuffix(strings.TrimSpace(line), `\`), ""
	return true
}

// cutPrompt returns the command behind "$ ", "root@host:~# ", "[root@host ~]# " and the like.
func cutPrompt(line string) (command string, ok bool) {
	if len(line) > maxCommandBytes {
		return line, false
	}
	if startsWithTool(line) {
		return line, !strings.Contains(line, ": ")
	}
	head := line[:min(len(line), 100)]
	for _, sign := range []string{"$ ", "# ", "% ", "❯ ", "➜ "} {
		at := strings.Index(head, sign)
		if at < 0 || strings.ContainsAny(head[:at], `"{=|`) {
			continue
		}
		prompt, command := head[:at], strings.TrimSpace(line[at+len(sign):])
		// A bare # is also a comment.
		if startsWithTool(command) || at == 0 && sign != "# " || strings.Contains(prompt, "@") && strings.Count(prompt, " ") < 3 ||
			hasAnyPrefix(command, []string{"k3s ", "rke2 ", "docker ", "cat ", "grep ", "tail ", "ls "}) {
			return command, true
		}
	}
	return line, false
}

func startsWithTool(command string) bool {
	first, _, ok := strings.Cut(command[:min(len(command), 16)], " ")
	return ok && slices.Contains(tools, first)
}

// sectionOf returns whose output follows a command.
func sectionOf(command string) section {
	command, _, _ = strings.Cut(command, " | ")
	words := strings.Fields(command)
	s := section{aboutEtcd: strings.Contains(command, "etcd"), prompted: true}
	runs := func(names ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return slices.Contains(names, path.Base(w)) })
	}
	switch {
	case runs("etcdctl", "etcdutl", "etcdctl.sh"):
		s.speaker = Etcdctl
	case runs("systemctl", "service"):
		s.speaker, s.unit = Systemd, findProgram(words)
	case runs("journalctl", "logs", "cat", "tail", "less", "grep"):
		if !strings.Contains(command, ".yaml") && !strings.Contains(command, ".toml") {
			s.speaker = findProgram(words)
		}
	case runs("kubectl", "k", "oc"):
		s.speaker = Kubectl
	case runs("kubeadm"):
		s.speaker = Kubeadm
	case runs("crictl"):
		s.speaker = Crictl
	case runs("server", "agent", "etcd-snapshot", "certificate"):
		s.speaker = findProgram(words)
	}
	if s.speaker == K3s || s.speaker == RKE2 {
		s.aboutEtcd = true
	}
	return s
}

// findProgram returns the daemon that an argument names as a unit, a pod or a log file, or "".
func findProgram(words []string) Speaker {
	for _, name := range []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "containerd", "etcd", "rke2", "k3s"} {
		for i, word := range words {
			if word == "k3s" && i+1 < len(words) && slices.Contains([]string{"kubectl", "crictl"}, words[i+1]) {
				continue
			}
			if strings.Contains(word, name) && !strings.HasSuffix(word, "ctl") && !strings.HasSuffix(word, ".sock") {
				return programs[name]
			}
		}
	}
	return ""
}

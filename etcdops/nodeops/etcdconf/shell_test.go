package etcdconf

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"
)

// TestShellsText: the forms in which scripts and pods start etcd, and those that only a shell can follow.
func TestShellsText(t *testing.T) {
	files := map[string][]byte{"/e": []byte("# settings\nETCD_NAME='from file'\nOPTS=\"--a=1 --b=2\"\n")}
	for text, want := range map[string]string{ // the words, then the variables that etcd gets
		"exec etcd --name=$1 \"$@\"":                                                            "etcd|--name=x|x|y z|",
		"#!/bin/sh\n. /e\nexec etcd $OPTS":                                                      "etcd|--a=1|--b=2|",
		"set -a; . /e; set +a; etcd":                                                            "etcd|ETCD_NAME=from file|OPTS=--a=1 --b=2",
		"export ETCD_NAME=a; B=b; ETCD_DATA_DIR=/$B nice -n 5 etcd":                             "etcd|ETCD_DATA_DIR=/b|ETCD_NAME=a",
		"etcd \\\n --name a # b\necho etcd c":                                                   "etcd|--name|a|",
		"if [ -e /x ]; then A=1; fi; etcd --a=$A --b=${B:-2}":                                   "etcd|--a=?|--b=2|",
		"etcd --name=$(hostname -s | tr ')' x) --n=`hostname -s` --h=$HOSTNAME 2>&1 >/dev/null": "etcd|--name=?|--n=h|--h=h.lan|",
		"chown etcd: /var/lib/etcd && exec sudo -u etcd etcd --a":                               "etcd|etcd|--a|",
		"etcd --version; exec etcd --a":                                                         "etcd|--a|",
		"exec /usr/bin/etcd grpc-proxy start":                                                   "",
		". /elsewhere; etcd":                                                                    "",
		"start() { etcd --name=$1; }; start a":                                                  "",
		"if [ $1 ]; then etcd --name=a; else etcd; fi":                                          "",
		"cat <<END\netcd\nEND\n":                                                                "",
		"cat >/x <<END\netcd --b\nEND\nA='1 2'; B=$A; B+=3; etcd \"$B\" ${A#1}":                 "etcd|1 23|?|",
		"A=(--a --b); etcd \"${A[@]}\"":                                                         "etcd|?|",
		"A=1\r\netcd --a=$A\r\n":                                                                "etcd|--a=1|",
		"etcd 'unclosed":                                                                        "",
		"eval etcd":                                                                             "",
		"A=aaaaaaaa" + strings.Repeat("\nA=$A$A", 100) + "\netcd":                               "",
	} {
		l, ok := readShell(text, []string{"x", "y z"}, Launch{Hostname: "h.lan"}, files)
		got := ""
		if ok {
			var vars []string
			for name, value := range l.Vars {
				vars = append(vars, name+"="+value)
			}
			slices.Sort(vars)
			got = strings.ReplaceAll(strings.Join(l.Words, "|")+"|"+strings.Join(vars, "|"), unknownValue, "?")
		}
		if got != want {
			t.Errorf("%.80s\ngot  %s\nwant %s", text, got, want)
		}
	}
}

// TestShellsTextAsAShellReadsIt compares with a real shell: texts of random words, quotes and variables.
func TestShellsTextAsAShellReadsIt(t *testing.T) {
	sh, err := exec.LookPath("sh")
	if err != nil {
		t.Skip(err)
	}
	random := rand.New(rand.NewPCG(1, 2))
	pieces := []string{
		"a", "--name=b", " ", " ", "  ", `"$A"`, "$A", "${B}", `"${B}c"`, `'$A "x'`, `\"`, `\ `, `"a\"b\\c\d"`, "$1", `"$@"`, "$C", `""`, "''",
		"${C:-d}", "${C-e f}", `"${A:-g}"`, "=", "#h", " # i", " \\\n", "'k  l'", "2", `"$"`, "/etc/x.yml", `"$A $B"`, "$B$A",
	}
	var texts []string
	var all strings.Builder
	for range 400 {
		var b strings.Builder
		b.WriteString("A='1 2' B=3; etcd ")
		for range random.IntN(7) {
			b.WriteString(pieces[random.IntN(len(pieces))])
		}
		texts = append(texts, b.String())
		fmt.Fprintf(&all, "(%s\n)\nprintf '\\001'\n", b.String())
	}
	c := exec.Command(sh, "-c", `etcd() { for a; do printf '%s\002' "$a"; done; }`+"\n"+all.String(), "sh", "x", "y z")
	out, err := c.Output()
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range strings.Split(string(out), "\x01")[:len(texts)] {
		l, ok := readShell(texts[i], []string{"x", "y z"}, Launch{}, nil)
		got := ""
		for _, word := range l.Words[min(1, len(l.Words)):] {
			got += word + "\x02"
		}
		if !ok || got != want {
			t.Errorf("%s\ngot  %q\nwant %q", texts[i], got, want)
		}
	}
}

// FuzzReadShell: whatever a script says, reading it ends soon, and gives no more than it may.
func FuzzReadShell(f *testing.F) {
	f.Add("#!/bin/sh\n. /e\nA=$A$A; exec docker run -e X --env-file /e img \"$@\"")
	f.Add("etcd ${A:-$(x 'y)' \"z)\")} `b` <<E 2>&1 | tee")
	f.Add("case $1 in a) etcd;; esac; for i in 1 2; do set -a; done }")
	f.Fuzz(func(t *testing.T, text string) {
		began := time.Now()
		files := map[string][]byte{"/e": []byte(text), "/s": []byte("#!/bin/sh\n" + text)}
		l, _, _ := ResolveLaunch(Launch{Words: []string{"/s", "a b", text}, Vars: map[string]string{"A": text}}, files)
		size := 0
		for _, word := range l.Words {
			size += len(word)
		}
		if took := time.Since(began); took > 5*time.Second || size > 64<<20 {
			t.Errorf("%s for %d bytes", took, size)
		}
		NewInvocation(l).parseFlags()
	})
}

func TestExpansionIsBounded(t *testing.T) {
	vars := map[string]string{"A": strings.Repeat("x", maxExpansion/4)}
	for _, word := range []string{"$A", "${A}"} {
		if n := len(strings.Join(ExpandVariables(slices.Repeat([]string{word}, 100), vars), "")); n > 2*maxExpansion {
			t.Errorf("%s expands to %d bytes", word, n)
		}
	}
}

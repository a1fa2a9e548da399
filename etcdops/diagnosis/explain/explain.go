// Package explain judges a member of etcd by texts alone, without a connection: a pasted log,
// a peer's log, what etcdctl printed. What single lines mean is known to package logrules, as
// it is for the diagnosis of a cluster.
// Here is decided what the texts tell together, and
// which remedy they allow. Where they do not carry a choice, none is made.
//
// Package logread reads the texts. Three types then build on each other: input has the lines and their values, ranker
// the causes, and writer the words.
package explain

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/remote"
)

// Text is a text to explain, with the name to show for it (a file's).
type Text struct {
	Name string
	R    io.Reader
}

// Unknown is a number of members that is not known.
const Unknown = -1

// Input is everything that explain may look at. Members and Down are Unknown
// or the number of all members and of those that are down.
type Input struct {
	Log       []Text // the bad member's journal or container log
	Peers     []Text // a healthy peer's
	Etcdctl   []Text // what etcdctl and similar tools printed
	UnitState string // as systemctl or kubectl says it
	Members   int
	Down      int
	Version   string // of etcd, where it is known; else it is looked for in the texts
}

// Speaker is a program whose lines the texts contain.
type Speaker struct {
	Name  string `json:"name"`
	Lines int    `json:"lines"`
}

// Answer is what the texts say: the causes, best first, and what to do.
type Answer struct {
	Remedy logrules.Remedy
	Causes []etcdops.Cause
	// Verdict is the answer in one sentence, and Why is the reason for the remedy.
	Verdict, Why msg.Msg
	Lines        int // read
	// Speakers are the programs whose lines were read, in the order of their first lines.
	Speakers []Speaker
	// Platform is kubeadm, k3s, rke2, other or unknown.
	Platform string
	// Unexplained has each program's last fatal line, unless a cause accounts for it.
	Unexplained []etcdops.Evidence
	// Earlier are the faults that are over, oldest first.
	Earlier []Episode
}

// Texts names the causes that texts speak of, and the remedy. It reads every
// text once, as a stream, in bounded memory, and looks at nothing else. The
// error is one of reading; whatever could be read is explained.
func Texts(in Input) (Answer, error) { return Sources(in) }

// Sources is Texts with further logs of the bad member, which have been read already.
func Sources(in Input, logs ...*logread.Source) (Answer, error) {
	var sources []*said
	var all logread.Text
	for _, s := range logs {
		if sources = append(sources, &said{Source: s, source: etcdops.FromLog}); !s.IsUnrelated {
			all.Speakers = append(all.Speakers, s.ListSpeakers()...)
		}
	}
	for _, part := range []struct {
		source etcdops.EvidenceSource
		texts  []Text
	}{{etcdops.FromLog, in.Log}, {etcdops.FromPeers, in.Peers}, {etcdops.FromEtcdctl, in.Etcdctl}, {etcdops.FromUnit, []Text{{R: strings.NewReader(in.UnitState)}}}} {
		for _, t := range part.texts {
			text, err := readText(part.source, t)
			if err != nil {
				return Answer{}, err
			}
			for _, s := range text.Sources {
				sources = append(sources, &said{Source: s, source: part.source})
			}
			all.Lines, all.IsCut, all.Speakers = all.Lines+text.Lines, all.IsCut || text.IsCut, append(all.Speakers, text.Speakers...)
		}
	}
	own := slices.DeleteFunc(slices.Clone(sources), func(s *said) bool { return s.IsUnrelated })
	a := judgeSources(in, own, all)
	if len(own) < len(sources) && a.IsBlank() { // Somebody has picked those lines, so they are the question.
		for _, s := range sources {
			if s.IsUnrelated {
				all.Speakers = append(all.Speakers, s.ListSpeakers()...)
			}
		}
		a = judgeSources(in, sources, all)
	}
	return a, nil
}

func readText(source etcdops.EvidenceSource, t Text) (*logread.Text, error) {
	origin := logread.Origin{File: t.Name, IsOutput: source == etcdops.FromEtcdctl || source == etcdops.FromUnit}
	if source == etcdops.FromEtcdctl {
		origin.Program = logsource.Etcdctl
	}
	text, err := logread.Read(t.R, origin)
	if why, ok := errors.AsType[msg.Error](err); ok {
		if why.Msg.Args == nil {
			why.Msg.Args = msg.Args{}
		}
		why.Msg.Args["file"] = remote.Quote(t.Name)
		return nil, msg.Error{Msg: msg.M("explain.file", "name", t.Name, "why", why.Msg)}
	} else if err != nil {
		return nil, fmt.Errorf("reading %s: %w", t.Name, err)
	}
	return text, nil
}

// judgeSources reads, ranks and words. all has the counts of the texts.
func judgeSources(in Input, sources []*said, all logread.Text) Answer {
	r := newRanker(newInput(in, sources, all))
	r.findCauses()
	x := &writer{r}
	a := x.answer()
	a.Lines, a.Earlier = all.Lines, x.listEpisodes(a.Causes)
	if a.Causes[0].ID == "healthy" && len(a.Earlier) > 0 {
		a.Verdict = msg.M("explain.verdict.over", "title", a.Earlier[len(a.Earlier)-1].Title)
	}
	return a
}

// IsBlank reports whether the texts show neither a fault nor that all is well.
func (a Answer) IsBlank() bool {
	head := a.Causes[0]
	return head.ID == "unknown" && head.Confidence == etcdops.Possible && !head.Symptom && len(a.Unexplained) == 0
}

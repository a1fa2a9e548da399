package explain

import (
	"cmp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis/fixeffect"
	"github.com/novatui/novatui/etcdops/logs/errorline"
	"github.com/novatui/novatui/etcdops/logs/logplatform"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// reading is an error line with what its grammar says.
type reading struct {
	errorline.Failure
	by       logsource.Speaker
	evidence etcdops.Evidence
}

// isCause reports whether the line says why a program fails. What kubectl prints is about one request.
func (r reading) isCause() bool {
	return r.Kind.Cause != "" && r.Level > errorline.Warning && r.by != logsource.Kubectl
}

// mayEnd reports whether the line can be the last one of a unit.
func (r reading) mayEnd(unit string) bool {
	return r.Unit == "" && (r.Program == "" && r.isCause() || r.Program != "" && strings.HasPrefix(unit, r.Program))
}

// weigh orders the lines by how well they answer why something fails.
func (r reading) weigh() int {
	weight := 2 * int(r.Level)
	switch {
	case r.Kind.ID == errorline.UnitFailed:
		return 2*int(errorline.Plain) + 1
	case logread.IsCancellation(r.Clause): // The reason is in an earlier line.
		return int(r.Level)
	case r.Level == errorline.Exit:
		weight += 10
	case r.Kind.ID == errorline.Panic:
		weight += 4
	}
	if r.isCause() {
		return weight + 5
	}
	if r.Kind.Precise {
		return weight + 4
	}
	if r.Kind.ID != errorline.Other {
		weight++
	}
	return weight
}

// readFailures returns the errors that their programs have not got past, best and newest first.
func (x *input) readFailures() []reading {
	var list []reading
	unit := ""
	for _, l := range x.recent {
		if f, ok := errorline.Read(l.Line, l.Text); ok && !l.IsFallout && !l.isSurvived() && (l.Speaker != logsource.Etcd || !l.Parsed.Structured || !l.IsRemark()) {
			unit = cmp.Or(f.Unit, unit)
			list = append(list, reading{f, l.Speaker, l.quote()})
		}
	}
	for i := range list {
		r := &list[i]
		// A plain error beside a failed unit is that unit's last line.
		if r.Level == errorline.Plain && unit != "" && r.mayEnd(unit) {
			r.Level = errorline.Exit
		}
		if r.Level == errorline.Exit && r.Program == "" {
			r.Program = unit
		}
		if r.Program == "" && x.platform.IsRancher() {
			r.Program = string(x.platform)
		}
	}
	// Every start has some warnings. The rest of the log says more than they do.
	if slices.ContainsFunc(x.said, (*said).endsInStart) {
		list = slices.DeleteFunc(list, reading.IsMereWarning)
	}
	slices.Reverse(list)
	slices.SortStableFunc(list, func(a, b reading) int { return cmp.Compare(b.weigh(), a.weigh()) })
	return list
}

// addReading lets the best error line improve an answer that the rules have left vague. isGeneral says that the first
// cause names only a class of faults.
func (x *writer) addReading(a *Answer, isGeneral bool) {
	list, head := x.readFailures(), a.Causes[0]
	if len(list) == 0 {
		x.describeNoError(a)
		return
	}
	if x.correctHead(a, list) {
		return
	}
	best := list[0]
	switch {
	case head.ID == "unknown" && (head.Symptom || head.Confidence == etcdops.Possible):
		x.leadWith(a, best)
	case (head.Symptom || head.Confidence == etcdops.Possible && !isGeneral) && best.Level == errorline.Exit && best.isCause(),
		head.Symptom && x.outweighs(best, a):
		x.leadWith(a, best)
	case head.Symptom:
		x.addToSymptom(a, best)
	case isGeneral && a.Remedy == logrules.FixCause:
		x.sharpen(a, list)
	}
}

// correctHead replaces a first cause whose own line, read in full, says something else.
func (x *writer) correctHead(a *Answer, list []reading) bool {
	head := a.Causes[0]
	// Another line may bear the cause out.
	isAttested := slices.ContainsFunc(list, func(r reading) bool {
		return r.Kind.Cause == head.ID && r.Kind.Overrules == nil && (r.Object != "" || head.ID != "permission")
	})
	for i, r := range list {
		isMisread := slices.Contains(r.Kind.Overrules, head.ID) && !isAttested
		isWrapped := i == 0 && head.Symptom && head.ID != "unknown" && r.Kind.Precise
		if (isMisread || isWrapped) && isQuotedIn(r.evidence, a.Causes[:1]) {
			r.Level = max(r.Level, errorline.Error)
			if isMisread {
				a.Causes = slices.DeleteFunc(a.Causes, func(c etcdops.Cause) bool { return c.ExplainedBy.ID == head.ID })
				a.Causes[0] = etcdops.Cause{ID: "unknown"}
			}
			x.leadWith(a, r)
			return true
		}
	}
	return false
}

// addToSymptom names an error beside a symptom, which stays the answer.
func (x *writer) addToSymptom(a *Answer, r reading) {
	c := &a.Causes[0]
	switch {
	case r.Kind.ID == errorline.UnitFailed:
		if c.ID == "apiserver-down" || c.ID == "etcd-down" {
			x.addUnitCheck(c, r.Unit)
		}
	case r.Level == errorline.Exit && r.by != logsource.Kubectl && r.by != logsource.Etcdctl:
		a.Verdict = msg.M("explain.verdict.exits", "cause", c.Title, "program", nameProgram(r), "clause", r.Clause)
	case r.isCause() && (r.Kind.Cause != "file-missing" || r.Level == errorline.Plain), r.Kind.ID == "bootstrap", r.Kind.Precise: // A healthy kubelet misses files too.
		own := x.describeReading(r)
		a.Verdict, c.Do = msg.M("explain.verdict.beside", "cause", c.Title, "error", own.Title), append(own.Do, c.Do...)
		if !slices.ContainsFunc(c.Evidence, r.evidence.IsAt) {
			c.Evidence = append(c.Evidence, r.evidence)
		}
	case r.Level == errorline.Plain && !r.Kind.Follows() && !r.isOfTool() && !isQuotedIn(r.evidence, a.Causes):
		// An error that no rule knows may well be the cause.
		a.Verdict = msg.M("explain.verdict.also", "cause", c.Title, "error", x.describeReading(r).Title)
		c.Evidence = append(c.Evidence, r.evidence)
		if r.Subject != nil {
			c.Do = slices.Insert(c.Do, min(1, len(c.Do)), msg.M("explain.do.second", "step", x.describeReading(r).Do[0]))
		}
	}
}

// sharpen names the program, the object and the error in a cause that a broad rule has found.
func (x *writer) sharpen(a *Answer, list []reading) {
	c := &a.Causes[0]
	// etcd only warns of a certificate that it rejects.
	namesFault := func(r reading) bool { return r.isCause() || r.Kind.Cause == c.ID }
	at := slices.IndexFunc(list, func(r reading) bool {
		return slices.ContainsFunc(c.Evidence, r.evidence.IsAt) && r.Kind.ID != errorline.UnitFailed &&
			(r.Level >= errorline.Plain || r.Kind.ID == errorline.Panic || namesFault(r))
	})
	if at < 0 {
		return
	}
	r := list[at]
	own := x.describeReading(r)
	if namesFault(r) {
		// The kind knows neither whose certificate it is nor how etcd is started here.
		kept := slices.DeleteFunc(c.Do, func(m msg.Msg) bool {
			starts := fixeffect.OfTexts(m).Has(fixeffect.RestartsEtcd | fixeffect.RestartsUnit)
			return m.ID != "explain.do.their-certificate" && (!starts || c.ID != "permission" || r.by != logsource.Etcd)
		})
		c.Title, c.Do = own.Title, append(own.Do, kept...)
		if r.Level == errorline.Exit {
			c.Why = own.Why
		}
		if len(c.Commands) == 0 || fixeffect.OfCommand(c.Commands[0].Line).Has(fixeffect.RestartsEtcd) {
			c.Commands, c.CommandsOn = own.Commands, own.CommandsOn
		}
	} else {
		c.Title = msg.M("explain.failure.title", "what", c.Title, "clause", r.Clause)
	}
	a.Verdict = formatVerdict(c.Title, string(c.Confidence), msg.M("explain.remedy.steps"))
}

// isQuotedIn reports whether a line is, or may repeat, the evidence of a cause.
func isQuotedIn(e etcdops.Evidence, causes []etcdops.Cause) bool {
	return slices.ContainsFunc(causes, func(c etcdops.Cause) bool {
		return slices.ContainsFunc(c.Evidence, func(o etcdops.Evidence) bool { return e.IsAt(o) || e.File == o.File && e.Line == o.LastLine })
	})
}

// leadWith makes an error line the first cause.
func (x *writer) leadWith(a *Answer, r reading) {
	c, old := x.describeReading(r), a.Causes[0]
	if old.ID == "unknown" {
		inheritUnknown(&c, old, r)
	}
	if c.Symptom && len(c.Commands) == 0 && !x.heard(logsource.Etcd) && x.platform.HasNodeTools() {
		x.setCommands(&c, logrules.AffectedNode, "", []string{readNodeJournal})
	}
	rest := slices.DeleteFunc(a.Causes, func(o etcdops.Cause) bool { return o.ID == "unknown" || o.ID == c.ID })
	for i := range rest {
		if rest[i].ExplainedBy.ID == "unknown" {
			rest[i].ExplainedBy.ID = c.ID
		}
	}
	a.Causes, a.Unexplained = append([]etcdops.Cause{c}, rest...), slices.DeleteFunc(a.Unexplained, r.evidence.IsAt)
	switch a.Remedy = logrules.UnsafeToAct; {
	case r.Kind.ID == errorline.UnitFailed:
		a.Verdict, a.Why = msg.M("explain.verdict.symptom", "cause", c.Title), msg.M("explain.why.symptom")
	case c.Symptom:
		a.Verdict, a.Why = msg.M("explain.verdict.error", "cause", c.Title), msg.M("explain.why.symptom")
	case c.Confidence == etcdops.Possible:
		a.Verdict, a.Why = formatVerdict(c.Title, string(c.Confidence), msg.M("explain.remedy.check")), msg.M("explain.why.check")
	default:
		a.Remedy, a.Why = logrules.FixCause, msg.M("explain.why.steps")
		a.Verdict = formatVerdict(c.Title, string(c.Confidence), msg.M("explain.remedy.steps"))
	}
}

// inheritUnknown keeps what is of use in the unknown cause that an error line replaces.
func inheritUnknown(c *etcdops.Cause, old etcdops.Cause, r reading) {
	if c.Symptom || old.Symptom { // Otherwise they are merely the last lines.
		c.Evidence = append(c.Evidence, slices.DeleteFunc(old.Evidence, r.evidence.IsAt)...)
	}
	if r.isOfExternalEtcd() {
		return
	}
	// The rule for the speaker knows where a tool's error leads.
	if c.Symptom && len(old.Commands) > 0 && (len(c.Commands) == 0 || r.isOfTool() && !r.Kind.OfCluster) {
		c.Do, c.Commands, c.CommandsOn = append(c.Do, old.Do...), old.Commands, old.CommandsOn
	}
}

func nameProgram(r reading) msg.Msg {
	return msg.M("explain.failure.program", "name", r.Program)
}

// downCauses are the symptoms that the failed unit of a program is.
var downCauses = map[string]string{
	"kube-apiserver": "apiserver-down", "kube-controller-manager": "controller-manager-down", "kube-scheduler": "scheduler-down",
}

// describeReading gives an error line its texts and commands.
func (x *writer) describeReading(r reading) etcdops.Cause {
	text := func(id string) msg.Msg {
		return msg.M(id, "program", nameProgram(r), "object", r.Object, "exits", r.Level == errorline.Exit)
	}
	kind, place := "explain.failure."+r.Kind.ID, logrules.AffectedNode
	c := etcdops.Cause{
		ID: "unknown", Confidence: etcdops.Possible, Symptom: true, Evidence: []etcdops.Evidence{r.evidence},
		Title: msg.M("explain.failure.title", "what", text(kind+".title"), "clause", r.Clause),
		Why:   text("explain.failure.why"), Do: []msg.Msg{text(kind + ".do")}, DoNot: []msg.Msg{msg.M("diagnosis.dont.destroy-on-suspicion")},
	}
	if r.Kind.ID == errorline.Other && r.Subject != nil {
		c.Do[0] = adviseOn(r.Subject)
	}
	switch {
	case r.isCause():
		c.ID, c.Symptom = r.Kind.Cause, false
	case r.Kind.ID == errorline.UnitFailed:
		c.ID, c.Title, c.Why = cmp.Or(downCauses[r.Unit], c.ID), text(kind+".title"), text(kind+".why")
	case r.Kind.OfCluster:
		c.Why, place = msg.M("explain.failure.why.cluster"), logrules.EachNode
	case x.heardOnlyOthers() && !r.Kind.Precise && !strings.Contains(r.Clause, "etcd"):
		c.Why = msg.M("explain.why.not-etcd")
	}
	if r.Level == errorline.Exit {
		c.Confidence = etcdops.Likely
	}
	x.setCommands(&c, place, "", x.listChecks(r))
	if r.isOfExternalEtcd() {
		x.setCommands(&c, place, "", []string{readJournal("etcd")})
		c.CommandsOn = msg.M("explain.on.external")
	}
	return c
}

func (r reading) isOfExternalEtcd() bool {
	return r.Kind.ID == errorline.Other && r.Subject != nil && r.Subject.ID == "external"
}

// listChecks returns the commands that follow up an error line. RKE's nodes lack crictl, but have a shell.
func (x *input) listChecks(r reading) []string {
	commands := x.listSubjectChecks(r)
	if check := r.Kind.Checks(); check != nil && (x.platform.HasNodeTools() || x.platform == logplatform.RKE && !needsPods.MatchString(check[0])) {
		commands = x.platform.Expand(check, map[string]string{"object": r.Object})
	}
	if !r.Kind.Precise || len(commands) == 0 {
		commands = append(commands, x.inspectProgram(r)...)
	}
	return commands
}

// describeNoError says of an unknown cause that the lines have no error, rather than that etcd is down.
func (x *writer) describeNoError(a *Answer) {
	c := &a.Causes[0]
	if c.ID != "unknown" || c.Symptom || c.Confidence != etcdops.Possible || x.in.Down > 0 || x.unitBad() || len(c.Evidence) == 0 {
		return
	}
	c.Why, c.Do = msg.M("explain.no-error.why"), []msg.Msg{msg.M("explain.no-error.do")}
	var commands []string
	if x.heard(logsource.Etcd) {
		commands = x.platform.Expand([]string{readEtcdLog, "{etcdctl} member list -w table"}, x.addUnitMacros(nil))
	}
	if x.heard(logsource.Kubeadm) && x.platform.HasNodeTools() {
		c.Do = append(c.Do, msg.M("explain.no-error.kubeadm"))
		commands = append(commands, "journalctl -u kubelet -n 200 --no-pager | novatui explain")
	}
	x.setCommands(c, logrules.AffectedNode, "", commands)
	if x.heard(logsource.Kubeadm) || slices.ContainsFunc(x.said, (*said).endsInStart) {
		a.Verdict = msg.M("explain.verdict.no-error")
	}
}

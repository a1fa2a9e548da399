package ldaplogin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/remote"
)

// auditPeriod is how far back logins are summarized.
const auditPeriod = 24 * time.Hour

// auditCheck tells from Vault's audit log how earlier logins ended.
type auditCheck struct {
	user  string
	mount *Mount // nil without a token
	nodes []string
	conns starvault.Conns
	now   time.Time
	out   *reporter
}

// summarize adds the line that tells whether one user fails to log in or all do, and since when. It tells of the
// past, so it never changes the verdict.
func (ac *auditCheck) summarize(ctx context.Context) {
	ac.out.begin(StepAudit)
	if ac.mount == nil {
		ac.out.record(Unknown, msg.M("ldap.audit.no-token"))
		return
	}
	var response struct{ Data map[string]auditDevice }
	err := ac.mount.client.Get(ctx, "sys/audit", &response)
	switch device, found := chooseAuditFile(response.Data); {
	case starvault.StatusOf(err) == http.StatusForbidden:
		ac.out.record(Unknown, msg.M("ldap.audit.denied"))
	case err != nil:
		ac.out.record(Unknown, msg.M("ldap.audit.no-devices"), err.Error())
	case len(response.Data) == 0:
		ac.out.record(Unknown, msg.M("ldap.audit.off"))
	case !found:
		ac.out.record(Unknown, msg.M("ldap.audit.no-file-device"))
	default:
		ac.recordAudit(ac.searchAuditFiles(ctx, auditSearch{device: device, loginPath: "auth/" + ac.mount.Path + "/login/", since: ac.now.Add(-auditPeriod)}))
	}
}

// searchAuditFiles reads all nodes, because only the active server writes the log, and the leader moves.
func (ac *auditCheck) searchAuditFiles(ctx context.Context, query auditSearch) []auditSearch {
	searches := slices.Repeat([]auditSearch{query}, len(ac.nodes))
	for i, err := range remote.Each(ac.nodes, func(i int, node string) error {
		conn, err := ac.conns.Conn(ctx, node)
		if err != nil {
			return err
		}
		return searches[i].run(ctx, conn)
	}) {
		searches[i].node, searches[i].err = ac.nodes[i], err
	}
	return searches
}

func (ac *auditCheck) recordAudit(searches []auditSearch) {
	var attempts []attempt
	var searched, absent, failed, evidence []string
	var path string
	var since time.Time
	truncated, skipped := false, 0
	for _, s := range searches {
		switch path = s.device.Options.Path; {
		case s.err != nil:
			failed, evidence = append(failed, s.node), append(evidence, fmt.Sprintf("%s: %v", s.node, s.err))
		case !s.hasFiles:
			absent = append(absent, s.node)
		default:
			searched = append(searched, s.node)
		}
		if from := slices.MaxFunc([]time.Time{s.since, s.begins}, time.Time.Compare); !s.begins.IsZero() && (since.IsZero() || from.Before(since)) {
			since = from
		}
		attempts, truncated, skipped = append(attempts, s.attempts...), truncated || s.truncated, skipped+s.skipped
	}
	gaps := msg.M("ldap.audit.gaps", "absent", joinNames(absent), "failed", joinNames(failed), "truncated", truncated, "skipped", skipped)
	if len(searched) == 0 && len(attempts) == 0 {
		ac.out.record(Unknown, msg.M("ldap.audit.nothing-read", "path", path, "gaps", gaps), evidence...)
		return
	}
	result, summary := summarizeAttempts(attempts, foldName(ac.user))
	if result == Pass && (len(failed) > 0 || truncated) {
		result = Unknown
	}
	ac.out.record(result, msg.M("ldap.audit.searched", "summary", summary, "path", path, "nodes", joinNames(searched), "since", msg.Stamp(since), "gaps", gaps), evidence...)
}

// summarizeAttempts describes the failures since the last success: of all users if several fail, or else of this one.
func summarizeAttempts(attempts []attempt, user string) (Result, msg.Msg) {
	slices.SortFunc(attempts, func(a, b attempt) int { return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.id, b.id)) })
	attempts = slices.CompactFunc(attempts, func(a, b attempt) bool { return a.id == b.id && a.at.Equal(b.at) }) // a file was read twice
	own := slices.DeleteFunc(slices.Clone(attempts), func(a attempt) bool { return a.user != user })
	failures, ownFailures := cutAtLastSuccess(attempts), cutAtLastSuccess(own)
	users := map[string]bool{}
	for _, a := range failures {
		users[a.user] = true
	}
	switch {
	case len(attempts) == 0:
		return Pass, msg.M("ldap.audit.none")
	case len(users) > 1:
		return Warn, msg.M("ldap.audit.all-fail", "since", msg.Stamp(failures[0].at), "failures", len(failures), "users", len(users))
	case len(ownFailures) > 0:
		first := ownFailures[0].at
		others := slices.DeleteFunc(attempts, func(a attempt) bool { return a.user == user || a.at.Before(first) })
		good := countSuccesses(others)
		return Warn, msg.M("ldap.audit.user-fails", "since", msg.Stamp(first), "failures", len(ownFailures), "good", good, "bad", len(others)-good)
	}
	last := ""
	if len(own) > 0 {
		last = msg.Stamp(own[len(own)-1].at)
	}
	good := countSuccesses(attempts)
	return Pass, msg.M("ldap.audit.no-failure", "last", last, "good", good, "bad", len(attempts)-good)
}

// cutAtLastSuccess returns the attempts after the last successful one.
func cutAtLastSuccess(attempts []attempt) []attempt {
	for i, a := range slices.Backward(attempts) {
		if a.succeeded {
			return attempts[i+1:]
		}
	}
	return attempts
}

func countSuccesses(attempts []attempt) (n int) {
	for _, a := range attempts {
		if a.succeeded {
			n++
		}
	}
	return n
}

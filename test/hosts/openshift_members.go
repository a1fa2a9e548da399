//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/connectivity"
	core "k8s.io/api/core/v1"
)

// memberTime is how long the operator waits for a member.
const memberTime = 2 * time.Second

// observeEtcd finds what etcd's revision should be made of, and lets masters in that wait for it.
func (r *rollout) observeEtcd(ctx context.Context) error {
	c, members, err := r.members(ctx)
	if err != nil {
		return err
	}
	var endpoints []string
	healthy := 0
	for _, n := range r.nodes {
		m := memberAt(members, n)
		if m == nil || m.IsLearner {
			r.well[n.index] = false
			continue
		}
		r.wanted.Members, endpoints = append(r.wanted.Members, strconv.FormatUint(m.ID, 16)), append(endpoints, n.clientURL())
		if r.well[n.index] {
			healthy++
		}
	}
	r.wanted.Endpoints = strings.Join(endpoints, ",")
	for _, n := range r.masters {
		r.wanted.Masters = append(r.wanted.Masters, n.name)
	}
	// As the vendor's, the guard does not hold in the middle of a rollout.
	unsafe := fmt.Sprint(r.Spec.UnsupportedConfigOverrides["useUnsupportedUnsafeNonHANonProductionUnstableEtcd"]) == "true"
	r.held = healthy < 3 && !unsafe && r.Status.atLatest()
	message := fmt.Sprintf("%d of %d members are available", healthy, len(endpoints))
	r.Status.Conditions = append(r.Status.Conditions, newCondition("EtcdMembersAvailable", true, "EtcdQuorate", message),
		newCondition("EtcdMembersDegraded", healthy < len(endpoints), "", message))
	if healthy == len(endpoints) {
		r.left = r.admit(ctx, c, members)
	}
	return r.observeSecrets(ctx)
}

func memberAt(members []*etcdserverpb.Member, n *node) *etcdserverpb.Member {
	for _, m := range members {
		if slices.Contains(m.PeerURLs, n.peerURL()) {
			return m
		}
	}
	return nil
}

// members asks every machine for the list, which only a voter with a quorum gives.
func (r *rollout) members(ctx context.Context) (*clientv3.Client, []*etcdserverpb.Member, error) {
	ctx, cancel := context.WithTimeout(ctx, memberTime)
	defer cancel()
	lists := make([]*clientv3.MemberListResponse, len(r.etcd))
	err := on(r.nodes, func(n *node) (err error) {
		c := r.etcd[n.index]
		if c.ActiveConnection().GetState() == connectivity.TransientFailure { // The client would wait for it.
			return fmt.Errorf("%s does not listen", n.name)
		}
		lists[n.index], err = c.MemberList(ctx)
		return err
	})
	first := slices.IndexFunc(lists, func(l *clientv3.MemberListResponse) bool { return l != nil })
	if first < 0 {
		return nil, nil, fmt.Errorf("listing the members: %w", err)
	}
	for i, l := range lists {
		r.well[i] = l != nil && l.Header.ClusterId == lists[first].Header.ClusterId
	}
	return r.etcd[first], lists[first].Members, nil
}

// admit promotes the learner, or makes one of a master whose container runs without being a member.
func (r *rollout) admit(ctx context.Context, c *clientv3.Client, members []*etcdserverpb.Member) error {
	ctx, cancel := context.WithTimeout(ctx, 2*memberTime)
	defer cancel()
	for _, n := range r.nodes {
		if m := memberAt(members, n); m != nil && m.IsLearner {
			return errors.Join(fmt.Errorf("%w the learner on %s", errRolling, n.name), r.promote(ctx, c, n, m))
		}
	}
	for _, n := range r.masters {
		if memberAt(members, n) == nil && r.hasManifest(n) && n.takesPods(ctx) && r.runs(ctx, n, "etcd=true") {
			_, err := c.MemberAddAsLearner(ctx, []string{n.peerURL()})
			return errors.Join(fmt.Errorf("%w a member on %s", errRolling, n.name), err)
		}
	}
	return nil
}

// promote returns when the new voter answers. Otherwise the next pass would take it for broken, and
// restart it while the quorum may hang on it.
func (r *rollout) promote(ctx context.Context, c *clientv3.Client, n *node, m *etcdserverpb.Member) error {
	// A learner is listed as started some seconds before it serves.
	if _, err := r.etcd[n.index].Get(ctx, "health", clientv3.WithSerializable()); err != nil {
		return err
	}
	if _, err := c.MemberPromote(ctx, m.ID); err != nil {
		return err
	}
	return until(ctx, func() error {
		_, err := r.etcd[n.index].MemberList(ctx)
		return err
	})
}

// observeSecrets reads the certificates, after it has made those that were deleted.
func (r *rollout) observeSecrets(ctx context.Context) error {
	var list core.SecretList
	if err := r.get(ctx, etcdSecrets+"?fieldSelector=type=kubernetes.io/tls", &list); err != nil {
		return err
	}
	r.certs, r.wanted.Secrets = pairs{}, nil
	for _, s := range list.Items {
		r.certs[s.Name], r.wanted.Secrets = s.Data, append(r.wanted.Secrets, string(s.UID))
	}
	if r.held && r.installer.options.OpenShift == oldOpenShift {
		return nil
	}
	made, err := r.installer.missingPairs(r.masters, r.certs)
	if err != nil || len(made) == 0 {
		return err
	}
	for name, pair := range made {
		r.say("etcd: making the secret %s", name)
		if err := r.ask(ctx, http.MethodPost, etcdSecrets, tlsSecret(name, pair), nil); err != nil {
			return err
		}
	}
	return r.observeSecrets(ctx)
}

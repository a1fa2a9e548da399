//go:build e2e && linux

package main

import (
	"context"
	"errors"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

// This file follows member_controller.go and metadata_controller.go in pkg/etcd of k3s.

const nodesPath = "/api/v1/nodes/"

type nodeObject struct {
	Metadata struct {
		Name              string
		Annotations       map[string]string
		DeletionTimestamp string
	}
	Status struct {
		Conditions []struct{ Type, Reason string }
	}
}

func (s *server) annotation(name string) string { return "etcd." + s.program + ".cattle.io/" + name }

// annotate sets annotations of a node, and removes those whose value is nil.
func (s *server) annotate(ctx context.Context, node string, values object) error {
	annotations := object{}
	for name, value := range values {
		annotations[s.annotation(name)] = value
	}
	return s.api.call(ctx, http.MethodPatch, nodesPath+node, object{"metadata": object{"annotations": annotations}}, nil)
}

func (s *server) listNodes(ctx context.Context) ([]nodeObject, error) {
	var list struct{ Items []nodeObject }
	err := s.api.call(ctx, http.MethodGet, nodesPath, nil, &list)
	return list.Items, err
}

func (s *server) setCondition(ctx context.Context, node, kind, status, reason string) error {
	now := time.Now().UTC().Format(time.RFC3339)
	condition := object{"type": kind, "status": status, "reason": reason, "lastHeartbeatTime": now, "lastTransitionTime": now}
	_, err := s.api.send(ctx, http.MethodPatch, nodesPath+node+"/status", "application/strategic-merge-patch+json", object{"status": object{"conditions": []object{condition}}})
	return err
}

// registerNode does what the kubelet and the metadata controller do at a start. It also clears the reset-flag.
func (s *server) registerNode(ctx context.Context) error {
	err := s.api.apply(ctx, nodesPath+s.node, object{
		"apiVersion": "v1", "kind": "Node", "metadata": object{
			"labels":      object{"node-role.kubernetes.io/etcd": "true", "node-role.kubernetes.io/control-plane": "true", "kubernetes.io/hostname": s.node},
			"annotations": object{s.annotation("node-name"): s.member, s.annotation("node-address"): s.address},
			"finalizers":  []string{"wrangler.cattle.io/managed-etcd-controller"},
		},
	})
	status := object{"addresses": []object{{"type": "InternalIP", "address": s.address}, {"type": "Hostname", "address": s.node}}, "nodeInfo": object{"kubeletVersion": s.version()}}
	err = errors.Join(err, s.api.call(ctx, http.MethodPatch, nodesPath+s.node+"/status", object{"status": status}, nil),
		s.setCondition(ctx, s.node, "Ready", "True", "KubeletReady"))
	if err != nil || !exists(s.resetFlag()) {
		return err
	}
	nodes, err := s.listNodes(ctx)
	for _, node := range nodes {
		err = errors.Join(err, s.annotate(ctx, node.Metadata.Name, object{"remove": nil, "removed-node-name": nil}))
	}
	if err != nil {
		return err
	}
	return os.Remove(s.resetFlag())
}

func (s *server) runControllers(ctx context.Context) {
	round := 0
	repeat(ctx, func(ctx context.Context) error {
		round++
		if round%10 == 1 {
			_ = s.api.renewLease(ctx, "kube-node-lease", s.node, s.node, 40) // the next renewal is in time
		}
		if err := requireLeader(ctx, s.etcd); err != nil {
			return err
		}
		nodes, err := s.listNodes(ctx)
		for _, node := range nodes {
			err = errors.Join(err, s.handleRemoval(ctx, node))
			if round%5 == 1 {
				err = errors.Join(err, s.updateVoterCondition(ctx, node))
			}
		}
		if round%5 == 1 {
			err = errors.Join(err, s.api.renewLeaderLeases(ctx, s.node))
		}
		return err
	})
}

func (s *server) handleRemoval(ctx context.Context, node nodeObject) error {
	get := func(name string) string { return node.Metadata.Annotations[s.annotation(name)] }
	name, member, removed := node.Metadata.Name, get("node-name"), get("removed-node-name")
	switch {
	case node.Metadata.DeletionTimestamp != "":
		if removed == "" {
			if err := s.removePeer(ctx, member, get("node-address")); err != nil {
				return err
			}
		}
		return s.api.call(ctx, http.MethodPatch, nodesPath+name, object{"metadata": object{"finalizers": nil}}, nil)
	case get("remove") == "" || member == "" || removed == member:
		return nil
	case removed != "":
		infof("Resetting removed node flag as removed node name does not match current node name")
		return s.annotate(ctx, name, object{"remove": nil, "removed-node-name": nil})
	case !strings.EqualFold(get("remove"), "true"):
		return nil
	}
	infof("Removing etcd member from cluster due to remove annotation")
	err := s.removePeer(ctx, member, get("node-address"))
	if errors.Is(err, rpctypes.ErrMemberNotEnoughStarted) {
		errorf("etcd member removal rejected, clearing remove annotation: %v", err)
		return s.annotate(ctx, name, object{"remove": nil})
	} else if err != nil {
		return err
	}
	return s.annotate(ctx, name, object{"removed-node-name": member, "remove": nil, "node-name": nil, "node-address": nil})
}

// removePeer removes the member that has both this name and this address, if there is one.
func (s *server) removePeer(ctx context.Context, name, address string) error {
	list, err := s.etcd.MemberList(ctx)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(list.Members, func(m *etcdserverpb.Member) bool {
		return m.Name == name && m.PeerURLs[0] == formatURL(address, "2380")
	})
	if i < 0 {
		return nil
	}
	if name == s.member { // the next leader removes it
		other := slices.IndexFunc(list.Members, func(m *etcdserverpb.Member) bool { return m.Name != name && !m.IsLearner })
		if other < 0 {
			return rpctypes.ErrMemberNotEnoughStarted
		}
		_, err := s.etcd.MoveLeader(ctx, list.Members[other].ID)
		return errors.Join(errNotLeader, err)
	}
	infof("Removing name=%s id=%d address=%s from etcd", name, list.Members[i].ID, address)
	_, err = s.etcd.MemberRemove(ctx, list.Members[i].ID)
	return err
}

func (s *server) updateVoterCondition(ctx context.Context, node nodeObject) error {
	list, err := s.etcd.MemberList(ctx)
	if err != nil {
		return err
	}
	status, reason := "False", "NotAMember"
	for _, member := range list.Members {
		switch {
		case member.Name == "" || member.Name != node.Metadata.Annotations[s.annotation("node-name")]:
		case member.IsLearner:
			reason = "MemberIsLearner"
		case !s.responds(ctx, member.ClientURLs[0]):
			reason = "Unhealthy"
		default:
			status, reason = "True", "MemberNotLearner"
		}
	}
	if slices.Contains(node.Status.Conditions, struct{ Type, Reason string }{"EtcdIsVoter", reason}) {
		return nil
	}
	return s.setCondition(ctx, node.Metadata.Name, "EtcdIsVoter", status, reason)
}

func (s *server) responds(ctx context.Context, url string) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	status, err := s.etcd.Status(ctx, url)
	return err == nil && len(status.Errors) == 0
}

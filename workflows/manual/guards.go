package manual

import (
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/guard"
)

// The public reports of what a check prevents.
const (
	reportDeletedDB    = "https://github.com/rancher/rke2-docs/pull/321"
	reportTwoClusters  = "https://github.com/k3s-io/k3s/issues/13623"
	reportLostToken    = "https://github.com/rancher/rke2/issues/2410" //nolint:gosec // It is a URL.
	reportEmptyPath    = "https://github.com/rancher/rke2/issues/1084"
	reportServerSet    = "https://github.com/k3s-io/k3s/issues/8488"
	reportHungReset    = "https://github.com/rancher/rke2/issues/3719"
	reportBareReset    = "https://github.com/k3s-io/k3s/issues/11992"
	reportStillServing = "https://github.com/rancher/rke2/issues/963"
	reportOtherAddress = "https://github.com/k0sproject/k0s/issues/7876"
)

// newRule returns a rule on the plan's own facts, since a runbook is never run by novatui. report is its source.
func newRule(id, report string, evaluate func() guard.Result) guard.Rule {
	return guard.Rule{ID: id, Evaluate: func(etcdops.Facts, etcdops.Verdict) guard.Result {
		result := evaluate()
		result.Fact = strings.TrimSpace(result.Fact + " " + report)
		return result
	}}
}

// ListGuards returns the checks that the distribution adds to those of every platform.
func (p Planner) ListGuards() []guard.Rule {
	name := p.in.Request.Procedure
	if name == nodeops.ProcedureRestart {
		all := p.newServers(p.in.Request.Nodes)
		return []guard.Rule{requireKnownConfig(all), p.requireMemberAddress(all), requireNoResetOption(all), requireOwnData(all), p.requireQuorumDuringRestart()}
	}
	joiners, seed := p.listJoiners(), p.newServer(p.ChooseSeed())
	if !seed.Reachable { // The checks of every platform block then, and say why.
		return nil
	}
	changed := joiners
	if p.in.Replaces() {
		changed = append([]server{seed}, joiners...)
	}
	all := append([]server{seed}, joiners...)
	rules := []guard.Rule{requireKnownConfig(all), p.requireMemberAddress(all), requireRenamable(changed), p.requireJoinable(joiners, seed)}
	if p.layout.Hosting == distro.HostingPod {
		rules = append(rules, warnOfKillall(p.layout))
	}
	if p.isRancher() {
		rules = append(rules, requireNoResetOption(changed), warnOfDeletion(seed))
	}
	switch {
	case name == nodeops.ProcedureRejoin && p.isRancher():
		rules = append(rules, requireAPI(seed, joiners[0]))
	case name == nodeops.ProcedureSalvage:
		rules = append(rules, checkServerOption(seed), requireUnitOptions(seed), checkBareReset(seed))
	case name == nodeops.ProcedureRestore && p.isRancher():
		rules = append(rules, checkServerOption(seed), requireUnitOptions(seed))
	}
	return append(rules, p.listSnapshotGuards(seed)...)
}

// requireKnownConfig blocks where the commands would rest on a guess.
func requireKnownConfig(all []server) guard.Rule {
	return newRule("distro-config", "", func() guard.Result {
		for _, s := range all {
			switch d := s.Distro; {
			case !s.Reachable: // hosts-reachable reports it.
			case d.NeedsNoMember():
				return guard.Block(msg.M("guard.distro-config.no-etcd", "node", s.Node))
			case d.DataDir == "" || d.NodeIP == "" || !path.IsAbs(d.Program) || !s.Service.Installed():
				return guard.Block(msg.M("guard.distro-config.unknown", "node", s.Node, "product", s.layout.Title))
			case len(d.Unreadable) > 0:
				return guard.Block(msg.M("guard.distro-config.unreadable", "node", s.Node, "files", d.Unreadable))
			}
		}
		return guard.Pass(msg.M("guard.distro-config.pass"))
	})
}

// requireMemberAddress blocks where the steps would use another address than etcd does, which would show only once a
// server is stopped. An inferred address may differ from the member's only if the node no longer has that one.
func (p Planner) requireMemberAddress(all []server) guard.Rule {
	return newRule("member-address", "", func() guard.Result {
		result := guard.Pass(msg.M("guard.member-address.pass"))
		for _, s := range all {
			address, observed := s.Distro.NodeIP, s.listObservedAddresses()
			// A server that only admits another is not restarted, so a changed config does not move it.
			staysUp := !p.in.Replaces() && !slices.Contains(p.in.Request.Nodes, s.Node)
			if !s.Reachable || address == "" || p.layout.ConfiguredIP(s.Distro) != "" && !staysUp {
				continue
			}
			if several := s.listInterfaceAddresses(); len(several) > 1 && !staysUp {
				return guard.Block(msg.M("guard.member-address.several", "node", s.Node, "addresses", several, "config", s.Distro.ConfigFile))
			}
			for _, own := range observed {
				if own == address { // The member list outranks a start with a wrong address.
					break
				}
				if s.HasAddress(own) {
					return guard.Block(msg.M("guard.member-address.block", "node", s.Node, "address", address, "member", own,
						"option", p.layout.AddressOption, "config", s.Distro.ConfigFile))
				}
			}
			if !slices.Contains(observed, address) {
				result = guard.Warn(msg.M("guard.member-address.unknown", "node", s.Node, "address", address, "option", p.layout.AddressOption))
			}
		}
		return result
	})
}

// requireNoResetOption blocks on a reset that is configured, and would so happen at every start, from whatever path
// is configured with it. The runbook's own path is a literal that is tested first, because an empty one resets the
// cluster without restoring anything.
func requireNoResetOption(all []server) guard.Rule {
	return newRule("reset-options", reportEmptyPath, func() guard.Result {
		for _, s := range all {
			for _, name := range []string{"cluster-reset", "cluster-reset-restore-path"} {
				if option, set := s.Distro.Find(name); set && option.Value != "false" {
					return guard.Block(msg.M("guard.reset-options.block", "node", s.Node, "option", name, "file", option.File))
				}
			}
		}
		return guard.Pass(msg.M("guard.reset-options.pass"))
	})
}

// requireOwnData blocks the restart of a server that would not come back as the member that it was.
func requireOwnData(all []server) guard.Rule {
	return newRule("own-data", reportTwoClusters, func() guard.Result {
		for _, s := range all {
			switch {
			case s.Distro.Tombstone != "":
				return guard.Block(msg.M("guard.own-data.tombstone", "node", s.Node))
			case s.LacksLog() && !s.layout.Joins(s.Distro):
				return guard.Block(msg.M("guard.own-data.empty", "node", s.Node, "option", s.layout.JoinOption))
			}
		}
		return guard.Pass(msg.M("guard.own-data.pass"))
	})
}

// requireQuorumDuringRestart lets healthy members be restarted, which is how these distributions defragment and renew
// certificates. Those that are down come first, and are waited for.
func (p Planner) requireQuorumDuringRestart() guard.Rule {
	return newRule("restart-quorum", "", func() guard.Result {
		q, up, stopsHealthy := p.in.Verdict.Quorum, 0, false
		for _, m := range p.in.Verdict.Members {
			chosen := slices.Contains(p.in.Request.Nodes, m.Node)
			stopsHealthy = stopsHealthy || chosen && m.Healthy
			if !m.Member.Learner && (m.Healthy || chosen) {
				up++
			}
		}
		switch {
		case !stopsHealthy || up > q.Needed:
			return guard.Pass(msg.M("guard.restart-quorum.pass"))
		case up == q.Voters:
			return guard.Warn(msg.M("guard.restart-quorum.small"))
		}
		return guard.BlockOverridable(msg.M("guard.restart-quorum.block", "healthy", q.Healthy, "needed", q.Needed))
	})
}

// requireRenamable blocks where the old data cannot be moved out of the way. A reset has hung on corrupt data that was
// left in place.
func requireRenamable(all []server) guard.Rule {
	return newRule("old-data", reportHungReset, func() guard.Result {
		for _, s := range all {
			if s.Data.MountPoint {
				return guard.Block(msg.M("guard.old-data.mount", "node", s.Node, "path", s.etcdDir()))
			}
		}
		return guard.Pass(msg.M("guard.old-data.pass"))
	})
}

// requireJoinable blocks where an emptied server could not be made to join the seed.
func (p Planner) requireJoinable(joiners []server, seed server) guard.Rule {
	return newRule("join-config", reportTwoClusters, func() guard.Result {
		if !p.in.Replaces() && !seed.Service.Up() {
			return guard.Block(msg.M("guard.join-config.seed-down", "node", seed.Node, "unit", seed.unit()))
		}
		var founders []string
		for _, s := range joiners {
			if !s.Reachable {
				continue
			}
			if why := p.explainNoJoin(s, seed); !why.Zero() {
				return guard.Block(why)
			}
			if !p.layout.Joins(s.Distro) {
				founders = append(founders, s.Node)
			}
		}
		if len(founders) > 0 {
			return guard.Warn(msg.M("guard.join-config.unset", "nodes", founders, "option", p.layout.JoinOption))
		}
		return guard.Pass(msg.M("guard.join-config.pass"))
	})
}

func (p Planner) explainNoJoin(s, seed server) msg.Msg {
	option, set := s.Distro.Find(p.layout.JoinOption)
	if !p.isRancher() {
		switch {
		case set:
		case s.Distro.HasJoinToken:
			return msg.M("guard.join-config.inline-token", "node", s.Node)
		case s.Distro.CommandFile == "":
			return msg.M("guard.distro-config.unknown", "node", s.Node, "product", p.layout.Title)
		}
		return msg.Msg{}
	}
	own, wanted := s.Distro.EffectiveTokenHash(), seed.Distro.EffectiveTokenHash()
	hidesDropIn := option.Origin == distro.OriginConfig && path.Dir(option.File) == path.Dir(locateDropIn(s)) && path.Base(option.File) > dropInName
	uneditable := option.Origin == distro.OriginFlag && (etcdops.FirstHost(option.Value) == "" || strings.Contains(option.Value, "|") || !path.IsAbs(option.File))
	switch {
	case own == "" && !hasOwnToken(s), own != "" && wanted != "" && own != wanted:
		return msg.M("guard.join-config.token", "node", s.Node, "seed", seed.Node, "config", s.Distro.ConfigFile)
	case option.Value != formatJoinURL(seed) && (hidesDropIn || uneditable):
		return msg.M("guard.join-config.fixed", "node", s.Node, "file", option.File, "url", formatJoinURL(seed))
	}
	return msg.Msg{}
}

func warnOfKillall(l *distro.Layout) guard.Rule {
	return newRule("stop-pods", reportStillServing, func() guard.Result {
		return guard.Warn(msg.M("guard.stop-pods.warn", "product", l.Title, "script", l.Killall))
	})
}

// warnOfDeletion contradicts the vendor's documentation and the last line that a reset prints.
func warnOfDeletion(s server) guard.Rule {
	return newRule("keep-snapshots", reportDeletedDB, func() guard.Result {
		return guard.Warn(msg.M("guard.keep-snapshots.warn", "product", s.layout.Title, "path", path.Dir(s.etcdDir())))
	})
}

// requireAPI blocks where the removal of a member, which a controller performs on a Node's annotation, cannot happen.
func requireAPI(helper, s server) guard.Rule {
	return newRule("removal-api", "", func() guard.Result {
		switch r := helper.Readyz; {
		case s.member.ID == "":
			return guard.Pass(msg.M("guard.removal-api.unlisted"))
		case r.OK:
			return guard.Pass(msg.M("guard.removal-api.pass", "node", helper.Node))
		case !r.Asked || r.Mute:
			return guard.Warn(msg.M("guard.removal-api.unknown", "node", helper.Node))
		}
		return guard.BlockOverridable(msg.M("guard.removal-api.block", "node", helper.Node))
	})
}

// checkServerOption says how the reset gets past an option with which it refuses to run.
func checkServerOption(seed server) guard.Rule {
	return newRule("reset-server", reportServerSet, func() guard.Result {
		if option, _ := seed.Distro.Find("server"); option.Value != "" {
			return guard.Warn(msg.M("guard.reset-server.set", "node", seed.Node, "file", option.File))
		}
		return guard.Pass(msg.M("guard.reset-server.pass", "node", seed.Node))
	})
}

// requireUnitOptions blocks where the reset would run with other options than the unit.
func requireUnitOptions(seed server) guard.Rule {
	return newRule("unit-options", "", func() guard.Result {
		secrets, flags, missing := repeatUnit(seed)
		if len(missing) > 0 {
			return guard.Block(msg.M("guard.unit-options.secret", "node", seed.Node, "option", missing[0].Name, "file", missing[0].File, "config", seed.Distro.ConfigFile))
		}
		return guard.Pass(msg.M("guard.unit-options.pass", "repeated", len(secrets)+len(flags) > 0))
	})
}

// checkBareReset warns of a reset without a snapshot. A removed server refuses one (k3s-io/k3s, pkg/etcd/etcd.go: Register).
func checkBareReset(seed server) guard.Rule {
	return newRule("bare-reset", reportBareReset, func() guard.Result {
		if seed.Distro.Tombstone != "" {
			return guard.Block(msg.M("guard.bare-reset.tombstone", "node", seed.Node))
		}
		return guard.Warn(msg.M("guard.bare-reset.warn"))
	})
}

package nodeops

import (
	"cmp"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// The names in this file are kept for programs that were written against earlier versions.

// Deprecated: use Traits.ListsMembersOfThen.
func (p Platform) ListsMembersOfThen() bool { return p.Traits().ListsMembersOfThen }

// Deprecated: use Traits.Look.
func (p Platform) Look() []string { return p.Traits().Look }

// Deprecated: use Host.Unpack.
func (h Host) UnpackReceived(dest string, maxBytes int64, sum string) (remote.Command, error) {
	c, err := h.Unpack(Packed{Arrives: true, MaxBytes: maxBytes, SHA256: sum}, dest)
	return c, cmp.Or(err, script.CheckSHA256(sum))
}

// Deprecated: use Plane.EtcdBack.
func (h Host) APIEtcdBack(tag, keep string) (remote.Command, error) {
	return h.Plane().EtcdBack(tag, keep)
}

// Deprecated: use Plane.APIHinders.
func (h Host) APIHinders() bool { return h.Plane().APIHinders() }

// Deprecated: use Plane.APIManifest.
func (h Host) APIManifest() string { return h.Plane().APIManifest() }

// Deprecated: use Plane.CheckEtcd.
func (h Host) CheckAPIEtcd(urls []string) (remote.Command, error) { return h.Plane().CheckEtcd(urls) }

// Deprecated: use Plane.CheckAddressesSet.
func (h Host) CheckKubeAddress(moves []etcdconf.Move) (remote.Command, error) {
	return h.Plane().CheckAddresses(moves)
}

// CheckAddresses exits with script.Differs while a file has an old address, even if that is another node's new one.
//
// Deprecated: use CheckAddressesSet.
func (h Plane) CheckAddresses(moves []etcdconf.Move) (remote.Command, error) {
	return h.CheckAddressesSet(moves, "look")
}

// Deprecated: use Plane.HoldOff.
func (h Host) HoldAPI(with ...string) remote.Command { return h.Plane().HoldOff(with...) }

// Deprecated: use Plane.HoldsAPI.
func (h Host) HoldsAPI() bool { return h.Plane().HoldsAPI() }

// Deprecated: use Plane.SetAddresses.
func (h Host) KubeAddress(moves []etcdconf.Move, tag string) (remote.Command, error) {
	return h.Plane().SetAddresses(moves, tag)
}

// Deprecated: use Plane.LetGo.
func (h Host) LetGoAPI(with ...string) remote.Command { return h.Plane().LetGo(with...) }

// Deprecated: use Plane.LetGoByHand.
func (h Host) LetGoPlaneByHand() string { return h.Plane().LetGoByHand() }

// Deprecated: use Plane.Read.
func (h Host) ReadPod(answer []byte) ServiceFacts { return h.Plane().Read(answer) }

// Deprecated: use Plane.SetEtcd.
func (h Host) SetAPIEtcd(urls []string, tag string) (remote.Command, error) {
	return h.Plane().SetEtcd(urls, tag)
}

// Deprecated: use Plane.Show.
func (h Host) ShowPod(name string) remote.Command { return h.Plane().Show(name) }

// Deprecated: use Certs.AnswerFile.
func (h Host) AnswerFile(s CertSpec, tag string) string { return h.Certs().AnswerFile(s, tag) }

// Deprecated: use Certs.Dir.
func (h Host) CertDir(tag string) string { return h.Certs().Dir(tag) }

// Deprecated: use Certs.Of.
func (h Host) CertOf(use string) (CertSpec, bool) { return h.Certs().Of(use) }

// Deprecated: use Certs.Request.
func (h Host) CertRequest(s CertSpec, tag string) (remote.Command, error) {
	return h.Certs().Request(s, tag)
}

// Deprecated: use Certs.KubeadmPhase.
func (h Host) KubeadmPhase(s CertSpec) string { return h.Certs().KubeadmPhase(s) }

// Deprecated: use Certs.Place.
func (h Host) PlaceCert(s CertSpec, certificate, tag string) (remote.Command, error) {
	return h.Certs().Place(s, certificate, tag)
}

// Deprecated: use Certs.RenewByKubeadm.
func (h Host) RenewByKubeadm(s CertSpec, tag string) (remote.Command, error) {
	return h.Certs().RenewByKubeadm(s, tag)
}

// Deprecated: use Certs.Show.
func (h Host) ShowCert(s CertSpec) (remote.Command, error) { return h.Certs().Show(s) }

// Deprecated: use Certs.Sign.
func (h Host) SignCert(a AuthorityFacts, s CertSpec, node, request, tag string) (remote.Command, error) {
	return h.Certs().Sign(a, s, node, request, tag)
}

// Deprecated: use Certs.SignedFile.
func (h Host) SignedFile(s CertSpec, node, tag string) string {
	return h.Certs().SignedFile(s, node, tag)
}

// Deprecated: use Settings.Check.
func (h Host) CheckEnv(values map[string]string) (remote.Command, error) {
	return h.Settings().Check(values)
}

// Deprecated: use Settings.Back.
func (h Host) EnvBack(tag, keep string) (remote.Command, error) { return h.Settings().Back(tag, keep) }

// Deprecated: use Settings.File.
func (h Host) EnvFile() string { return h.Settings().File() }

// Deprecated: use Settings.Set.
func (h Host) SetEnv(values map[string]string, tag string) (remote.Command, error) {
	return h.Settings().Set(values, tag)
}

// Deprecated: use Service.Follow.
func (h Host) FollowLog(n int, limit time.Duration) remote.Command {
	return h.Service().Follow(n, limit)
}

// Deprecated: use Service.HeldAfterBack.
func (h Host) HeldAfterBack(was ServiceFacts, start bool) bool {
	return h.Service().HeldAfterBack(was, start)
}

// Deprecated: use Service.HoldDown.
func (h Host) HoldDown() []remote.Command { return h.Service().HoldDown() }

// Deprecated: use Service.LetGoAndStart.
func (h Host) LetGoAndStart() []remote.Command { return h.Service().LetGoAndStart() }

// Deprecated: use Service.LetGoByHand.
func (h Host) LetGoByHand() string { return h.Service().LetGoByHand() }

// Deprecated: use Service.ProveStopped.
func (h Host) ProveStopped() (remote.Command, error) { return h.Service().ProveStopped() }

// Deprecated: use Service.Read.
func (h Host) ReadService(answer []byte) ServiceFacts { return h.Service().Read(answer) }

// Deprecated: use Service.Restart.
func (h Host) RestartService() []remote.Command { return h.Service().Restart() }

// Deprecated: use Service.Back.
func (h Host) ServiceBack(was ServiceFacts, held, start bool) []remote.Command {
	return h.Service().Back(was, held, start)
}

// Deprecated: use Service.Show.
func (h Host) ShowService() remote.Command { return h.Service().Show() }

// Deprecated: use Installer.Enable.
func (h Host) EnableService() remote.Command { return h.Installer().Enable() }

// Deprecated: use Installer.HasUser.
func (h Host) HasUser(name string) remote.Command { return h.Installer().HasUser(name) }

// Deprecated: use Installer.File.
func (h Host) InstallFile(file, size, sum string, o Owner, tag string) (remote.Command, error) {
	return h.Installer().File(file, size, sum, o, tag)
}

// Deprecated: use Installer.OwnSettings.
func (h Host) InstallSettings(size, sum string, o Owner, tag string, values map[string]string) (remote.Command, error) {
	return h.Installer().OwnSettings(size, sum, o, tag, values)
}

// Deprecated: use Installer.MakeUser.
func (h Host) MakeUser(name string) (remote.Command, error) { return h.Installer().MakeUser(name) }

// Deprecated: use Installer.ReloadUnits.
func (h Host) ReloadUnits() remote.Command { return h.Installer().ReloadUnits() }

// Deprecated: use Installer.ToolVersion.
func (h Host) ToolVersion(name string) remote.Command { return h.Installer().ToolVersion(name) }

// Deprecated: use Installer.UnitFile.
func (h Host) UnitFile() string { return h.Installer().UnitFile() }

// Deprecated: use Installer.UnitLacks.
func (h Host) UnitLacks() remote.Command { return h.Installer().UnitLacks() }

// Deprecated: use Installer.UnitSums.
func (h Host) UnitSums(to Host) remote.Command { return h.Installer().UnitSums(to) }

// Deprecated: use Installer.UnitText.
func (h Host) UnitText(to Host) remote.Command { return h.Installer().UnitText(to) }

// Deprecated: use Etcdctl.Compact.
func (h Host) Compact(revision string) (remote.Command, error) { return h.Etcdctl().Compact(revision) }

// Deprecated: use Etcdctl.Defrag.
func (h Host) Defrag() (remote.Command, error) { return h.Etcdctl().Defrag() }

// Deprecated: use Etcdctl.LeaseGrant.
func (h Host) LeaseGrant(seconds int) (remote.Command, error) { return h.Etcdctl().LeaseGrant(seconds) }

// Deprecated: use Etcdctl.LeaseRevoke.
func (h Host) LeaseRevoke(lease string) (remote.Command, error) {
	return h.Etcdctl().LeaseRevoke(lease)
}

// Deprecated: use Etcdctl.MoveLeader.
func (h Host) MoveLeader(id string) (remote.Command, error) { return h.Etcdctl().MoveLeader(id) }

// Deprecated: use Etcdctl.PutProbe.
func (h Host) PutProbe(lease string) (remote.Command, error) { return h.Etcdctl().PutProbe(lease) }

// Deprecated: use Etcdctl.AlarmDisarm.
func (h Host) AlarmDisarm(endpoints []string) (remote.Command, error) {
	return h.Etcdctl(endpoints...).AlarmDisarm()
}

// Deprecated: use Etcdctl.AlarmList.
func (h Host) AlarmList(endpoints []string) (remote.Command, error) {
	return h.Etcdctl(endpoints...).AlarmList()
}

// Deprecated: use Etcdctl.MemberAdd.
func (h Host) MemberAdd(endpoints []string, name string, peerURLs []string, learner bool) (remote.Command, error) {
	return h.Etcdctl(endpoints...).MemberAdd(name, peerURLs, learner)
}

// Deprecated: use Etcdctl.MemberList.
func (h Host) MemberList(endpoints []string) (remote.Command, error) {
	return h.Etcdctl(endpoints...).MemberList()
}

// Deprecated: use Etcdctl.MemberPromote.
func (h Host) MemberPromote(endpoints []string, id string) (remote.Command, error) {
	return h.Etcdctl(endpoints...).MemberPromote(id)
}

// Deprecated: use Etcdctl.MemberRemove.
func (h Host) MemberRemove(endpoints []string, id string) (remote.Command, error) {
	return h.Etcdctl(endpoints...).MemberRemove(id)
}

// Deprecated: use Etcdctl.MemberUpdate.
func (h Host) MemberUpdate(endpoints []string, id string, peerURLs []string) (remote.Command, error) {
	return h.Etcdctl(endpoints...).MemberUpdate(id, peerURLs)
}

// Deprecated: use Etcdctl.Tables.
func (h Host) Tables(endpoints []string) ([]remote.Command, error) {
	return h.Etcdctl(endpoints...).Tables()
}

// Deprecated: use Etcdctl.SnapshotSave.
func (h Host) SnapshotSave(endpoint, file string) (remote.Command, error) {
	return h.Etcdctl(endpoint).SnapshotSave(file)
}

// SnapshotFile is a backup on a node.
//
// Deprecated: use Snapshot.
type SnapshotFile = Snapshot

// Package login proves that whoever gets in with ssh gets in with novatui. Its
// tests log in to real OpenSSH servers with real sudo, doas and PAM, in the ways in
// which operators have them set up: bastions that want a one-time code, approvals on a
// phone, certificates, hardened servers. habits.md lists these habits, and for each of
// them the test that proves it.
//
// The tests live in a world of their own: the test program starts itself again in
// private namespaces, with its own /etc, /home, /root, /run, /tmp, processes and network.
// There they are root, may make users and start servers on port 22, and the machine below
// sees nothing of it. When the tests end, however they end, the kernel ends every
// process of that world and forgets its files.
//
// A test asks for servers in a few lines. The lines of serve are those of sshd_config
// (and of a PAM service, where they begin with auth), the lines of config those of the
// operator's own ssh_config:
//
//	bastion := serve(t, "bastion", oneTimeCode(codes))
//	m1 := serve(t, "m1")
//	m1.config("ProxyJump " + bastion.name)
//	h := knows(t, "code", codes.next)
//	h.getsIn(m1) // with ssh, and with novatui
//
// Nothing but transport_linux_test.go uses the transport that is under test.
package login

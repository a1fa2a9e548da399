// Package past is the campaign of clusters with a past.
//
// A seed draws two to five events, such as a restore or a lagging follower, and they happen to a lab that is written to
// as an API server would. The last of them break the cluster, and novatui repairs it as its diagnosis recommends.
//
// A ledger of the acknowledged writes judges each loss statement on the way: what is lost lies within what was stated,
// and nothing differs that a rescue reports as exact. The ledger knows only what etcd's client was told, and shares no
// code with novatui.
//
// Before the repair, `snapshot recover` gets copies of the data directories and the backups. The same ledger judges it,
// and it must lose nothing where the repair loses nothing.
//
// A seed fixes the events, the writes and the damage. It does not fix which member leads.
package past

package etcdops

import "github.com/novatui/novatui/etcdops/nodeops/etcdconf"

// The exported names of package etcdconf, which documents them.

type (
	CertPaths  = etcdconf.CertPaths
	DataVolume = etcdconf.DataVolume
	EnvFacts   = etcdconf.EnvFacts
	Move       = etcdconf.Move
	PortFact   = etcdconf.PortFact
)

const Masked = etcdconf.Masked

var (
	ErrEnvFile  = etcdconf.ErrEnvFile
	ErrManifest = etcdconf.ErrManifest
)

func FounderID(peerURLs []string, token string) string     { return etcdconf.FounderID(peerURLs, token) }
func Founding(cluster, token string) map[string]string     { return etcdconf.Founding(cluster, token) }
func ParseEnv(text []byte) (map[string]string, error)      { return etcdconf.ParseEnv(text) }
func ParseManifest(text []byte) (map[string]string, error) { return etcdconf.ParseManifest(text) }
func Readdress(list []string, moves []Move) []string       { return etcdconf.Readdress(list, moves) }
func RestoredToken(old, tag string) string                 { return etcdconf.RestoredToken(old, tag) }

package suite

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// Settings reads etcd's settings on a node from its env file, or from its manifest.
func Settings(file string) (map[string]string, error) {
	b, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if strings.HasSuffix(file, ".yaml") {
		return etcdconf.ParseManifest(b)
	}
	return etcdconf.ParseEnv(b)
}

// SoonBack makes a client find a member soon after it has come back.
var SoonBack = grpc.WithConnectParams(grpc.ConnectParams{
	Backoff:           backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1.5, MaxDelay: 500 * time.Millisecond},
	MinConnectTimeout: 2 * time.Second,
})

// Dial makes a client of the member to which such a file belongs, with the certificate
// that etcdctl would use.
func Dial(file string) (*clientv3.Client, error) {
	env, err := Settings(file)
	if err != nil {
		return nil, err
	}
	own := etcdconf.EnvFacts{Values: env}.ClientCert()
	pair, err := tls.LoadX509KeyPair(own.Cert, own.Key)
	if err != nil {
		return nil, err
	}
	ca, err := os.ReadFile(own.CA)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(ca)
	return clientv3.New(clientv3.Config{
		Endpoints: []string{env["ETCD_ADVERTISE_CLIENT_URLS"]}, DialTimeout: 5 * time.Second, Logger: zap.NewNop(),
		TLS: &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: pool}, DialOptions: []grpc.DialOption{SoonBack},
	})
}

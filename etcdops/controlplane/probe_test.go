package controlplane

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/novatui/novatui/remote"
)

// sampleNode repeats a real node's output. Its own API server is at local, and every other address is a black hole.
type sampleNode struct {
	remote.Conn
	t          *testing.T
	out, local string
}

func (sampleNode) Node() remote.Node { return remote.Node{Name: "kube1"} }

func (n sampleNode) Run(_ context.Context, c remote.Command, s remote.Streams) (remote.Result, error) {
	if !c.Quiet || c.Effect != remote.Read || s.Stdout != nil {
		n.t.Error("the probe's output could reach a transcript")
	}
	return remote.Result{Stdout: []byte(n.out)}, nil
}

func (n sampleNode) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if address == "127.0.0.1:6443" {
		return (&net.Dialer{}).DialContext(ctx, network, n.local)
	}
	<-ctx.Done()
	return nil, ctx.Err()
}

// newSampleNode returns a node whose API server demands a client certificate, and the forms in which its key is sent.
func newSampleNode(t *testing.T) (sampleNode, []string) {
	t.Helper()
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	server.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert}
	server.StartTLS()
	t.Cleanup(server.Close)
	der, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	encode := base64.StdEncoding.EncodeToString
	cert := encode(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	key := encode(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
	admin := encode(fmt.Appendf(nil, `current-context: c
contexts: [{name: c, context: {cluster: k, user: u}}]
clusters: [{name: k, cluster: {server: "https://balancer.invalid:6443", certificate-authority-data: %s}}]
users: [{name: u, user: {client-certificate-data: %[1]s, client-key-data: %s}}]
`, cert, key))
	out := strings.Replace(string(readSample(t, "healthy.txt")), "@host\n", "@admin admin.conf\n"+admin+"\n@host\n", 1)
	return sampleNode{t: t, out: out, local: server.Listener.Addr().String()}, []string{encode(der)[64:96], key[200:232], admin[len(admin)-100:][:32]}
}

func TestAdminKeyIsUsedAndNotKept(t *testing.T) {
	node, secrets := newSampleNode(t)
	began := time.Now()
	p, err := Start(t.Context(), node)
	if err != nil {
		t.Fatal(err)
	}
	p.Finish(t.Context(), Situation{EtcdServes: true})
	if !p.Node.Read.OK() || p.Node.Balancer.Failure != FailureTimeout || time.Since(began) > 2*retryTimeout {
		t.Errorf("after %s: read %+v, balancer %+v", time.Since(began), p.Node.Read, p.Node.Balancer)
	}
	stored, _ := json.Marshal(p.Node)
	node.out = strings.TrimSuffix(node.out, "@end\n")
	if _, err = Start(t.Context(), node); err == nil {
		t.Fatal("an output without its end was accepted")
	}
	for _, secret := range secrets {
		if strings.Contains(string(stored)+err.Error(), secret) {
			t.Errorf("the key is in the facts or in the error:\n%s\n%v", stored, err)
		}
	}
}

// stalledNode has an API server that never responds, and counts the connections to it.
type stalledNode struct {
	sampleNode
	etcdError error
	requests  *atomic.Int32
}

func (n stalledNode) Dial(ctx context.Context, _, address string) (net.Conn, error) {
	if address == "127.0.0.1:6443" {
		n.requests.Add(1)
		<-ctx.Done()
		return nil, ctx.Err()
	}
	if strings.HasSuffix(address, ":2379") && n.etcdError != nil {
		return nil, n.etcdError
	}
	conn, peer := net.Pipe()
	return conn, peer.Close()
}

func TestStalledAPIServerIsAskedAgainUnlessItsEtcdRefuses(t *testing.T) {
	sample, _ := newSampleNode(t)
	for name, c := range map[string]struct {
		etcdError error
		want      int32
	}{
		"etcd refuses":     {syscall.ECONNREFUSED, 1},
		"etcd accepts":     {nil, 2},
		"the tunnel fails": {errors.New("administratively prohibited"), 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				node := stalledNode{sample, c.etcdError, new(atomic.Int32)}
				p, err := Start(t.Context(), node)
				if err != nil {
					t.Fatal(err)
				}
				p.Finish(t.Context(), Situation{EtcdServes: true, MemberDown: true})
				if got := node.requests.Load(); got != c.want || p.Node.Ready.Failure != FailureTimeout {
					t.Errorf("got %d requests and the reply %+v, want %d and a timeout", got, p.Node.Ready, c.want)
				}
			})
		})
	}
}

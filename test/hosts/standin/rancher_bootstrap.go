//go:build e2e && linux

package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/pbkdf2"
	"crypto/sha1"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/protobuf/proto"
)

const encryptionConfig = "cred/encryption-config.json"

// bootstrapPaths are the files that all servers share (k3s: ControlRuntimeBootstrap in pkg/daemons/config/types.go).
var bootstrapPaths = map[string]string{
	"ETCDServerCA": "tls/etcd/server-ca.crt", "ETCDServerCAKey": "tls/etcd/server-ca.key",
	"ETCDPeerCA": "tls/etcd/peer-ca.crt", "ETCDPeerCAKey": "tls/etcd/peer-ca.key",
	"ServerCA": "tls/server-ca.crt", "ServerCAKey": "tls/server-ca.key", "ClientCA": "tls/client-ca.crt", "ClientCAKey": "tls/client-ca.key",
	"ServiceKey": "tls/service.key", "PasswdFile": "cred/passwd", "EncryptionConfig": encryptionConfig,
}

type bootstrapFile struct {
	Timestamp time.Time
	Content   []byte
}

type bootstrapFiles map[string]bootstrapFile

var errOtherToken = errors.New("bootstrap data already found and encrypted with different token")

func (r *rancher) pair(name string) keyPair { return keyPair(r.path("server/tls", name)) }

func (s *server) etcdTLS() *tls.Config {
	return clientTLS(s.pair("etcd/server-ca"), s.pair("etcd/client"))
}

// splitToken splits K10HASH::USER:PASSWORD. Any other token is a password.
func splitToken(token string) (caHash, password string) {
	rest, full := strings.CutPrefix(token, "K10")
	if !full {
		return "", token
	}
	caHash, rest, _ = strings.Cut(rest, "::")
	_, password, _ = strings.Cut(rest, ":")
	return caHash, password
}

// password returns the one that encrypts the bootstrap data: from the config, else from the token file.
func (s *server) password() string {
	_, password := splitToken(cmp.Or(s.token, readText(s.path("server/token"))))
	return cmp.Or(password, s.readPassword())
}

// readPassword returns the one that joining servers must give.
func (s *server) readPassword() string {
	password, _, _ := strings.Cut(readText(s.path("server/cred/passwd")), ",")
	return password
}

func (s *server) bootstrapKey() string { return "/bootstrap/" + hashHex([]byte(s.password()))[:12] }

// generateCredentials creates what is missing, and renews certificates (k3s: pkg/daemons/control/deps/deps.go).
func (s *server) generateCredentials() {
	for _, dir := range []string{"tls", "tls/etcd", "cred"} {
		check(os.MkdirAll(s.path("server", dir), 0o700))
	}
	for pair, name := range map[string]string{"server-ca": s.program + "-server", "client-ca": s.program + "-client", "etcd/server-ca": "etcd-server", "etcd/peer-ca": "etcd-peer"} {
		s.pair(pair).ensureCA(fmt.Sprintf("%s-ca@%d", name, time.Now().Unix()))
	}
	hosts := slices.Concat([]string{"localhost", "127.0.0.1", "::1", s.node, s.address}, s.values["tls-san"])
	s.pair("client-admin").ensureLeaf(s.pair("client-ca"), commonName("system:admin", "system:masters"))
	s.pair("serving-kube-apiserver").ensureLeaf(s.pair("server-ca"), commonName("kube-apiserver"), append(hosts, "kubernetes")...)
	s.pair("etcd/client").ensureLeaf(s.pair("etcd/server-ca"), commonName("etcd-client"))
	s.pair("etcd/server-client").ensureLeaf(s.pair("etcd/server-ca"), commonName("etcd-server"), hosts...)
	s.pair("etcd/peer-server-client").ensureLeaf(s.pair("etcd/peer-ca"), commonName("etcd-peer"), hosts...)
	if key := s.path("server/tls/service.key"); !exists(key) {
		writeKey(key)
	}
	_, configured := splitToken(s.token)
	if password := cmp.Or(configured, s.readPassword(), randomHex(32)); password != s.readPassword() {
		writeFile(s.path("server/cred/passwd"), fmt.Appendf(nil, "%[1]s,node,node,%[2]s:agent\n%[1]s,server,server,%[2]s:server\n", password, s.program), 0o600)
	}
	if config := s.path("server", encryptionConfig); (s.usesPods() || s.isOn("secrets-encryption")) && !exists(config) {
		writeFile(config, fmt.Appendf(nil, `{"kind":"EncryptionConfiguration","apiVersion":"apiserver.config.k8s.io/v1","resources":[{"resources":["secrets"],`+
			`"providers":[{"aescbc":{"keys":[{"name":"aescbckey","secret":%q}]}},{"identity":{}}]}]}`, base64.StdEncoding.EncodeToString([]byte(randomHex(32)))), 0o600)
	}
}

func (s *server) writeToken() {
	token := s.path("server/token")
	writeFile(token, fmt.Appendf(nil, "K10%s::server:%s\n", hashHex(must(os.ReadFile(s.pair("server-ca").cert()))), s.readPassword()), 0o600)
	link(token, s.path("server/node-token"))
	link(token, s.path("server/agent-token"))
	infof("Server node token is available at %s", token)
	writeKubeconfig(s.kubeconfig(), "https://127.0.0.1:6443", s.pair("server-ca"), s.pair("client-admin"), embedFile)
	writeKubeconfig(s.path("server/cred/admin.kubeconfig"), formatURL("127.0.0.1", s.apiServerPort()), s.pair("server-ca"), s.pair("client-admin"), referToFile)
}

// dialSupervisor trusts the CA that a server presents, if the token's hash agrees (k3s: pkg/clientaccess/token.go).
func dialSupervisor(ctx context.Context, url, token string) (*endpoint, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	if !strings.HasPrefix(url, "https://") {
		return nil, errors.New("only https:// URLs are supported, invalid scheme: " + url)
	}
	ca, err := newEndpoint(url, &tls.Config{InsecureSkipVerify: true}).send(ctx, http.MethodGet, "/cacerts", "", nil)
	if err != nil {
		return nil, fmt.Errorf("failed to get CA certs: %w", err)
	}
	caHash, password := splitToken(token)
	if caHash != "" && caHash != hashHex(ca) {
		return nil, fmt.Errorf("token CA hash does not match the Cluster CA certificate hash: %s != %s", caHash, hashHex(ca))
	}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(ca)
	remote := newEndpoint(url, &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12})
	remote.authorization = "Basic " + base64.StdEncoding.EncodeToString([]byte("server:"+password))
	return &remote, nil
}

// bootstrap gets the shared files from the server to join, or from the local data (k3s: pkg/cluster/bootstrap.go).
func (s *server) bootstrap(ctx context.Context) (err error) {
	url := s.get("server")
	if url != "" && s.token != "" {
		s.remote, err = dialSupervisor(ctx, url, s.token)
	}
	switch {
	case s.hasData():
		infof("Managed etcd cluster bootstrap already complete and initialized")
		if s.resets() || s.remote != nil && s.reconcileWithRemote(ctx) == nil {
			return nil
		}
		if err := s.reconcileWithDatabase(); err != nil {
			return fmt.Errorf("failed to reconcile with local datastore: %w", err)
		}
		return nil
	case url == "":
		infof("Managed etcd cluster initializing")
		return nil
	case s.token == "":
		return errors.New("failed to check if bootstrap data has been initialized: token is required to join a cluster")
	case err != nil:
		return fmt.Errorf("failed to check if bootstrap data has been initialized: failed to validate token: %w", err)
	}
	infof("Managed etcd cluster not yet initialized")
	return s.reconcileWithRemote(ctx)
}

func (s *server) reconcileWithRemote(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	var files bootstrapFiles
	if err := s.remote.call(ctx, http.MethodGet, "/v1-"+s.program+"/server-bootstrap", nil, &files); err != nil {
		return err
	}
	s.reconcile(files)
	return nil
}

// reconcileWithDatabase reads a copy of the database, because RKE2's etcd may have the original locked.
func (s *server) reconcileWithDatabase() error {
	content, err := os.ReadFile(s.etcdDir() + "/member/snap/db")
	if err != nil {
		return fmt.Errorf("failed to create temporary datastore client: %w", err)
	}
	dir := s.etcdDir() + "-tmp"
	defer func() { check(os.RemoveAll(dir)) }()
	writeFile(dir+"/db", content, 0o600)
	db, err := bolt.Open(dir+"/db", 0o600, &bolt.Options{ReadOnly: true})
	if err != nil {
		return fmt.Errorf("failed to create temporary datastore client: %w", err)
	}
	defer func() { check(db.Close()) }()
	var found []*mvccpb.KeyValue
	check(db.View(func(tx *bolt.Tx) error {
		return tx.Bucket([]byte("key")).ForEach(func(_, value []byte) error {
			if kv := new(mvccpb.KeyValue); proto.Unmarshal(value, kv) == nil && bytes.HasPrefix(kv.Key, []byte("/bootstrap")) {
				found = append(found, kv)
			}
			return nil
		})
	}))
	return s.reconcileWithKeys(found)
}

func (s *server) reconcileWithKeys(keys []*mvccpb.KeyValue) error {
	if len(keys) == 0 {
		return errors.New("no bootstrap data found in datastore - check server token value and verify datastore integrity")
	}
	for _, kv := range slices.Backward(keys) {
		if string(kv.Key) != s.bootstrapKey() {
			continue
		}
		salt, sealed, _ := strings.Cut(string(kv.Value), ":")
		plain, err := s.newCipher(salt).Open(nil, nil, must(base64.StdEncoding.DecodeString(sealed)), nil)
		if err != nil {
			return err
		}
		var files bootstrapFiles
		check(json.Unmarshal(plain, &files))
		s.reconcile(files)
		return nil
	}
	return errOtherToken
}

// reconcile writes the cluster's files to disk. Outside a reset it refuses to replace newer ones.
func (s *server) reconcile(files bootstrapFiles) {
	infof("Reconciling bootstrap data between datastore and disk")
	local := s.readBootstrapFiles()
	var changed, newer []string
	for key, file := range files {
		if !bytes.Equal(local[key].Content, file.Content) {
			changed = append(changed, key)
			if local[key].Timestamp.Sub(file.Timestamp) >= 3*time.Second {
				newer = append(newer, s.path("server", bootstrapPaths[key]))
			}
		}
	}
	if s.resets() {
		backup := s.path(fmt.Sprintf("server/tls-%d", time.Now().Unix()))
		infof("Cluster reset: backing up certificates directory to %s", backup)
		check(os.Mkdir(backup, 0o700))
		check(os.CopyFS(backup, os.DirFS(s.path("server/tls"))))
	} else if len(newer) > 0 && exists(s.path("server/cred")) && exists(s.path("server/tls/etcd")) {
		fatalf("%s newer than datastore and could cause a cluster outage. Remove the file(s) from disk and restart to be recreated from datastore.", strings.Join(newer, ", "))
	}
	for _, key := range changed {
		path := s.path("server", bootstrapPaths[key])
		writeFile(path, files[key].Content, 0o600)
		check(os.Chtimes(path, files[key].Timestamp, files[key].Timestamp))
	}
}

func (s *server) readBootstrapFiles() bootstrapFiles {
	files := bootstrapFiles{}
	for key, path := range bootstrapPaths {
		if info, err := os.Stat(s.path("server", path)); err == nil {
			files[key] = bootstrapFile{info.ModTime(), must(os.ReadFile(s.path("server", path)))}
		}
	}
	return files
}

// newCipher follows pkg/cluster/encrypt.go of k3s.
func (s *server) newCipher(salt string) cipher.AEAD {
	return must(cipher.NewGCMWithRandomNonce(must(aes.NewCipher(must(pbkdf2.Key(sha1.New, s.password(), []byte(salt), 4096, 32))))))
}

// saveBootstrap stores the shared files in a cluster that has none (k3s: pkg/cluster/storage.go).
func (s *server) saveBootstrap(ctx context.Context) error {
	stored, err := s.etcd.Get(ctx, "/bootstrap", clientv3.WithPrefix())
	switch {
	case err != nil:
		return err
	case slices.ContainsFunc(stored.Kvs, func(kv *mvccpb.KeyValue) bool { return string(kv.Key) == s.bootstrapKey() }):
		return nil
	case stored.Count > 0:
		return errOtherToken
	}
	return s.putBootstrap(ctx, s.readBootstrapFiles())
}

// rotateKeys puts a new encryption key first, on disk and in the datastore. Each server uses it after a restart.
// The vendors also rewrite all Secrets, and then drop the old key.
func (s *server) rotateKeys(ctx context.Context) error {
	file := s.path("server", encryptionConfig)
	keys := fmt.Appendf(nil, `"keys":[{"name":"aescbckey-%s","secret":%q},`, time.Now().Format(time.RFC3339), base64.StdEncoding.EncodeToString([]byte(randomHex(32))))
	writeFile(file, bytes.Replace(must(os.ReadFile(file)), []byte(`"keys":[`), keys, 1), 0o600)
	s.etcd = must(clientv3.New(etcdClientConfig(s.etcdTLS(), localEtcd)))
	return s.putBootstrap(ctx, s.readBootstrapFiles())
}

// rotateCA puts the files below --path into the datastore. Each server takes them at its next start.
func (s *server) rotateCA(ctx context.Context) error {
	files := s.readBootstrapFiles()
	for key, path := range bootstrapPaths {
		if content, err := os.ReadFile(s.get("path") + "/" + path); err == nil {
			files[key] = bootstrapFile{time.Now(), content}
		}
	}
	s.etcd = must(clientv3.New(etcdClientConfig(s.etcdTLS(), localEtcd)))
	return s.putBootstrap(ctx, files)
}

func (s *server) putBootstrap(ctx context.Context, files bootstrapFiles) error {
	infof("Saving cluster bootstrap data to datastore")
	salt := randomHex(16)
	sealed := s.newCipher(salt).Seal(nil, nil, must(json.Marshal(files)), nil)
	_, err := s.etcd.Put(ctx, s.bootstrapKey(), salt+":"+base64.StdEncoding.EncodeToString(sealed))
	return err
}

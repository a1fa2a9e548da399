package collect

import (
	"context"
	"errors"
	"math"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/novatui/novatui/etcdops/nodeops"
)

// refusalOf returns why etcd's authentication refused a request, or "" for any other outcome. It compares texts because
// the maintenance API of etcd 3.4 and 3.5 returns the auth package's errors without a gRPC code.
func refusalOf(err error) nodeops.Access {
	if err == nil {
		return ""
	}
	for text, access := range map[string]nodeops.Access{
		"etcdserver: permission denied": nodeops.AccessDenied, "auth: permission denied": nodeops.AccessDenied,
		"etcdserver: user name not found": nodeops.AccessNoUser, "auth: user not found": nodeops.AccessNoUser,
		"etcdserver: user name is empty": nodeops.AccessAnonymous, "auth: user name is empty": nodeops.AccessAnonymous,
		"etcdserver: authentication failed": nodeops.AccessBadPassword, "auth: authentication failed": nodeops.AccessBadPassword,
	} {
		if strings.Contains(err.Error(), text) {
			return access
		}
	}
	return ""
}

// IsDenied reports whether etcd's authentication refused a request.
func IsDenied(err error) bool { return refusalOf(err) != "" }

// isStaleToken reports whether a token has expired, was lost in a restart, or is older than a change of the users.
func isStaleToken(err error) bool {
	return err != nil && (strings.Contains(err.Error(), "invalid auth token") ||
		strings.Contains(err.Error(), "revision of auth store is old") || strings.Contains(err.Error(), "revision in header is old"))
}

// grant is the result of a login at one endpoint. It ends with the connection: a restored cluster would wait for the
// raft index in a token of the old one.
type grant struct {
	token    string
	rejected bool
}

type certificateOnlyKey struct{}

// withCertificateOnly marks requests that are sent without a token.
func withCertificateOnly(ctx context.Context) context.Context {
	return context.WithValue(ctx, certificateOnlyKey{}, true)
}

func withToken(ctx context.Context, token string) context.Context {
	if token == "" {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, token)
}

func (e *endpoint) currentGrant() grant {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.grant
}

func (e *endpoint) setGrant(g grant) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.grant = g
}

// authorize is the interceptor that logs in after a refusal and repeats the request. So the password never goes to an
// etcd that does not ask for one.
func (e *endpoint) authorize(ctx context.Context, method string, req, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
	if user, _ := e.login.credentials(); user == "" || ctx.Value(certificateOnlyKey{}) != nil {
		return invoke(ctx, method, req, reply, conn, opts...)
	}
	token := e.currentGrant().token
	err := invoke(withToken(ctx, token), method, req, reply, conn, opts...)
	if needsLogin := isStaleToken(err) || token == "" && IsDenied(err); !needsLogin {
		return err
	}
	if fresh := e.renewToken(ctx, token); fresh != token {
		return invoke(withToken(ctx, fresh), method, req, reply, conn, opts...)
	}
	return err
}

// renewToken returns a token in place of a stale one, or "" if the login fails. Concurrent requests share one login.
func (e *endpoint) renewToken(ctx context.Context, stale string) string {
	select {
	case e.loginTurn <- struct{}{}:
		defer func() { <-e.loginTurn }()
	case <-ctx.Done():
		return stale
	}
	if g := e.currentGrant(); g.token != stale || g.rejected {
		return g.token
	}
	user, password := e.login.credentials()
	token, err := e.authenticate(ctx, user, password)
	if err == nil {
		e.login.setVoter(e)
	} else if voter := e.login.lastVoter(); voter != nil && strings.Contains(err.Error(), "not supported for learner") {
		token, err = voter.authenticate(ctx, user, password)
	}
	e.setGrant(grant{token: token, rejected: refusalOf(err) == nodeops.AccessBadPassword})
	return token
}

// authenticate logs in. That goes through the raft log, so it fails at once without a leader.
func (e *endpoint) authenticate(ctx context.Context, user, password string) (string, error) {
	ctx = clientv3.WithRequireLeader(withCertificateOnly(ctx))
	r, err := pb.NewAuthClient(e.conn).Authenticate(ctx, &pb.AuthenticateRequest{Name: user, Password: password})
	return r.GetToken(), err
}

// checksUsers reports whether authentication is enabled, also for a client with the root role. A login without a name
// tells that in every release and, unlike AuthStatus, appends nothing to the raft log.
func (e *endpoint) checksUsers(ctx context.Context, limit time.Duration) bool {
	return IsDenied(e.call(ctx, limit, func(ctx context.Context) error {
		_, err := e.authenticate(ctx, "", "")
		return err
	}))
}

// checkRoot returns AccessRoot or the refusal. The hash of a future revision needs the root role, no quorum and no work.
func (e *endpoint) checkRoot(ctx context.Context, limit time.Duration) nodeops.Access {
	err := e.call(ctx, limit, func(ctx context.Context) error {
		_, err := e.maintenance.HashKV(ctx, e.url, math.MaxInt64)
		return err
	})
	if err == nil || errors.Is(err, rpctypes.ErrFutureRev) {
		return nodeops.AccessRoot
	}
	return refusalOf(err)
}

// checkKeys returns whether the user may read and write the keys below a prefix. etcd checks the permissions of both
// branches of a transaction, and the condition is never true, so no key changes.
func (e *endpoint) checkKeys(ctx context.Context, limit time.Duration, prefix string) nodeops.Access {
	key := prefix + "/configmaps/default/novatui-permission-check"
	err := e.call(ctx, limit, func(ctx context.Context) error {
		if _, err := e.kv.Get(ctx, key, clientv3.WithCountOnly(), clientv3.WithSerializable()); err != nil {
			return err
		}
		_, err := e.kv.Txn(clientv3.WithRequireLeader(ctx)).If(clientv3.Compare(clientv3.Version(key), "<", 0)).Then(clientv3.OpDelete(key)).Commit()
		return err
	})
	if err == nil {
		return nodeops.AccessWrite
	}
	return refusalOf(err)
}

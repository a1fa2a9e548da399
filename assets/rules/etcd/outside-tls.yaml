# TLS: who checks says x509, who is refused gets an alert.

- id: cert-expired/read-anywhere
  confidence: certain
  pasted: true
  in: [log, peers, etcdctl]
  match:
    - {text: ["certificate has expired…", "expired certificate", "certificate is expired", "cert has expired"], is: expired-for-sure}
  from: Go crypto/x509 Expired, TLS alert 45; kops issue 11527, kube-aws issue 1132
- id: cert-bad/scheme
  confidence: likely
  variant: scheme
  pasted: true
  remedy: fix-cause-then-restart
  match:
    - {text: ["first record does not look like a tls handshake", "server gave http response to https client", "client sent an http request to an https server", "tls: oversized record…"]}
  unless:
    - {text: ["x509: ", "remote error: tls: "]}
  from: Go crypto/tls RecordHeaderError, net/http; etcd issue 9917
- id: cert-bad/names
  confidence: certain
  blames: remote
  match:
    - {text: [$wrong-name, "does not match any of ip…", "certificate relies on legacy common name field", "certificate is not valid for any names", "client certificate authentication failed", "cn is not allowed", "does not match any of…"]}
  from: etcd client/pkg/transport/listener_tls.go, Go crypto/x509; etcd issue 15949
- id: cert-bad/words
  confidence: likely
  pasted: true
  in: [log, peers, etcdctl]
  match:
    - {text: ["certificate signed by unknown authority", "tls: bad certificate", "tls: unknown certificate", "tls: unknown certificate authority", "tls: certificate required", "tls: handshake failure", "incompatible key usage", "client didn't provide a certificate", "first record does not look like a tls handshake", "server gave http response to https client", "client sent an http request to an https server", "malformed http response", "tls: failed to verify certificate", "tls: failed to verify client certificate", "tls: failed to verify client's certificate", "unable to load client ca…", "failed to load certificate", "tls: no certificates configured", "tls: internal error", "protocol version not supported", "no cipher suite supported by both client and server", "tls: unsupported…", "not authorized to sign other certificates", "not authorized to sign for this name", "authority certificate", "certificate verify failed", "tls: oversized record", "error loading trusted ca…", "tls: failed to find certificate pem data in certificate input", "private key does not match public key", "unexpected tls…"]}
    - {text: "authentication handshake failed", is: not-timeout}
    - {text: "x509: ", is: not-about-time}
  from: Go crypto/tls alerts and crypto/x509; etcd client/pkg/tlsutil
- id: cert-bad/missing-file
  confidence: likely
  pasted: true
  last: true
  match:
    - {text: ["no such file or directory", "cannot find the file specified", "cannot find the path specified"], msg: [".pem", ".crt", ".key", "/pki/", "/ssl/", "/tls/", "/certs/"]}
    - {error: ["no such file or directory"], text: [".pem: no such file or directory", ".crt: no such file or directory", ".key: no such file or directory"]}
    - {text: ["keyfile and certfile must both be present", "but cert file", "cert-file\" and \"key-file"]}
  from: etcd client/pkg/transport TLSInfo

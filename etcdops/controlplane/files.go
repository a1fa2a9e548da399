package controlplane

import (
	"cmp"
	"crypto"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/internal/lists"
)

// FileState says whether a file is there.
type FileState string

// The states of a file.
const (
	FilePresent    FileState = "present"
	FileMissing    FileState = "missing"
	FileEmpty      FileState = "empty"
	FileDirectory  FileState = "directory"
	FileUnreadable FileState = "unreadable"
)

// File is a file of the control plane's configuration.
type File struct {
	Path  string    `json:"path"`
	State FileState `json:"state"`
	// Changed is by the node's clock. For a missing file it is when its directory changed.
	Changed time.Time `json:"changed,omitzero"`
	// Credentials is nil unless the whole file was searched for them.
	Credentials *Credentials `json:"credentials,omitempty"`
}

// Credentials is the public part of a PEM file, or of a kubeconfig and the client certificate and key embedded in it.
type Credentials struct {
	// Certs are in DER. Corrupt says that a further one does not parse, or that a kubeconfig lacks a part.
	Certs   [][]byte `json:"certs,omitempty"`
	Corrupt bool     `json:"corrupt,omitempty"`
	// HasKey says that there is a private key. Key identifies it, and is empty if that was not possible, or there are several.
	HasKey      bool        `json:"has_key,omitempty"`
	SeveralKeys bool        `json:"several_keys,omitempty"`
	Key         KeyID       `json:"key,omitempty"`
	PublicKeys  []KeyID     `json:"public_keys,omitempty"`
	Kubeconfig  *Kubeconfig `json:"kubeconfig,omitempty"`
}

// Kubeconfig is what a kubeconfig names. It is zero for one with several clusters or users, or in JSON: which of its
// entries count was not sent.
type Kubeconfig struct {
	Server     string `json:"server,omitempty"`
	ServerName string `json:"server_name,omitempty"`
	// CA holds the embedded certificates, in DER.
	CA [][]byte `json:"ca,omitempty"`
	// The files that it names instead of embedding them.
	CAFile   string `json:"ca_file,omitempty"`
	CertFile string `json:"cert_file,omitempty"`
	KeyFile  string `json:"key_file,omitempty"`
}

// File returns the file at a path of the node, if it was probed.
func (n Node) File(path string) (File, bool) {
	return lists.Find(n.Files, func(f File) bool { return f.Path == path })
}

// KeyID identifies a key pair by its public half.
type KeyID string

// modulusPrefix is how many bytes of an RSA modulus identify it. The first line of a private key has as many.
const modulusPrefix = 32

func digestKey(public []byte) KeyID {
	sum := sha256.Sum256(public)
	return KeyID(hex.EncodeToString(sum[:16]))
}

// IdentifyKey returns the ID of a public key; empty for an unsupported kind.
func IdentifyKey(public crypto.PublicKey) KeyID {
	if key, ok := public.(*rsa.PublicKey); ok && key.Size() >= modulusPrefix {
		return digestKey(key.N.Bytes()[:modulusPrefix])
	}
	der, err := x509.MarshalPKIXPublicKey(public)
	if err != nil {
		return ""
	}
	return digestKey(der)
}

// identifyRSAKey returns the ID of a PKCS #1 private key from its first line.
func identifyRSAKey(line string) KeyID {
	// The headers of the sequence, the version and the modulus (RFC 8017, A.1.2).
	const header = 4 + 3 + 4
	der, err := base64.StdEncoding.DecodeString(line)
	if err != nil || len(der) <= header+modulusPrefix {
		return ""
	}
	modulus := der[header:]
	if modulus[0] == 0 { // DER's sign
		modulus = modulus[1:]
	}
	return digestKey(modulus[:modulusPrefix])
}

// parsePEM returns the certificates and public keys in a text.
func parsePEM(text []byte) Credentials {
	var c Credentials
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == "CERTIFICATE" {
			if _, err := x509.ParseCertificate(block.Bytes); err != nil {
				c.Corrupt = true
			} else {
				c.Certs = append(c.Certs, block.Bytes)
			}
		} else if key, err := x509.ParsePKIXPublicKey(block.Bytes); err == nil {
			c.PublicKeys = append(c.PublicKeys, IdentifyKey(key))
		} else if key, err := x509.ParsePKCS1PublicKey(block.Bytes); err == nil {
			c.PublicKeys = append(c.PublicKeys, IdentifyKey(key))
		}
	}
	return c
}

func decodeBase64(text string) []byte {
	decoded, _ := base64.StdEncoding.DecodeString(text) // What decodes before an error is parsed like any other text.
	return decoded
}

// parseCredentials reads a section of report_credentials.
func parseCredentials(s Section) Credentials {
	marks, fields := parseValues(s.Lines), map[string]string{}
	repeated, folded := map[string]bool{}, false
	for _, line := range s.Quoted {
		if key, value, ok := strings.Cut(strings.TrimLeft(line, " -"), ":"); ok {
			_, repeated[key] = fields[key]
			value, _, _ = strings.Cut(value, " #")
			fields[key] = strings.Trim(value, ` "'`)
			folded = folded || strings.IndexAny(fields[key], ">|") == 0 // The value is on lines that were not sent.
		}
	}
	var c Credentials
	switch {
	case len(fields) == 0 && marks["kubeconfig"] == "":
		c = parsePEM([]byte(strings.Join(s.Quoted, "\n")))
		c.Key = identifyRSAKey(marks["rsa"])
	case repeated["client-certificate-data"], repeated["client-certificate"], folded:
		return Credentials{Kubeconfig: &Kubeconfig{}}
	default:
		c = parsePEM(decodeBase64(fields["client-certificate-data"]))
		_, firstLine, _ := strings.Cut(string(decodeBase64(marks["embedded_rsa"])), "\n")
		c.Key = identifyRSAKey(firstLine)
		c.Kubeconfig = &Kubeconfig{
			Server: trimServer(fields["server"]), ServerName: clip(fields["tls-server-name"]),
			CA:     parsePEM(decodeBase64(fields["certificate-authority-data"])).Certs,
			CAFile: clip(fields["certificate-authority"]), CertFile: clip(fields["client-certificate"]), KeyFile: clip(fields["client-key"]),
		}
		lacksKey := len(c.Certs) > 0 && marks["private_key"] == "" && c.Kubeconfig.KeyFile == ""
		lacksCA := fields["certificate-authority-data"] != "" && len(c.Kubeconfig.CA) == 0 && !repeated["server"]
		c.Corrupt = c.Corrupt || fields["client-certificate-data"] != "" && len(c.Certs) == 0 || lacksKey || lacksCA
	}
	if repeated["server"] {
		c.Kubeconfig = &Kubeconfig{}
	}
	c.HasKey, c.SeveralKeys = marks["private_key"] != "", !slices.Contains([]string{"", "1"}, marks["private_key"])
	return c
}

// describeCert returns the first certificate in a file.
func describeCert(path string, credentials Credentials) Cert {
	c := Cert{Path: path}
	if credentials.Kubeconfig != nil {
		c.Server = credentials.Kubeconfig.Server
	}
	if len(credentials.Certs) > 0 {
		if cert, err := x509.ParseCertificate(credentials.Certs[0]); err == nil {
			c.Subject, c.NotBefore, c.NotAfter = clip(cert.Subject.CommonName), cert.NotBefore.UTC(), cert.NotAfter.UTC()
		}
	}
	return c
}

// parseFiles reads the sections of report_files and report_credentials.
func parseFiles(sections []Section) (files []File, certs []Cert) {
	credentials, halves, changed := map[string]*Credentials{}, map[string]KeyID{}, map[string]time.Time{}
	for _, s := range sections {
		v := parseValues(s.Lines)
		switch s.Name {
		case "file":
			files = append(files, File{Path: s.Arg, State: FileState(v["state"]), Changed: parseUnixTime(v["changed"])})
		case "changed":
			for _, line := range s.Quoted {
				at, path, _ := strings.Cut(line, " ")
				changed[path] = parseUnixTime(at)
			}
		case "public-half":
			if keys := parsePEM([]byte(strings.Join(s.Quoted, "\n"))).PublicKeys; len(keys) > 0 {
				halves[s.Arg] = keys[0]
			}
		case "credential":
			c := parseCredentials(s)
			if len(c.Certs) > 0 || c.Corrupt || c.Kubeconfig != nil {
				certs = append(certs, describeCert(s.Arg, c))
			}
			if v["more"] == "" {
				credentials[s.Arg] = &c
			}
		}
	}
	for i, f := range files {
		if c := credentials[f.Path]; c != nil && c.HasKey {
			if c.Key = cmp.Or(c.Key, halves[f.Path]); c.SeveralKeys {
				c.Key = ""
			}
		}
		files[i].Credentials, files[i].Changed = credentials[f.Path], cmp.Or(changed[f.Path], f.Changed)
	}
	return slices.Clip(files), certs
}

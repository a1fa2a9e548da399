# A fatal line that no other rule knows often names a file, a flag or an address, whichever program wrote it.

- id: file-missing
  confidence: likely
  fallback: true
  match:
    - {program: any, line: no such file or directory, not: [dial unix, /proc/, /sys/], is: fatal}
  values: &file ['(?:open|stat|lstat|read|mkdir|chdir|exec) "?(?P<file>[\w./@+-]+)"?: ']
  needs: [file]
  commands:
    any: ["ls -ld {file}"]
  from: ENOENT, as Go's os.PathError words it
- id: permission/fatal
  confidence: likely
  fallback: true
  match:
    - {program: any, line: [permission denied, read-only file system], not: ["etcdserver:", "auth:", publickey], is: fatal}
  values: *file
  commands:
    any: ["namei -l {file}"]
  from: EACCES, EROFS
- id: port-in-use/fatal
  confidence: likely
  fallback: true
  match:
    - {program: any, line: address already in use, is: fatal}
  values: ['listen tcp\d? \S*:(?P<port>\d+)']
  commands:
    any: ["ss -ltnp sport = :{port}"]
  from: EADDRINUSE
- id: listen-addr-absent/fatal
  confidence: likely
  fallback: true
  match:
    - {program: any, line: [cannot assign requested address, no default routes found, unable to select an IP from default routes], is: fatal}
  commands:
    any: [ip -brief address, ip route]
  from: EADDRNOTAVAIL; k8s.io/apimachinery pkg/util/net ChooseHostInterface
- id: unknown-flag/fatal
  confidence: likely
  fallback: true
  match:
    - {line: $unknown-flag, is: fatal}
  from: spf13/pflag, Go flag
- id: bad-config/fatal
  confidence: likely
  fallback: true
  match:
    - program: any
      line: [required flag, must be specified, must be set, invalid value, 'invalid argument "', cannot set feature gate, invalid configuration, error unmarshaling, strict decoding error, "yaml: line"]
      is: fatal
  from: spf13/pflag, k8s.io/component-base, sigs.k8s.io/yaml

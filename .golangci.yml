# golangci-lint v2; `make lint` runs the pinned version.
version: "2"

run:
  timeout: 15m
  build-tags: [e2e]

linters:
  default: standard # errcheck, govet, ineffassign, staticcheck, unused
  enable:
    - bodyclose
    - cyclop
    - errorlint
    - exhaustive
    - funlen
    - godot
    - misspell
    - nilerr
    - noctx
    - nolintlint
    - unconvert
    - wrapcheck
  settings:
    cyclop:
      max-complexity: 17
    errcheck:
      check-type-assertions: false
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
    exhaustive:
      default-signifies-exhaustive: true
      # Each screen names the keys that it has; signals likewise.
      ignore-types: ^(github\.com/novatui/novatui/ui/(keys|theme)\..*|syscall\.Signal)$
    funlen:
      lines: 80
      statements: -1
      ignore-comments: true
    godot:
      scope: declarations
      exclude: ['\)$'] # … (exit status 3)
    nolintlint:
      require-explanation: true
      require-specific: true
      allow-unused: true # an exclusion below may already cover it
    staticcheck:
      # The defaults without suggestions of style (QF, ST1011).
      checks: [all, -ST1000, -ST1003, -ST1011, -ST1016, -QF*]
    wrapcheck:
      # An error of our own packages is wrapped where it is made; wrapping it
      # again at every floor would say everything twice. Errors of the standard
      # library name the operation already, and those of wrappers around
      # connections and streams must come out as they are, because callers
      # compare them.
      ignore-package-globs:
        - github.com/novatui/novatui/*
        - cmp
        - go.etcd.io/etcd/client/v3
        - crypto/*
        - embed
        - encoding/*
        - io
        - io/fs
        - net
        - os
        - os/exec
        - path/filepath
        - golang.org/x/crypto/ssh
        - github.com/kevinburke/ssh_config
        - go.etcd.io/etcd/api/v3/*
      ignore-sigs:
        - .Errorf(
        - errors.New(
        - errors.Unwrap(
        - errors.Join(
        - .Wrap(
        - .Err()
        - context.Cause(
  exclusions:
    generated: lax
    presets:
      - std-error-handling
    rules:
      # The lab speaks with the words of systemd and parses as systemd does;
      # its errors decide nothing: they end a drill or a test.
      - path: ^(app/practice/lab|test/testkit/remotetest)/
        linters: [cyclop, staticcheck, wrapcheck]
      # A process or a listener that outlives the call belongs to no context.
      - linters: [noctx]
        text: (os/exec\.Command|net\.Listen) must not be called
      - path: _test\.go
        linters: [cyclop, errcheck, funlen, misspell, nilerr, noctx, wrapcheck]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0

formatters:
  enable:
    - gofmt

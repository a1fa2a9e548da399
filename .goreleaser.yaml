# make release: archives for Linux and macOS, packages for Debian and Red Hat, checksums and an SBOM, in dist/.
# Nothing is published.
version: 2
project_name: novatui
before:
  hooks:
    - make packaged
builds:
  - main: ./cmd/novatui
    env: [CGO_ENABLED=0]
    goos: [linux, darwin]
    goarch: [amd64, arm64]
    flags: [-trimpath]
    ldflags: ["-s -w -X main.version={{ .Version }}"]
    mod_timestamp: "{{ .CommitTimestamp }}"
snapshot:
  version_template: "{{ .Version }}-{{ .Env.COMMIT }}"
archives:
  - formats: [tar.gz]
    files:
      - README.md
      - CONTRIBUTING.md
      - SECURITY.md
      - docs/**.{md,svg,json}
      - src: bin/novatui-agent-linux-*
        strip_parent: true
      - src: bin/packaged/man/*
        dst: man
        strip_parent: true
      - src: bin/packaged/completions/*
        dst: completions
        strip_parent: true
nfpms:
  - formats: [deb, rpm]
    maintainer: The novatui developers
    description: A terminal wizard that repairs etcd under Kubernetes.
    section: admin
    bindir: /usr/bin
    recommends: [openssh-client]
    overrides:
      rpm:
        recommends: [openssh-clients]
    contents:
      - src: bin/novatui-agent-linux-*
        dst: /usr/lib/novatui/
      - src: bin/packaged/man/*
        dst: /usr/share/man/man1/
      - src: bin/packaged/completions/novatui.bash
        dst: /usr/share/bash-completion/completions/novatui
      - src: bin/packaged/completions/_novatui
        dst: /usr/share/zsh/site-functions/_novatui
      - src: bin/packaged/completions/novatui.fish
        dst: /usr/share/fish/vendor_completions.d/novatui.fish
checksum:
  name_template: SHA256SUMS
sboms:
  - artifacts: archive
release:
  disable: true
changelog:
  disable: true

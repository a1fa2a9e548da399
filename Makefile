# make help lists the targets. Only Go (and git, for the version) is needed, and for those marked root, Debian and root.

GOLANGCI_LINT = github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0
GOVULNCHECK = golang.org/x/vuln/cmd/govulncheck@v1.11.0
GOSEC_SINCE = 0df1983a
# Past its limit of renames, git takes each moved file for a new one.
ALL_RENAMES = GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=diff.renameLimit GIT_CONFIG_VALUE_0=0
# It decides which tests run together: test/testrun/selection.go and release.go.
TESTRUN = go run ./test/testrun

VERSION := $(shell git describe --tags --always --dirty 2>/dev/null)
LDFLAGS := $(if $(VERSION),-X main.version=$(VERSION))

# With the path of the checkout in what is compiled, each clone would compile everything anew.
export GOFLAGS := $(GOFLAGS) -trimpath
# novatui is released without cgo. So is everything else built, except for the race detector, and nothing is compiled twice.
export CGO_ENABLED := 0

.DEFAULT_GOAL := help

.PHONY: help
help: ## list the targets
	@grep -hE '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | sed 's/:.*## /\t/' | expand -t 15

PREFIX ?= /usr/local
AGENTS = bin/novatui-agent-linux-amd64 bin/novatui-agent-linux-arm64

.PHONY: build
build: bin/novatui $(filter %-$(shell go env GOARCH),$(AGENTS)) ## write novatui and the agent for this architecture to bin/

# Static and without symbols: they run on nodes, which may have other libraries than this machine.
.PHONY: bin/novatui $(AGENTS)
bin/novatui:
	go build -ldflags '-s -w $(LDFLAGS)' -o $@ ./cmd/novatui
$(AGENTS): bin/novatui-agent-linux-%:
	GOOS=linux GOARCH=$* go build -ldflags '-s -w' -o $@ ./cmd/novatui-agent

.PHONY: install
install: bin/novatui $(AGENTS) ## install novatui and its agents for amd64 and arm64 below PREFIX (/usr/local)
	install -d "$(DESTDIR)$(PREFIX)/bin" "$(DESTDIR)$(PREFIX)/lib/novatui"
	install -m 0755 bin/novatui "$(DESTDIR)$(PREFIX)/bin"
	install -m 0755 $(AGENTS) "$(DESTDIR)$(PREFIX)/lib/novatui"

.PHONY: release
release: ## write archives, deb, rpm, checksums and an SBOM to dist/ (needs goreleaser and syft)
	COMMIT=$$(git rev-parse --short HEAD) goreleaser release --clean $(if $(shell git describe --tags --exact-match 2>/dev/null),,--snapshot)

# What packages bring along beside the program.
.PHONY: packaged
packaged: bin/novatui $(AGENTS)
	rm -rf bin/packaged && mkdir -p bin/packaged/man bin/packaged/completions
	bin/novatui man --lang en bin/packaged/man
	for shell in bash fish; do bin/novatui completion $$shell >bin/packaged/completions/novatui.$$shell; done
	bin/novatui completion zsh >bin/packaged/completions/_novatui

.PHONY: drill
drill: bin/novatui ## the wizard on a lab with one broken member
	bin/novatui drill

.PHONY: test
test: ## everything that is quick, with a rejoin and a restore on real etcd
	go build ./...
	$(TESTRUN) test

.PHONY: race
race: ## the concurrent packages under the race detector (needs gcc)
	$(TESTRUN) race

.PHONY: core
core: need-hosts ## the slow tests of every commit: kills at each step, a repair on hosts, one on kubeadm (root)
	$(TESTRUN) core

TIME = 20m
.PHONY: rotation
rotation: need-hosts ## other slow tests, in the order of this commit or of COMMIT=HASH, for TIME=20m (root; ONLY=REGEX for a part)
	$(TESTRUN) rotate -commit '$(COMMIT)' -time '$(TIME)' -only '$(value ONLY)'

.PHONY: release-check
release-check: need-hosts ## the slow tests that guard data and the main repairs; resumes (root; ONLY=REGEX for a part)
	$(TESTRUN) release-check -only '$(value ONLY)'

.PHONY: campaigns
campaigns: ## every test on all its cases; resumes (root for those on hosts; ONLY=REGEX for a part; many hours)
	$(TESTRUN) campaigns -only '$(value ONLY)'

.PHONY: slow
slow: ## slow tests of one package, with their output and on uncommitted code: make slow IN=test/suite RUN=TestUnlock
	@test -n '$(IN)' || { echo 'usage: make slow IN=DIRECTORY [RUN=REGEX]' >&2; exit 2; }
	NOVATUI_TEST_TIER=full go test -tags e2e -count=1 -vet=off -v -timeout 8h -run '$(value RUN)' ./$(IN)

.PHONY: need-hosts
need-hosts:
	@[ "$$(uname)" = Linux ] || { echo 'make $(MAKECMDGOALS): it needs Linux (Debian) and root' >&2; exit 1; }

.PHONY: samples
samples: need-hosts ## break etcd 3.4 to 3.7 in every way and keep what it says for the diagnosis (root; ONLY=TestMakeSamples/wal-crc for a part)
	NOVATUI_MAKE_SAMPLES=$(CURDIR)/etcdops/diagnosis/testdata/samples go test -tags e2e -count=1 -v -timeout 90m -run '$(or $(ONLY),TestMakeSamples)' ./test/samples

.PHONY: healthy-logs
healthy-logs: need-hosts ## keep the whole logs of clusters that end healthy, for the log reader (root; ONLY=3.5-nospace or ONLY=kubeadm for a part; 20 minutes)
	NOVATUI_MAKE_HEALTHY_LOGS=$(CURDIR)/etcdops/diagnosis/explain/testdata/healthy go test -tags e2e -p 1 -count=1 -vet=off -v -timeout 60m -run 'TestMakeHealthyLogs/$(ONLY)' ./test/samples ./test/kubeadm

.PHONY: lint
lint: ## golangci-lint, and gosec on newer code (the first run builds it, which takes minutes)
	go run $(GOLANGCI_LINT) run ./...
	@git cat-file -e $(GOSEC_SINCE) 2>/dev/null || { echo 'make lint: gosec needs commit $(GOSEC_SINCE); run git fetch --unshallow' >&2; exit 1; }
	$(ALL_RENAMES) go run $(GOLANGCI_LINT) run --config .golangci.gosec.yml --new-from-rev $(GOSEC_SINCE) ./...

.PHONY: vulncheck
vulncheck: ## look for known vulnerabilities in what is imported (needs Go's vulnerability database)
	go run $(GOVULNCHECK) ./cmd/...

.PHONY: fmt
fmt: ## format the Go code
	gofmt -w $$(git ls-files '*.go')

.PHONY: golden
golden: ## write the golden files again; look at the diff before committing it
	go test ./ui ./workflows ./remote/inventory ./assets/msg ./cmd/novatui ./app/output -run 'Golden|Colours' -golden-update

.PHONY: regression
regression: ## turn a reported bundle into a test: make regression BUNDLE=FILE NAME=what-it-shows
	@test -n '$(BUNDLE)' -a -n '$(NAME)' || { echo 'usage: make regression BUNDLE=FILE NAME=what-it-shows' >&2; exit 2; }
	go test ./app/bundle -count 1 -v -run 'TestReportedBundles/^$(NAME)$$' -add "$$(realpath '$(BUNDLE)')" -name '$(NAME)'

LAB_BENCHMARKS = '^Benchmark(Version|FirstScreen|Diagnose|Procedure|Outage)$$'
.PHONY: bench
bench: bin/novatui ## start-up, diagnose, and repairs beside a script in the lab (docs/dev/benchmarks.md; 5 minutes)
	go test -vet=off -run '^$$' -bench $(LAB_BENCHMARKS) -benchtime 5x ./cmd/novatui ./test/suite ./etcdops/diagnosis

.PHONY: bench-large
bench-large: bin/novatui ## the other benchmarks that need no hosts: copies, large snapshots, logs and screens
	go test -vet=off -run '^$$' -bench . -skip $(LAB_BENCHMARKS) -benchtime 3x -timeout 30m ./...

ROUNDS ?= 5
.PHONY: bench-e2e
bench-e2e: need-hosts ## a restore of 1 GiB beside Ansible's, repairs on kubeadm, and diagnose (root, and ansible-core; ROUNDS=5, over an hour)
	go test -tags e2e -vet=off -run '^$$' -bench '^Benchmark(Restore|Kubeadm|Diagnose)' -benchtime $(ROUNDS)x -timeout 3h ./test/e2e
	go test -tags e2e -vet=off -run '^$$' -bench Diagnose -benchtime 15x -timeout 60m ./test/kubeadm
	go test -tags e2e -vet=off -run '^$$' -bench Repair -benchtime $(ROUNDS)x -timeout 60m ./test/kubeadm

.PHONY: bench-8gb
bench-8gb: need-hosts ## a restore of 8 GB beside one of 0.8 GB (root, and 60 GB of disk; ROUNDS=5, over an hour)
	go test -tags e2e -vet=off -run '^$$' -bench '^BenchmarkScaling$$' -benchtime $(ROUNDS)x -timeout 6h ./test/e2e

.PHONY: pictures
pictures: bin/novatui ## make the manual's pictures, or with ALL=DIR every screen, size and language there (needs tmux; 4 minutes)
	go run ./docs/pictures -all '$(ALL)'

.PHONY: clean
clean: ## remove what build wrote
	rm -rf bin

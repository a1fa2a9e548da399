# make help lists the targets. Only Go (and git, for the version) is needed.

GOLANGCI_LINT = github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.15.0
GOVULNCHECK = golang.org/x/vuln/cmd/govulncheck@v1.11.0
GOSEC_SINCE = 0df1983a
GOTESTSUM = gotest.tools/gotestsum@v1.13.0

# $(call gotest,PACKAGES,FLAGS,NAME) is go test. With RESULTS=DIR, as CI sets it, NAME.json there has the events, and
# each test that has failed is run once more, alone: only what fails twice fails the run, and NAME.flaky names what was
# run again. A data race, a panic, a failed TestMain, a killed binary and more than 15 failures are never flaky.
ifdef RESULTS
gotest = go run $(GOTESTSUM) --format standard-quiet --hide-summary skipped --jsonfile $(RESULTS)/$(3).json \
	--rerun-fails=1 --rerun-fails-max-failures=15 --rerun-fails-run-root-test --rerun-fails-abort-on-data-race \
	--rerun-fails-report=$(RESULTS)/$(3).flaky --packages="$(1)" -- $(2) && \
	$(TESTRUN) retries $(RESULTS)/$(3).json
else
gotest = go test $(2) $(1)
endif

VERSION := $(shell git describe --tags --always --dirty 2>/dev/null)
LDFLAGS := $(if $(VERSION),-X main.version=$(VERSION))

# With the path of the checkout in what is compiled, each clone would compile everything anew.
export GOFLAGS := $(GOFLAGS) -trimpath
# novatui is released without cgo. So is everything else built, except for the race detector, and nothing is compiled twice.
export CGO_ENABLED := 0

.DEFAULT_GOAL := help

.PHONY: help
help: ## list the targets
	@grep -hE '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | sed 's/:.*## /\t/' | expand -t 12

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

MODULE = github.com/novatui/novatui
# Those that take longest begin first, so that nothing waits for one of them alone.
LONGEST = $(addprefix $(MODULE)/,e2e/suite cmd/novatui remote/ssh workflows/engine workflows/onnodes etcdops e2e/login lab e2e/chaos)
PACKAGES = $(LONGEST) $(filter-out $(LONGEST),$(shell go list ./...))
# These tests start other programs, often novatui itself. go test's cache knows nothing of those, so they always run.
UNCACHED = $(LONGEST) $(filter-out $(LONGEST),$(shell go list -f '{{.ImportPath}} {{join .TestImports " "}} {{join .XTestImports " "}}' ./... | \
	grep -E ' (os/exec|$(MODULE)/(lab|e2e)|[^ ]*(testscript|scripttest|remotetest))' | cut -d' ' -f1))

# The race detector is on from the ci tier, or with make test RACE=-race. Under it everything takes about twice as long.
RACE := $(if $(filter ci full,$(NOVATUI_TEST_TIER))$(NOVATUI_TEST_MORE)$(NOVATUI_TEST_FULL)$(NOVATUI_E2E_FULL),-race)
# It finds nothing in these: most only read or draw, without goroutines. Those below e2e start programs that are built
# without it, and logins (e2e/login) would run into the deadlines of real servers.
UNRACED = $(filter-out $(MODULE)/etcdops/history $(MODULE)/ui/internal/snapshots,$(filter $(addprefix $(MODULE)/,assets/% etcdops/% e2e/% \
	ui/% report inventory internal/distro% internal/text/% internal/kube/encryption internal/format/% internal/view/fromfiles \
	$(addprefix internal/recovery/,lineage rescue) %/novabackup %/timearg %/vaultsnapshot),$(PACKAGES)))
RACED = $(filter-out $(UNRACED),$(PACKAGES))
# Nor does it find anything in the comparisons with golden files.
GOLDEN = 'Golden|Colours'
GOLDEN_PACKAGES = $(sort $(addprefix $(MODULE)/,$(shell grep -rlE '^func Test\w*('$(GOLDEN)')' --include='*_test.go' * | xargs -n1 dirname)))

# With -vet=off nothing is vetted twice, because make lint does that. Up to six packages are tested at a time, and of most
# two tests: many of them wait, so that this keeps two cores busy. Beside more labs than these the programs under test run
# into their own deadlines; under the detector those are reached with two packages. Without atexit_sleep_ms every process
# under the detector ends a second late.
TEST_FLAGS = -vet=off -timeout 60m -parallel 2
.PHONY: test
test: ## everything that is quick, with a rejoin and a restore on real etcd (NOVATUI_TEST_TIER=ci for what CI runs)
	go build ./...
ifdef RACE
	CGO_ENABLED=1 go build $(RACE) ./...
	$(call gotest,$(filter $(RACED),$(GOLDEN_PACKAGES)),$(TEST_FLAGS) -count=1 -run $(GOLDEN),golden)
	$(call gotest,$(UNRACED),$(TEST_FLAGS) -count=1 -p 3,unraced)
	CGO_ENABLED=1 GORACE="atexit_sleep_ms=0 $$GORACE" $(call gotest,$(RACED),$(TEST_FLAGS) -count=1 -p 2 -skip $(GOLDEN) $(RACE),raced)
else
	$(call gotest,$(filter-out $(UNCACHED),$(PACKAGES)),$(TEST_FLAGS),cached)
	$(call gotest,$(UNCACHED),$(TEST_FLAGS) -count=1 -p 6,uncached)
endif

.PHONY: test-full
test-full: ## the full tier without hosts: kill -9 at every moment, every fault, hand-over, rollback (hours)
	NOVATUI_TEST_TIER=full go test -count=1 -v -timeout 240m -p 1 -parallel 3 ./...

TESTRUN = go run ./e2e/internal/testrun
.PHONY: campaigns
campaigns: ## every test at the full tier, unit by unit; resumes, and ends with a table (as make e2e; ONLY=REGEX for a part; many hours)
	$(TESTRUN) campaigns -only '$(value ONLY)'

.PHONY: rotation
rotation: ## the share of the full tier that CI runs for this commit, or for COMMIT=HASH
	$(TESTRUN) rotate -commit '$(COMMIT)' -flaky '$(if $(RESULTS),$(RESULTS)/rotation.flaky)'

.PHONY: admit
admit: ## add the tests that have passed in make campaigns to the rotation
	$(TESTRUN) admit

.PHONY: e2e
e2e: ## repair etcd on machines with systemd, kubelet and OpenSSH, etcd 3.4 to 3.7 (Linux, Debian, root; 12 minutes, longer where etcd and Kubernetes have to be built)
	@[ "$$(uname)" = Linux ] || { echo 'make e2e: the end-to-end tests need Linux (Debian) and root' >&2; exit 1; }
	$(call gotest,./e2e,-tags e2e -count=1 -vet=off -timeout 45m,hosts)

.PHONY: e2e-full
e2e-full: ## the same with every fault in every version, and a reboot of every node at every stage (several hours)
	@[ "$$(uname)" = Linux ] || { echo 'make e2e-full: the end-to-end tests need Linux (Debian) and root' >&2; exit 1; }
	NOVATUI_TEST_TIER=full go test -tags e2e -count=1 -v -timeout 8h ./e2e

.PHONY: e2e-kubeadm
e2e-kubeadm: ## check every claim and follow every screen on broken kubeadm clusters (as make e2e; ONLY=REGEX, or SLICE=N SEED=N, for a part)
	@[ "$$(uname)" = Linux ] || { echo 'make e2e-kubeadm: the end-to-end tests need Linux (Debian) and root' >&2; exit 1; }
	go test -tags e2e -count=1 -vet=off -v -timeout 3h ./e2e/kubeadm

.PHONY: e2e-mutations
e2e-mutations: ## judge the diagnosis of faults that are generated from a kubeadm cluster's own files (as make e2e; COUNT=100 SEED=1, ONLY=REGEX for a part)
	@[ "$$(uname)" = Linux ] || { echo 'make e2e-mutations: the end-to-end tests need Linux (Debian) and root' >&2; exit 1; }
	COUNT=$${COUNT:-100} go test -tags e2e -count=1 -vet=off -v -timeout 3h -run '^TestMutations$$' ./e2e/kubeadm

.PHONY: e2e-distro
e2e-distro: ## diagnose faults and follow the runbooks on stand-ins for K3s, RKE2 and k0s (as make e2e; ONLY=TestScenarios/k0s for a part)
	@[ "$$(uname)" = Linux ] || { echo 'make e2e-distro: the end-to-end tests need Linux (Debian) and root' >&2; exit 1; }
	NOVATUI_TEST_TIER=full go test -tags e2e -count=1 -vet=off -v -timeout 3h -run '$(ONLY)' ./e2e/distro

.PHONY: samples
samples: ## break etcd 3.4 to 3.7 in every way and keep what it says for the diagnosis (as make e2e; ONLY=TestMakeSamples/wal-crc for a part)
	@[ "$$(uname)" = Linux ] || { echo 'make samples: it needs Linux (Debian) and root' >&2; exit 1; }
	NOVATUI_MAKE_SAMPLES=$(CURDIR)/etcdops/diagnosis/testdata/samples go test -tags e2e -count=1 -v -timeout 90m -run '$(or $(ONLY),TestMakeSamples)' ./e2e/samples

.PHONY: chaos
chaos: ## random faults at random moments of random procedures in the lab, 300 seeds (NOVATUI_CHAOS_RUNS, _FROM, _LABS at once; an hour or two)
	NOVATUI_CHAOS_RUNS=$${NOVATUI_CHAOS_RUNS:-300} go test -count=1 -v -timeout 6h -run TestChaos ./e2e/chaos

.PHONY: chaos-e2e
chaos-e2e: ## the same on real machines, 40 seeds (as make e2e; half an hour)
	@[ "$$(uname)" = Linux ] || { echo 'make chaos-e2e: the end-to-end tests need Linux (Debian) and root' >&2; exit 1; }
	NOVATUI_CHAOS_RUNS=$${NOVATUI_CHAOS_RUNS:-40} go test -tags e2e -count=1 -v -timeout 4h -run TestHosts ./e2e/chaos

.PHONY: past
past: ## judge every loss statement on clusters with a past, 200 seeds (NOVATUI_PAST_RUNS, _FROM, _LABS at once; NOVATUI=PROGRAM tests that one)
	NOVATUI_PAST_RUNS=$${NOVATUI_PAST_RUNS:-200} go test -count=1 -vet=off -v -timeout 6h -parallel $${NOVATUI_PAST_LABS:-4} -run TestPast ./e2e/past

.PHONY: lint
lint: ## golangci-lint, and gosec on newer code (the first run builds it, which takes minutes)
	go run $(GOLANGCI_LINT) run ./...
	@git cat-file -e $(GOSEC_SINCE) 2>/dev/null || { echo 'make lint: gosec is NOT run, because this clone lacks $(GOSEC_SINCE)' >&2; exit 0; }; \
	set -x; go run $(GOLANGCI_LINT) run --config .golangci.gosec.yml --new-from-rev $(GOSEC_SINCE) ./...

.PHONY: apidiff
apidiff: ## check that the exported Go names of the promised commits still work
	.ci/apidiff

.PHONY: vulncheck
vulncheck: ## look for known vulnerabilities in what is imported (needs Go's vulnerability database)
	go run $(GOVULNCHECK) ./cmd/...

.PHONY: fmt
fmt: ## format the Go code
	gofmt -w $$(git ls-files '*.go')

.PHONY: golden
golden: ## write the golden files again; look at the diff before committing it
	go test ./ui ./workflows ./inventory ./assets/msg ./cmd/novatui -run 'Golden|Colours' -golden-update

.PHONY: regression
regression: ## turn a reported bundle into a test: make regression BUNDLE=FILE NAME=what-it-shows
	@test -n '$(BUNDLE)' -a -n '$(NAME)' || { echo 'usage: make regression BUNDLE=FILE NAME=what-it-shows' >&2; exit 2; }
	go test ./internal/view/bundle -count 1 -v -run 'TestReportedBundles/^$(NAME)$$' -add "$$(realpath '$(BUNDLE)')" -name '$(NAME)'

LAB_BENCHMARKS = '^Benchmark(Version|FirstScreen|Diagnose|Procedure)$$'
.PHONY: bench
bench: bin/novatui ## start-up, diagnose, and repairs beside a script in the lab (docs/dev/benchmarks.md; 5 minutes)
	go test -vet=off -run '^$$' -bench $(LAB_BENCHMARKS) -benchtime 5x ./cmd/novatui ./e2e/suite ./etcdops/diagnosis

.PHONY: bench-large
bench-large: bin/novatui ## the other benchmarks that need no hosts: copies, large snapshots, logs and screens
	go test -vet=off -run '^$$' -bench . -skip $(LAB_BENCHMARKS) -benchtime 3x -timeout 30m ./...

ROUNDS ?= 5
.PHONY: bench-e2e
bench-e2e: ## a restore of 1 GiB beside Ansible's, repairs on kubeadm, and diagnose (as make e2e, and ansible-core; ROUNDS=5, over an hour)
	@[ "$$(uname)" = Linux ] || { echo 'make bench-e2e: the end-to-end benchmarks need Linux (Debian) and root' >&2; exit 1; }
	go test -tags e2e -vet=off -run '^$$' -bench '^Benchmark(Restore|Kubeadm|Diagnose)' -benchtime $(ROUNDS)x -timeout 3h ./e2e
	go test -tags e2e -vet=off -run '^$$' -bench . -benchtime 15x -timeout 60m ./e2e/kubeadm

.PHONY: bench-8gb
bench-8gb: ## a restore of 8 GB beside one of 0.8 GB (as make e2e, and 60 GB of disk; ROUNDS=5, over an hour)
	@[ "$$(uname)" = Linux ] || { echo 'make bench-8gb: the end-to-end benchmarks need Linux (Debian) and root' >&2; exit 1; }
	go test -tags e2e -vet=off -run '^$$' -bench '^BenchmarkScaling$$' -benchtime $(ROUNDS)x -timeout 6h ./e2e

.PHONY: pictures
pictures: bin/novatui ## make the manual's pictures, or with ALL=DIR every screen, size and language there (needs tmux; 4 minutes)
	go run ./docs/pictures -all '$(ALL)'

.PHONY: clean
clean: ## remove what build wrote
	rm -rf bin

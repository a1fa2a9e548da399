# Every test at the full tier. That takes longer than a hosted runner allows, and the hosts need Debian and root, so it
# wants a runner of its own with Go's build cache and micromamba. Results stay there, and an interrupted run resumes.
name: campaigns
on:
  schedule:
    - cron: "0 1 * * 6"
  workflow_dispatch:
permissions:
  contents: read
concurrency: campaigns
jobs:
  campaigns:
    runs-on: [self-hosted, linux, campaigns]
    timeout-minutes: 2880
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # some tests resume the runs of earlier commits
          persist-credentials: false
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
          cache: false
      - shell: bash
        run: source .ci/install && make campaigns

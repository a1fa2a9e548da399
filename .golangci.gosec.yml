# gosec has a run of its own, because it applies only to code that is newer than GOSEC_SINCE of the Makefile.
version: "2"

run:
  timeout: 15m
  tests: false

linters:
  default: none
  enable: [gosec]
  settings:
    gosec:
      # Running the operator's programs and reading the files that they name is what novatui is for.
      excludes: [G204, G304]
  exclusions:
    presets: [std-error-handling]
    paths: [^test/, ^docs/]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0

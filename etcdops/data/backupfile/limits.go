package backupfile

import (
	"fmt"
	"math"
	"os"
	"strconv"

	"github.com/dustin/go-humanize"

	"github.com/novatui/novatui/assets/msg"
)

// The environment variables that change the limits.
const (
	EnvMaxSize    = "NOVATUI_MAX_UNPACKED_SIZE"
	EnvMaxEntries = "NOVATUI_MAX_ARCHIVE_ENTRIES"
)

// The default limits. etcd recommends databases of 8 GiB at most.
const (
	DefaultMaxBytes   = 16 << 30
	DefaultMaxEntries = 10_000
)

// Limits bound the work that one backup file can cause.
type Limits struct {
	Bytes   int64 // unpacked
	Entries int   // of all archives in the file together
}

// LimitsFromEnv returns the default limits with the changes that the environment asks for.
func LimitsFromEnv() (Limits, error) {
	limits := Limits{Bytes: DefaultMaxBytes, Entries: DefaultMaxEntries}
	if value := os.Getenv(EnvMaxSize); value != "" {
		size, err := humanize.ParseBytes(value)
		if err != nil || size == 0 || size > math.MaxInt64/2 {
			return limits, msg.Error{Msg: msg.M("backup.bad-limit", "name", EnvMaxSize, "value", value, "example", "32GiB")}
		}
		limits.Bytes = int64(size)
	}
	if value := os.Getenv(EnvMaxEntries); value != "" {
		entries, err := strconv.ParseInt(value, 10, 32)
		if err != nil || entries <= 0 {
			return limits, msg.Error{Msg: msg.M("backup.bad-limit", "name", EnvMaxEntries, "value", value, "example", "50000")}
		}
		limits.Entries = int(entries)
	}
	return limits, nil
}

// LimitFlags returns the flags that carry the limits of this environment to the binary on a node.
func LimitFlags() []string {
	limits, err := LimitsFromEnv()
	if err != nil || limits == (Limits{DefaultMaxBytes, DefaultMaxEntries}) {
		return nil
	}
	return []string{fmt.Sprintf("--limit=%s=%d,%s=%d", EnvMaxSize, limits.Bytes, EnvMaxEntries, limits.Entries)}
}

// SetLimits applies the values of LimitFlags to this process.
func SetLimits(values map[string]string) error {
	for _, name := range []string{EnvMaxSize, EnvMaxEntries} {
		if err := os.Setenv(name, values[name]); err != nil {
			return fmt.Errorf("setting a limit: %w", err)
		}
	}
	return nil
}

// LimitError names the one limit that a file exceeds.
type LimitError Limits

// Error implements error.
func (e *LimitError) Error() string {
	if e.Entries > 0 {
		return fmt.Sprintf("the archive has more than %d entries", e.Entries)
	}
	return fmt.Sprintf("the file unpacks to more than %d bytes", e.Bytes)
}

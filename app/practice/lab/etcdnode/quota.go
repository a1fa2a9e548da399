package etcdnode

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// QuotaRoom is how much a database may still grow before a fault uses up its quota.
const QuotaRoom = 24 << 20

// SetQuota writes the quota of the database, in bytes, into an env file or a manifest.
func SetQuota(path string, quota int64) error {
	info, err := os.Stat(path)
	if err != nil {
		return fmt.Errorf("setting the quota: %w", err)
	}
	b, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("setting the quota: %w", err)
	}
	const variable, flag = "ETCD_QUOTA_BACKEND_BYTES=", "    - --quota-backend-bytes="
	size, set := strconv.FormatInt(quota, 10), false
	var lines []string
	for _, line := range strings.Split(string(b), "\n") {
		switch {
		case strings.HasPrefix(line, flag):
			continue // an earlier one
		case strings.HasPrefix(line, variable):
			line, set = variable+size, true
		}
		lines = append(lines, line)
		if line == "    - etcd" {
			lines, set = append(lines, flag+size), true
		}
	}
	if !set {
		return fmt.Errorf("setting the quota: %s has no place for it", path)
	}
	if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")), info.Mode().Perm()); err != nil {
		return fmt.Errorf("setting the quota: %w", err)
	}
	return nil
}

// UseUpQuota writes the same few keys below a prefix again and again, as a controller does
// that runs wild, until etcd refuses for want of space. It has raised the alarm then. Nearly
// all that it wrote is history.
func UseUpQuota(ctx context.Context, c *clientv3.Client, prefix string) error {
	value := make([]byte, 128<<10)
	for i := 0; ; i++ {
		if _, err := rand.Read(value); err != nil {
			return fmt.Errorf("exhausting the quota: %w", err)
		}
		_, err := c.Put(ctx, prefix+strconv.Itoa(i%8), string(value))
		if errors.Is(err, rpctypes.ErrNoSpace) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("exhausting the quota: %w", err)
		}
	}
}

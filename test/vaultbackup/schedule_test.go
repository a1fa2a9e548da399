//go:build unix

package vaultbackup_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

const (
	onCluster = `novatui --cluster "$CLUSTER" `
	diagnose  = onCluster + "diagnose"
)

func TestBackupRenewsItsTokenAndWarnsOfItsEnd(t *testing.T) {
	labtest.OnlyMore(t)
	vaulttest.Program(t)
	t.Parallel()
	s := newShell(t)
	l := s.startLab(1)
	v := vaulttest.Start(t, l.NodeRoot(l.NodeNames()[0]))
	v.Call(http.MethodPut, "sys/policies/acl/save", `{"policy":"path \"`+snapshotPath+`\" { capabilities = [\"read\"] }"}`, nil)
	v.Call(http.MethodPut, "sys/policies/acl/renew", `{"policy":"path \"auth/token/renew-self\" { capabilities = [\"update\"] }"}`, nil)
	const noLookup = `,"no_default_policy":true,"policies":["save","renew"]`
	v.Call(http.MethodPut, "auth/token/roles/weekly", `{"token_period":"168h"}`, nil)
	const save = "rm -rf b && mkdir b && " + onCluster + "--batch snapshot save --full --keep 7 b -o json --token-file token.secret"
	limitTTL := func(limit string) {
		if limit != "" {
			v.Call(http.MethodPost, "sys/auth/token/tune", `{"default_lease_ttl":"1h","max_lease_ttl":"`+limit+`"}`, nil)
		}
	}
	secrets := []string{v.RootToken}
	for _, c := range []struct {
		role, options       string
		serverMax, laterMax string // before and after the token is created
		byHand              bool
		hoursLeft           int // by Vault's own account after the backup
		renewed             bool
		warning             string
	}{
		{options: `"period":"168h"`, hoursLeft: 168, renewed: true},
		{role: "/weekly", options: `"renewable":true`, hoursLeft: 168, renewed: true},
		{options: `"period":"1h"`, hoursLeft: 1, renewed: true, warning: "unless a backup renews it first"},
		{options: `"period":"72h","explicit_max_ttl":"300h"`, hoursLeft: 72, renewed: true, warning: "could not be renewed beyond"},
		{options: `"ttl":"48h"`, hoursLeft: 768, renewed: true},
		{options: `"ttl":"100h"`, byHand: true, hoursLeft: 100, renewed: true},
		{options: `"period":"168h"` + noLookup, hoursLeft: 168, renewed: true},
		{options: `"ttl":"400h"` + noLookup, laterMax: "300h", hoursLeft: 300, renewed: true, warning: "could not be renewed beyond"},
		{options: `"ttl":"48h"`, serverMax: "300h", hoursLeft: 300, renewed: true, warning: "could not be renewed beyond"},
		{options: `"ttl":"2000h"`, serverMax: "9000h", laterMax: "768h", hoursLeft: 2000},
		{options: `"ttl":"300h","type":"batch"`, hoursLeft: 300, warning: "could not be renewed beyond"},
		{options: `"period":"168h","no_default_policy":true`, hoursLeft: 168, warning: "expiry is unknown"},
		{options: `"period":"168h","num_uses":9`, hoursLeft: 168, warning: "limited number of uses"},
	} {
		limitTTL(c.serverMax)
		var token struct {
			Auth struct {
				Token string `json:"client_token"`
			}
			Data struct {
				Expires time.Time `json:"expire_time"`
				Renewed int64     `json:"last_renewal_time"`
			}
		}
		v.Call(http.MethodPost, "auth/token/create"+c.role, `{"policies":["save"],`+c.options+`}`, &token)
		limitTTL(c.laterMax)
		secrets = append(secrets, token.Auth.Token)
		s.write("token.secret", token.Auth.Token)
		onSave, onDiagnose := c.warning, c.warning
		if c.warning == "" {
			onSave, onDiagnose = "!Warning", "!StarVault token"
		}
		var result struct {
			Token struct{ Expires time.Time } `json:"starvault_token"`
		}
		command := save
		if c.byHand {
			command = strings.Replace(save, "--keep 7 ", "", 1)
		}
		must(t, json.Unmarshal([]byte(s.expect(0, command, onSave)), &result))
		s.expect(0, diagnose, onDiagnose)
		v.Call(http.MethodPost, "auth/token/lookup", `{"token":"`+token.Auth.Token+`"}`, &token)
		actual, claimed := token.Data, result.Token.Expires
		if actual.Renewed > 0 != c.renewed || int(time.Until(actual.Expires).Round(time.Hour).Hours()) != c.hoursLeft ||
			!claimed.IsZero() && claimed.Sub(actual.Expires).Abs() > time.Minute {
			t.Errorf("%+v: Vault has %+v, and novatui says %s", c, actual, claimed)
		}
	}
	s.write("token.secret", v.RootToken)
	s.expect(0, save+" && "+diagnose, "!StarVault token")
	s.write("token.secret", "hvs.revoked")
	s.expect(1, save)
	s.expect(0, diagnose, "failed at", "rejected the token")
	s.checkNoLeak(secrets...)
}

// readMetric returns a value of backup.prom, or -1.
func (s *shell) readMetric(name string) int64 {
	found := regexp.MustCompile(`(?m)^novatui_` + name + `\{.*\} (.*)$`).FindStringSubmatch(s.read("backup.prom"))
	if found == nil {
		return -1
	}
	value, err := strconv.ParseFloat(found[1], 64)
	must(s.t, err)
	return int64(value)
}

func TestScheduledBackupShowsInDiagnosisAndMetrics(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	s := newShell(t)
	l := s.startLab(1)
	// The timer of an earlier version has these flags.
	const nightly = onCluster + "--batch snapshot save --keep 7 old"
	s.expect(2, nightly)
	s.expect(0, "mkdir old b cron && "+diagnose+" && "+nightly, "!scheduled backup")
	s.expect(2, "rm -r old && "+nightly)
	s.expect(0, "mkdir old && "+onCluster+"snapshot save old && "+diagnose, "/old failed at", "Last success")
	s.expect(0, "rm old/* && "+nightly+" && "+diagnose, "!scheduled backup")

	overdue := s.expect(0, onCluster+"snapshot save --every 1ns cron && "+diagnose, "/cron is overdue")
	s.expect(0, regexp.MustCompile(`rm /.*`).FindString(overdue)+" && "+diagnose, "!scheduled backup")

	s.expect(0, "mkdir here && cd here && "+onCluster+"backup 2>&1 >../stdout", "Saved in /", "/here.")
	if path := s.read("stdout"); !regexp.MustCompile(`^etcd_snapshot_\S+\n$`).MatchString(path) {
		t.Errorf("stdout is %q", path)
	}

	// systemd does not pass the shell's variables to a service.
	const custom = `XDG_STATE_HOME="$HOME/my state" `
	service := s.expect(0, "mkdir x && "+custom+onCluster+"snapshot install-timer --into x --print | sed -n 's/^Environment=/export /p; s/^ExecStart=//p'")
	s.expect(2, service+"rm -r x\n"+service)
	s.expect(0, custom+diagnose, "/x failed at")

	const install = onCluster + "snapshot install-timer --into b --follow --print --metrics-file "
	s.expect(2, install+"backup.txt", ".prom")
	s.expect(2, install+"absent/backup.prom")
	starts := regexp.MustCompile(`ExecStart=(.*)`).FindAllStringSubmatch(s.expect(0, install+"backup.prom"), -1)
	timer, follow := starts[0][1], starts[1][1]
	began := time.Now().Unix()
	saved, err := os.Stat(strings.TrimSpace(s.expect(0, "cd / && "+timer)))
	must(t, err)
	s.expect(0, "ls -l backup.prom", "-rw-r--r--")
	size, succeeded := saved.Size(), s.readMetric("backup_last_success_timestamp_seconds")
	expectMetrics := func(failed int64) {
		t.Helper()
		got := fmt.Sprint(s.readMetric("backup_last_run_failed"), s.readMetric("backup_size_bytes"), s.readMetric("backup_last_success_timestamp_seconds"))
		if succeeded < began || got != fmt.Sprint(failed, size, succeeded) {
			t.Error(s.read("backup.prom"))
		}
	}
	expectMetrics(0)
	s.expect(0, onCluster+"snapshot save --metrics-file absent/backup.prom", "metrics were not updated")

	follower := exec.Command("sh", "-c", "exec "+follow+" --interval 1s")
	follower.Dir, follower.Env = filepath.Dir(s.dir), s.env
	must(t, follower.Start())
	stop := func() { follower.Process.Kill(); follower.Wait() }
	t.Cleanup(stop)
	vaulttest.Await(t, "the archive has metrics", func() bool { return s.readMetric("wal_archive_last_copy_timestamp_seconds") >= began })
	must(t, l.Break(t.Context(), "stop", l.NodeNames()[0]))
	vaulttest.Await(t, "the lag grows", func() bool { return s.readMetric("wal_archive_lag_seconds") >= 3 })
	stop()
	// The follower may have saved a snapshot of its own.
	size, succeeded = s.readMetric("backup_size_bytes"), s.readMetric("backup_last_success_timestamp_seconds")
	s.expect(1, timer)
	expectMetrics(1)
	s.expect(0, diagnose+" && "+diagnose+" --lang ru && cat backup.prom", "/b failed at")
}

func TestKilledFirstRunBecomesOverdue(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	s := newShell(t)
	s.startLab(1)
	// Nothing reads this pipe, so the run cannot get past printing the snapshot's path.
	reader, writer, err := os.Pipe()
	must(t, err)
	defer reader.Close()
	defer writer.Close()
	for written := 0; written == 0; {
		must(t, writer.SetWriteDeadline(time.Now().Add(100*time.Millisecond)))
		written, _ = writer.Write(make([]byte, 4<<20))
	}
	run := exec.CommandContext(t.Context(), "sh", "-c", "exec "+onCluster+"snapshot save --every 1ns")
	run.Dir, run.Env, run.Stdout = s.dir, s.env, writer
	must(t, run.Start())
	vaulttest.Await(t, "the snapshot is there", func() bool {
		found, _ := filepath.Glob(filepath.Join(s.dir, "*.db"))
		return len(found) > 0
	})
	must(t, run.Process.Kill())
	run.Wait()
	s.expect(0, diagnose, "is overdue. No success")
}

package backup

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestCalendarDividesTheDay(t *testing.T) {
	for every, want := range map[time.Duration]string{
		time.Hour: "*-*-* 00/1:00:00", 3 * time.Hour: "*-*-* 01/3:00:00", 8 * time.Hour: "*-*-* 04/8:00:00", 24 * time.Hour: "*-*-* 04:00:00",
		0: "", -time.Hour: "", 5 * time.Hour: "", 48 * time.Hour: "", 90 * time.Minute: "",
	} {
		if got := FormatCalendar(every); got != want {
			t.Errorf("%s: got %q, want %q", every, got, want)
		}
	}
}

// TestTimerUnits quotes for systemd what a path may hold, and replaces no file.
func TestTimerUnits(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "systemd")
	f := Timer{SaveOptions: SaveOptions{KeepDays: 7}, Every: 24 * time.Hour, Dir: `/b/50% "$x" \`}
	flags := []string{"--batch", "--cluster", "/etc/novatui/prod.yaml"}
	units, err := f.Units(os.Args[0], flags, "prod", dir, true)
	if err != nil || len(units) != 4 {
		t.Fatal(units, err)
	}
	if want := ` --batch --cluster /etc/novatui/prod.yaml snapshot save --keep 7 "/b/50%% \"$$x\" \\"` + "\n"; !strings.HasSuffix(units[0].Text, want) {
		t.Errorf("got %s", units[0].Text)
	}
	f.Dir = "/b\nExecStartPre=/bin/false"
	if _, err := f.Units(os.Args[0], flags, "prod", dir, true); err == nil {
		t.Error("a line break got into a unit")
	}

	left, err := FindPending(units)
	if err != nil || len(left) != 4 {
		t.Fatal(left, err)
	}
	if err := WriteUnits(left); err != nil {
		t.Fatal(err)
	}
	if left, err = FindPending(units); err != nil || len(left) != 0 {
		t.Errorf("what was written is not found: %v, %v", left, err)
	}
	if err := os.WriteFile(units[1].Path, []byte("somebody's"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err = FindPending(units); err == nil {
		t.Error("a file with other content would be replaced")
	}
	if err := WriteUnits(units); err == nil {
		t.Error("a file was replaced")
	}
}

func TestChooseMount(t *testing.T) {
	const mounts = "/dev/a / ext4 rw 0 0\nnas:/x /mnt/my\\040share nfs rw 0 0\n/dev/b /srv ext4 rw 0 0\n"
	const fstab = "/dev/a / ext4\n#nas:/old /old nfs\nnas:/y /srv/backup/ nfs nofail\n/dev/c none swap\n"
	for dir, want := range map[string]Mount{
		"/mnt/my share/etcd": {point: "/mnt/my share"},
		"/srv/backup":        {point: "/srv/backup", missing: true},
		"/srv/backups":       {point: "/srv"},
		"/old":               {point: "/"},
	} {
		if got := chooseMount(dir, mounts, fstab); got != want {
			t.Errorf("%s: got %+v, want %+v", dir, got, want)
		}
	}
}

// TestTimerNeedsItsMountAndEnds asks systemd how it reads the service, and runs the service's check of the mount.
func TestTimerNeedsItsMountAndEnds(t *testing.T) {
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Skip("skipped because systemd is not installed")
	}
	self, _ := os.Executable()
	unmounted := t.TempDir()
	for _, root := range []bool{true, false} {
		for point, mounted := range map[string]bool{"/proc": true, unmounted: false} {
			f := Timer{SaveOptions: SaveOptions{KeepDays: 7}, Every: 24 * time.Hour, Dir: point + `/50% "$x"`, Mount: Mount{point: point}, StateHome: `/s/5% "$y"`}
			units, err := f.Units(self, []string{"--batch", "--cluster", "/etc/prod.yaml"}, "prod", t.TempDir(), root)
			if err != nil {
				t.Fatal(err)
			}
			_, check, _ := strings.Cut(units[0].Text, "ExecStartPre=")
			check, _, _ = strings.Cut(check, "\n")
			if err := exec.CommandContext(t.Context(), "sh", "-c", check).Run(); (err == nil) != mounted {
				t.Errorf("root %t, %s: %q gives %v", root, point, check, err)
			}
			if !root || !mounted {
				continue
			}
			if err := WriteUnits(units); err != nil {
				t.Fatal(err)
			}
			verify := exec.CommandContext(t.Context(), "systemd-analyze", "verify", "--man=no", units[0].Path)
			verify.Env = append(os.Environ(), "SYSTEMD_LOG_LEVEL=debug") // It then prints the unit as parsed.
			out, err := verify.CombinedOutput()
			for _, want := range []string{"RequiresMountsFor: " + f.Dir + " ", "TimeoutStartSec: 2h", "XDG_STATE_HOME=" + f.StateHome + "\n"} {
				if err != nil || !strings.Contains(string(out), want) {
					t.Errorf("systemd does not report %q: %v\n%s", want, err, units[0].Text)
				}
			}
		}
	}
}

func TestTimerOfAnEarlierVersionIsUpdated(t *testing.T) {
	self, _ := os.Executable()
	f := Timer{SaveOptions: SaveOptions{KeepDays: 7}, Every: time.Hour, Dir: "/backup"}
	units, err := f.Units(self, []string{"--batch", "--cluster", "/etc/prod.yaml"}, "prod", t.TempDir(), false)
	if err != nil {
		t.Fatal(err)
	}
	earlier := "[Unit]\nDescription=Snapshot of etcd, cluster prod\n\n[Service]\nType=oneshot\nUMask=0077\n" +
		"ExecStart=" + self + " --batch --cluster /etc/prod.yaml snapshot save --keep 7 /backup\n"
	if err := os.WriteFile(units[0].Path, []byte(earlier), 0o600); err != nil {
		t.Fatal(err)
	}
	left, err := FindPending(units)
	if err == nil {
		err = WriteUnits(left)
	}
	if got, _ := os.ReadFile(units[0].Path); err != nil || !strings.Contains(string(got), "TimeoutStartSec=1h\n") {
		t.Errorf("%v\n%s", err, got)
	}
}

func TestFollowAddsAServiceAndChangesNoOtherUnit(t *testing.T) {
	timer := Timer{SaveOptions: SaveOptions{KeepDays: 7, Full: true}, Every: time.Hour, Dir: "/mnt/b", Mount: Mount{point: "/mnt"}}
	plain, _ := timer.Units("/bin/true", []string{"--batch"}, "prod", t.TempDir(), true)
	timer.Follow = true
	units, err := timer.Units("/bin/true", []string{"--batch"}, "prod", filepath.Dir(plain[0].Path), true)
	if err != nil || !slices.Equal(slices.Delete(slices.Clone(units), 1, 2), plain) {
		t.Fatal(units, err)
	}
	for _, want := range []string{
		"ExecStart=/bin/true --batch snapshot save --keep 7 --full --follow /mnt/b\n", "ExecStartPre=/bin/mountpoint /mnt/\n", "Restart=always\n", "WantedBy=multi-user.target\n",
	} {
		if !strings.Contains(units[1].Text, want) {
			t.Errorf("no %q in\n%s", want, units[1].Text)
		}
	}
}

func TestTimerServicesGainTheStateDirectory(t *testing.T) {
	timer, dir := Timer{Every: time.Hour, Dir: "/b", Follow: true}, t.TempDir()
	units, _ := timer.Units("/bin/true", nil, "prod", dir, false)
	if err := WriteUnits(units[:2]); err != nil {
		t.Fatal(err)
	}
	timer.StateHome = "/my state"
	units, _ = timer.Units("/bin/true", nil, "prod", dir, false)
	if left, err := FindPending(units); err != nil || len(left) != len(units) {
		t.Error(left, err)
	}
}

// TestFollowerIsOnlyOrderedAfterItsMount asks systemd for the mount's name, and for how it reads the service.
func TestFollowerIsOnlyOrderedAfterItsMount(t *testing.T) {
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Skip("skipped because systemd is not installed")
	}
	for _, point := range []string{"/mnt/nas", `/.my share/etcd-1_a:b.c/50% "я"`} {
		timer := Timer{Every: time.Hour, Dir: point + "/b", Mount: Mount{point: point}, Follow: true}
		units, err := timer.Units("/bin/true", nil, "prod", t.TempDir(), true)
		if err == nil {
			err = WriteUnits(units)
		}
		if err != nil {
			t.Fatal(err)
		}
		mount, err := exec.CommandContext(t.Context(), "systemd-escape", "--path", "--suffix=mount", point).Output() //nolint:gosec // The paths are above.
		if err != nil {
			t.Fatal(err)
		}
		verify := exec.CommandContext(t.Context(), "systemd-analyze", "verify", "--man=no", units[1].Path) //nolint:gosec // It is under test.
		verify.Env = append(os.Environ(), "SYSTEMD_LOG_LEVEL=debug")
		out, err := verify.CombinedOutput()
		name, parsed := strings.TrimSpace(string(mount)), string(out)
		if err != nil || !strings.Contains(parsed, "After: "+name) || strings.Contains(parsed, "Requires: "+name) || strings.Contains(parsed, "RequiresMountsFor: "+point) {
			t.Errorf("the service is not just ordered after %s: %v\n%s", name, err, units[1].Text)
		}
	}
}

func TestFollowerThatRequiresItsMountIsUpdated(t *testing.T) {
	timer := Timer{Every: time.Hour, Dir: "/mnt/b", Mount: Mount{point: "/mnt"}, Follow: true, StateHome: "/s"}
	for _, state := range []string{"", "Environment=XDG_STATE_HOME=/s\n"} {
		units, _ := timer.Units("/bin/true", nil, "prod", t.TempDir(), false)
		earlier := "[Unit]\nDescription=WAL archive of etcd, cluster prod\nRequiresMountsFor=/mnt/b\n\n[Service]\nUMask=0077\nRestart=always\nRestartSec=20\n" +
			state + "ExecStartPre=/bin/mountpoint /mnt/\nExecStart=/bin/true snapshot save --keep 0 --follow /mnt/b\n\n[Install]\nWantedBy=default.target\n"
		if err := os.WriteFile(units[1].Path, []byte(earlier), 0o600); err != nil {
			t.Fatal(err)
		}
		left, err := FindPending(units)
		if err == nil {
			err = WriteUnits(left)
		}
		if got, _ := os.ReadFile(units[1].Path); err != nil || strings.Contains(string(got), "RequiresMountsFor") {
			t.Errorf("%v\n%s", err, got)
		}
	}
}

package kopia

import (
	"slices"
	"testing"
)

func TestPartsAreOfTheSameRun(t *testing.T) {
	want := []string{
		"m1_kubereresources_2024-06-11_111549.tar.gz", "m2_kuberestores_2024-06-11_111601.tar.gz", "m3_kuberesources_2024-06-11_111530.tar.gz",
		"starvault_snapshot_nova-v6.0.1_2024-06-11_1115491.db",
	}
	var files []Snapshot
	for _, name := range slices.Concat([]string{
		"m1_kubereresources_2024-06-11_112049.tar.gz", "m4_kuberesources_2024-06-11_101549.tar.gz", "notes.txt",
		"starvault_snapshot_nova-v6.0.1_2024-06-11_111049.db",
	}, want, want) {
		files = append(files, Snapshot{Name: name})
	}
	parts := selectParts("etcd_snapshot_nova-v6.0.1_k8s-v1.27.11_2024-06-11_111549.db.tar.gz", files)
	var got []string
	for _, part := range append(parts.Archives, parts.StarVault) {
		got = append(got, part.Name)
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

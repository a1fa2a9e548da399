package undelete

import "testing"

func TestStepsNameTheSavedFile(t *testing.T) {
	const account = `printf %s '{"note":"kubectl create -f FILE"}' | kubectl apply --server-side -f -`
	for command, want := range map[string]string{
		"kubectl create -f FILE -l a=FILE":    "kubectl create -f '/my dir/a.yaml' -l a=FILE",
		"kubectl apply --server-side -f FILE": "kubectl apply --server-side -f '/my dir/a.yaml'",
		account:                               account,
	} {
		if got := (Plan{Steps: []Note{{Command: command}}}).ListSteps("/my dir/a.yaml")[0].Command; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

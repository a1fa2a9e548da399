package text

import (
	"testing"
)

func FuzzSummarizeJSON(f *testing.F) {
	for line, want := range map[string]string{
		`{"header":{"cluster_id":15908872692,"revision":7},"member":{"ID":18446744073709551615,"peerURLs":["https://a"]}}`: "revision=7 ID=ffffffffffffffff peerURLs=https://a",
		`[{"endpoint":"a","health":false,"err`:       "endpoint=a health=false …",
		`{"members":[{"ID":1,"name":"a"},{"ID":2}]}`: "members=2",
		`warn: slow {"took": "3s"} again`:            "warn: slow took=3s again",
		`{"a":[1,2,3,4,5,6,7],"error":"down"}`:       "a=1 a=2 a=3 a=4 a=5 a=6 error=down …",
		`{"level":"warn","msg":"slow"}`:              `{"level":"warn","msg":"slow"}`,
		`awk {"no" json}`:                            `awk {"no" json}`,
	} {
		if got, changed := SummarizeJSON(line); got != want || changed != (want != line) {
			f.Errorf("%s gives %q, want %q", line, got, want)
		}
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		for end := range min(len(line), 200) {
			if got, changed := SummarizeJSON(line[:end]); !changed && got != line[:end] {
				t.Errorf("%q has become %q", line[:end], got)
			}
		}
	})
}

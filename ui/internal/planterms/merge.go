package planterms

import (
	"slices"
)

// AppendNew returns list with those of values that it lacks.
func AppendNew(list []string, values ...string) []string {
	for _, value := range values {
		if !slices.Contains(list, value) {
			list = append(list, value)
		}
	}
	return list
}

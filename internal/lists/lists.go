// Package lists has the few operations on slices that package slices lacks.
package lists

import "slices"

// Find returns the first element that matches.
func Find[T any](list []T, match func(T) bool) (found T, ok bool) {
	if i := slices.IndexFunc(list, match); i >= 0 {
		return list[i], true
	}
	return found, false
}

// All reports whether every element matches, which is so for an empty list.
func All[T any](list []T, match func(T) bool) bool {
	return !slices.ContainsFunc(list, func(element T) bool { return !match(element) })
}

// AppendNew appends the values that the list does not have yet.
func AppendNew[T comparable](list []T, values ...T) []T {
	for _, value := range values {
		if !slices.Contains(list, value) {
			list = append(list, value)
		}
	}
	return list
}

// Without returns a copy of the list without the unwanted elements.
func Without[T comparable](list, unwanted []T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(element T) bool { return slices.Contains(unwanted, element) })
}

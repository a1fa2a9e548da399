package kubeobject

import (
	"cmp"
	"strings"
)

// findResource returns the API's name of the resource whose keys begin with prefix.
func findResource(prefix string) string {
	switch prefix {
	case "controllers":
		return "replicationcontrollers"
	case "ingress":
		return "ingresses"
	case "minions":
		return "nodes"
	case "services/specs":
		return "services"
	}
	return prefix[strings.IndexByte(prefix, '/')+1:]
}

// KindOfResource returns Object.Kind for a resource as the API names it. The core group is empty.
func KindOfResource(group, resource string) string {
	for prefix, k := range kinds {
		if (k.group == cmp.Or(group, "core") || group == "" && k.name == "Event") && findResource(prefix) == resource {
			return k.name
		}
	}
	return strings.TrimSuffix(resource+"."+group, ".")
}

// FindBuiltIn returns the kind, API group and resource of a built-in kind as it is typed for kubectl.
func FindBuiltIn(typed string) (kind, group, resource string, ok bool) {
	for prefix, k := range kinds {
		if (Object{Kind: k.name}).Is(typed) {
			return k.name, strings.TrimPrefix(k.group, "core"), findResource(prefix), true
		}
	}
	return "", "", "", false
}

// ResourceOfKind returns RESOURCE.GROUP for Object.Kind, or "" for a built-in kind that is not in kinds.
func ResourceOfKind(kindName string) string {
	for prefix, k := range kinds {
		switch {
		case k.name != kindName:
		case k.group == "core", k.name == "Event": // both API groups of events are stored as the core one
			return findResource(prefix)
		default:
			return findResource(prefix) + "." + k.group
		}
	}
	if strings.Contains(kindName, ".") {
		return kindName
	}
	return ""
}

//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"
)

// machineList is some machines, in the order of their names.
type machineList []*node

func (list machineList) named(name string) (*node, error) {
	for _, n := range list {
		if n.name == name {
			return n, nil
		}
	}
	return nil, fmt.Errorf("there is no node %q", name)
}

// lastWords are the ends of etcd's logs, for an error.
func (list machineList) lastWords() string {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	var b strings.Builder
	for _, n := range list {
		out, err := n.run(ctx, n.runs.last)
		if err != nil {
			out = err.Error()
		}
		fmt.Fprintf(&b, "\n-- %s\n%s", n.name, out)
	}
	return b.String()
}

func (list machineList) hostsFile() string {
	text := "127.0.0.1 localhost\n"
	for _, n := range list {
		text += n.address + " " + n.name + "\n"
	}
	return text
}

func (list machineList) clientURLs() string {
	var urls []string
	for _, n := range list {
		urls = append(urls, n.clientURL())
	}
	return strings.Join(urls, ",")
}

// tokens lets the administrator and the kubelets in.
func (list machineList) tokens() string {
	tokens := adminToken + ",admin,admin,system:masters\n"
	for _, m := range list {
		tokens += fmt.Sprintf("%[1]s,system:node:%[1]s,%[1]s,system:nodes\n", m.name)
	}
	return tokens
}

func (list machineList) names() []string {
	names := make([]string, len(list))
	for i, n := range list {
		names[i] = n.name
	}
	return names
}

// on runs a function for some machines at once and joins their errors.
func on(nodes []*node, f func(*node) error) error {
	errs := make([]error, len(nodes))
	var wg sync.WaitGroup
	for i, n := range nodes {
		wg.Go(func() { errs[i] = f(n) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

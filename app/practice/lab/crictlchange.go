package lab

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/novatui/novatui/internal/ctxio"
)

// stop ends a container, and waits until it has ended. The kubelet starts it again as long
// as its manifest is there.
func (c *crictl) stop(ctx context.Context, id string) error {
	var one *container
	var err error
	c.node.runtime.look(func() {
		if _, one, err = c.container(id); err == nil {
			c.node.runtime.stop(one, time.Duration(c.grace)*time.Second)
		}
	})
	if err != nil {
		return err
	}
	if err := c.gone(ctx, one); err != nil {
		return err
	}
	_, err = fmt.Fprintln(c.out, id)
	return err
}

// gone waits until a container has ended.
func (c *crictl) gone(ctx context.Context, one *container) error {
	for {
		runs := false
		changed := c.node.runtime.look(func() { runs = one.Runs() })
		if !runs {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// remove makes the runtime forget a container that has ended; with -f it ends it first.
func (c *crictl) remove(ctx context.Context, id string) error {
	if c.force {
		if err := c.stop(ctx, id); err != nil {
			return err
		}
	}
	var err error
	c.node.runtime.do(func() {
		s, one, wrong := c.container(id)
		switch {
		case wrong != nil:
			err = wrong
		case one.Runs():
			err = fmt.Errorf("container %q is running, please stop it first", id)
		default:
			s.drop(one)
		}
	})
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(c.out, id)
	return err
}

// removePod makes the runtime forget a pod with its containers; with -f it ends them first.
func (c *crictl) removePod(ctx context.Context, id string) error {
	var s *sandbox
	var running []*container
	c.node.runtime.look(func() {
		var one *container
		if s, one = c.node.runtime.find(id); one != nil {
			s = nil
		}
		if s == nil {
			return
		}
		for _, one := range s.Containers {
			if one.Runs() {
				running = append(running, one)
			}
		}
		if c.force {
			s.Ready = false // nothing is started in it any more
			for _, one := range running {
				c.node.runtime.stop(one, 0)
			}
		}
	})
	switch {
	case s == nil:
		return fmt.Errorf("rpc error: code = NotFound desc = an error occurred when try to find sandbox %q: not found", id)
	case len(running) > 0 && !c.force:
		return fmt.Errorf("sandbox %q is running, please stop it first", id)
	}
	for _, one := range running {
		if err := c.gone(ctx, one); err != nil {
			return err
		}
	}
	c.node.runtime.do(func() { c.node.runtime.forget(s) })
	_, err := fmt.Fprintf(c.out, "Removed sandbox %s\n", id)
	return err
}

// logs prints what a container has written, without what the kubelet's format adds.
func (c *crictl) logs(ctx context.Context, id string) error {
	var path string
	var err error
	c.node.runtime.look(func() {
		var one *container
		if _, one, err = c.container(id); err == nil {
			path = one.Log
		}
	})
	if err != nil {
		return err
	}
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("failed to open log file %q: %w", path, err)
	}
	defer f.Close()
	for first := true; ; first = false {
		b, err := io.ReadAll(f)
		if err != nil {
			return err
		}
		lines := strings.SplitAfter(string(b), "\n")
		lines = lines[:len(lines)-1] // what is behind the last line end
		if first && c.tail >= 0 && len(lines) > c.tail {
			lines = lines[len(lines)-c.tail:]
		}
		for _, line := range lines {
			if parts := strings.SplitN(line, " ", 4); len(parts) == 4 {
				if _, err := io.WriteString(c.out, parts[3]); err != nil {
					return err
				}
			}
		}
		if !c.force { // -f: follow
			return nil
		}
		if err := ctxio.Sleep(ctx, syncEvery); err != nil {
			return err
		}
	}
}

package onnodes

import (
	"strconv"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// QueryReplicaAge asks how long ago any run last wrote to its journal on the node. IsIdleFor reads the answer.
func (p Place) QueryReplicaAge() remote.Command {
	dir := p.Path(script.Dir)
	c := script.Command("replica-age.sh", remote.Read, mirrorTimeout, msg.M("command.mirror", "path", dir), dir)
	c.Quiet, c.MaxOutput = true, 4<<10
	return c
}

// IsIdleFor reports whether the answer of QueryReplicaAge shows that no run has written within the period.
func IsIdleFor(out []byte, period time.Duration) bool {
	age, answered := script.Answer(out)["age"]
	if age == "" {
		return answered
	}
	seconds, err := strconv.ParseInt(age, 10, 32)
	// The node subtracts whole seconds, so the true age can be almost one less.
	return err == nil && time.Duration(seconds-1)*time.Second > period.Abs()
}

package agent

import (
	"context"
	"fmt"
	"io"

	"github.com/novatui/novatui/etcdops/agent/protocol"
	"github.com/novatui/novatui/etcdops/data/encryption"
)

// serveEncryption serves the requests about encryption at rest.
func serveEncryption(ctx context.Context, request protocol.Request, in io.Reader, out io.Writer) error {
	switch r := request.(type) {
	case *protocol.Sample:
		samples, err := encryption.ReadSamples(ctx, r.Root, r.File)
		if err != nil {
			return fmt.Errorf("sampling %s: %w", r.File, err)
		}
		return r.WriteResponse(out, samples)
	case *protocol.CheckKeys:
		samples, err := r.ReadInput(in)
		if err != nil {
			return err
		}
		return r.WriteResponse(out, encryption.CheckFile(r.File, samples))
	case *protocol.FindKeys:
		samples, err := r.ReadInput(in)
		if err != nil {
			return err
		}
		return r.WriteResponse(out, encryption.FindBackups(ctx, r.Places, samples))
	case *protocol.Decrypt:
		values, err := r.ReadInput(in)
		if err != nil {
			return err
		}
		return r.WriteResponse(out, encryption.Decrypt(ctx, r.Places, values))
	}
	return fmt.Errorf("the agent does not serve %T", request)
}

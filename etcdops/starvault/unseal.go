package starvault

import (
	"context"
	"encoding/hex"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/internal/text/substring"
	"github.com/novatui/novatui/remote"
)

// joinTime is how long to wait for a server that has just joined to get the leader's data.
const joinTime = 45 * time.Second

// Attempt is the result of unsealing a cluster.
type Attempt struct {
	// Accepted says that some server took the shares, whether or not they were enough.
	Accepted bool
	// Errors has one for each sealed server that was skipped or failed.
	Errors []error
}

// CountSharesNeeded returns how many more shares unseal every sealed server, and how many they need in all. Both are
// 0 if shares can unseal none; the attempt then says why.
func (c Cluster) CountSharesNeeded(ctx context.Context) (needed, threshold int, attempt Attempt) {
	sealed := c.listSealed()
	errs := remote.Each(sealed, func(_ int, server Server) error { return server.Client.checkUnsealable(ctx) })
	for i, err := range errs {
		if err != nil {
			attempt.Errors = append(attempt.Errors, err)
		} else {
			needed, threshold = max(needed, 1, sealed[i].Threshold-sealed[i].Progress), max(threshold, sealed[i].Threshold)
		}
	}
	return needed, threshold, attempt
}

// Unseal sends the shares to all sealed servers at once. Refresh shows the result.
func (c Cluster) Unseal(ctx context.Context, shares []Secret) (attempt Attempt) {
	sealed := c.listSealed()
	seals := make([]Seal, len(sealed))
	for i, err := range remote.Each(sealed, func(i int, server Server) (err error) {
		if err = server.Client.checkUnsealable(ctx); err == nil {
			seals[i], err = server.Client.Unseal(ctx, shares)
		}
		return err
	}) {
		attempt.Accepted = attempt.Accepted || err == nil
		if err == nil && seals[i].isJoining() {
			err = msg.Error{Msg: msg.M("starvault.unseal.joining", "node", sealed[i].Node)}
		}
		if err != nil {
			attempt.Errors = append(attempt.Errors, err)
		}
	}
	return attempt
}

func (c Cluster) listSealed() []Server {
	return slices.DeleteFunc(slices.Clone(c.Servers), func(s Server) bool { return s.State != Sealed })
}

// checkUnsealable returns an error unless shares may be sent to the server, and can unseal it.
func (c *Client) checkUnsealable(ctx context.Context) error {
	if err := c.CheckTrusted(); err != nil {
		return err
	}
	seal, err := c.ReadSeal(ctx)
	if err == nil && seal.Type != "shamir" {
		return msg.Error{Msg: msg.M("starvault.unseal.automatic", "node", c.Node(), "type", cleanText(seal.Type))}
	}
	return err
}

// Unseal sends shares until the server is unsealed, and returns its seal status. With too few shares it stays sealed
// and keeps them, so that other holders can add theirs.
func (c *Client) Unseal(ctx context.Context, shares []Secret) (Seal, error) {
	before, err := c.ReadSeal(ctx)
	if err != nil || !before.Sealed {
		return before, err
	}
	seal, err := c.sendShares(ctx, shares)
	// A wrong share of an earlier attempt spoils good ones. The server has dropped them all now.
	if isRejection(err) && before.Progress > 0 {
		if len(shares) < before.Threshold {
			return seal, msg.Error{Msg: msg.M("starvault.unseal.rejected-together", "node", c.Node(), "threshold", before.Threshold)}
		}
		seal, err = c.sendShares(ctx, shares)
	}
	if isRejection(err) {
		return seal, msg.Error{Msg: msg.M("starvault.unseal.rejected", "node", c.Node())}
	}
	return seal, err
}

func (c *Client) sendShares(ctx context.Context, shares []Secret) (Seal, error) {
	var seal Seal
	for _, share := range shares {
		request := struct {
			Key string `json:"key"`
		}{string(share)}
		if err := c.Put(ctx, "sys/unseal", request, &seal); err != nil {
			return seal, redactShares(err, shares)
		}
		if seal.isJoining() {
			return c.awaitUnsealed(ctx, seal), nil
		}
		if !seal.Sealed {
			break
		}
	}
	return seal, nil
}

// isJoining reports whether the response to a share says that the server has combined its shares and is still sealed.
// It unseals once the leader has sent it the keyring, and would keep any further share for the next time.
func (s Seal) isJoining() bool { return s.Sealed && s.Progress == 0 }

// awaitUnsealed returns the status of the unsealed server, or after joinTime the given one.
func (c *Client) awaitUnsealed(ctx context.Context, joining Seal) Seal {
	ctx, cancel := context.WithTimeout(ctx, joinTime)
	defer cancel()
	for {
		if ctxio.Sleep(ctx, pollInterval) != nil {
			return joining
		}
		if seal, err := c.ReadSeal(ctx); err == nil && !seal.Sealed {
			return seal
		}
	}
}

// isRejection reports whether the server combined the shares and got a wrong key, or could not combine them.
func isRejection(err error) bool {
	var status *StatusError
	if !errors.As(err, &status) || status.Status != http.StatusBadRequest && status.Status != http.StatusInternalServerError {
		return false
	}
	return substring.ContainsAny(status.Text, "invalid key", "message authentication failed", "failed to compute combined key")
}

// redactShares removes shares that a server has echoed.
func redactShares(err error, shares []Secret) error {
	hide := func(text string) string {
		for _, share := range shares {
			data, _ := share.Decode()
			text = redact(redact(text, share), Secret(hex.EncodeToString(data)))
		}
		return text
	}
	if status, ok := errors.AsType[*StatusError](err); ok {
		status.Text = hide(status.Text)
	}
	return cleanError{text: hide(err.Error()), cause: err}
}

package starvault

import (
	"context"
	"net/http"
	"time"
)

// renewalSeconds is the lifetime that a scheduled renewal asks for, Vault's default maximum. A server that grants less shows
// the token's limit weeks ahead; without an increment, a short TTL would hide that until the last day.
const renewalSeconds = 768 * 3600

// TokenLifetime is how long a token stays valid. It is zero for one that never expires.
type TokenLifetime struct {
	// Unknown means that the token could be neither looked up nor renewed.
	Unknown bool `json:"unknown,omitempty"`
	// Expires is when the token ends without another renewal.
	Expires time.Time `json:"expires,omitzero"`
	// Limit is the time beyond which renewals do not extend it, if one is known.
	Limit time.Time `json:"limit,omitzero"`
	// RenewedSeconds is the lifetime that each renewal gives until then, or 0 if there was none.
	RenewedSeconds int64 `json:"renewed_seconds,omitempty"`
	// LimitedUses means that it also ends after a number of requests.
	LimitedUses bool `json:"limited_uses,omitempty"`
}

// tokenInfo is the data of auth/token/lookup-self. Durations are in seconds.
type tokenInfo struct {
	TTL            uint32    `json:"ttl"`
	Period         uint32    `json:"period"`
	CreationTTL    uint32    `json:"creation_ttl"`
	ExplicitMaxTTL uint32    `json:"explicit_max_ttl"`
	CreationTime   uint32    `json:"creation_time"`
	ExpireTime     time.Time `json:"expire_time"`
	NumUses        int       `json:"num_uses"`
	Renewable      bool      `json:"renewable"`
}

// RenewToken renews the client's token. Unless a schedule depends on it, it may be a person's, and gets only its own TTL.
// A policy may permit only the lookup or only the renewal, so a failure of either is a part of the result.
func (c *Client) RenewToken(ctx context.Context, scheduled bool) TokenLifetime {
	var lookup struct{ Data tokenInfo }
	err := c.Get(ctx, "auth/token/lookup-self", &lookup)
	info := lookup.Data
	unrenewed := TokenLifetime{Unknown: err != nil, Expires: info.ExpireTime, Limit: info.ExpireTime, LimitedUses: info.NumUses != 0}
	blind := StatusOf(err) == http.StatusForbidden
	if !blind && (err != nil || !info.Renewable || info.ExpireTime.IsZero() || unrenewed.LimitedUses) {
		return unrenewed
	}
	asked := min(info.CreationTTL, renewalSeconds) // Without a lookup it is 0, which leaves the choice to the server.
	if scheduled && !blind {
		asked = renewalSeconds
	}
	// A renewal counts from now and obeys the server's current maximum, so it could shorten a longer life for good.
	if info.TTL > asked {
		return TokenLifetime{Expires: info.ExpireTime}
	}
	var renewal struct {
		Warnings []string // The server warns when it caps a TTL.
		Auth     struct {
			Seconds uint32 `json:"lease_duration"`
		}
	}
	err = c.Post(ctx, "auth/token/renew-self", map[string]uint32{"increment": asked}, &renewal)
	granted := renewal.Auth.Seconds
	if err != nil || granted == 0 {
		return unrenewed
	}
	life := TokenLifetime{Expires: time.Now().UTC().Truncate(time.Second).Add(time.Duration(granted) * time.Second)}
	// The lookup does not show a period that comes from a role, but the token was created with that TTL.
	if granted != asked && granted != info.Period && granted != info.CreationTTL && (!blind || len(renewal.Warnings) > 0) {
		life.Limit = life.Expires
		return life
	}
	life.RenewedSeconds = int64(granted)
	if info.ExplicitMaxTTL > 0 {
		life.Limit = time.Unix(int64(info.CreationTime)+int64(info.ExplicitMaxTTL), 0).UTC()
	}
	return life
}

package vaultsnapshot

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"slices"
	"strings"
)

// keySize is that of the AES key which the shares combine to. A share has one more byte, its x coordinate, unless
// it is the only one and thus the key itself.
const keySize = 32

// maxAttempts bounds how many combinations are tried when the shares are not all of one set.
const maxAttempts = 20_000

// Outcome is whether shares open a snapshot.
type Outcome string

// The outcomes of TryShares. None says that the file is corrupt: another cipher fails as wrong shares do.
const (
	Opened    Outcome = "opened"
	TooFew    Outcome = "too-few"
	NotOpened Outcome = "not-opened"
)

// Trial is the result of TryShares. It holds no share.
type Trial struct {
	Outcome Outcome `json:"outcome"`
	// Distinct counts the shares as a server does: the same one only once.
	Distinct int `json:"distinct"`
	// Unfit has the positions, from 1, of the distinct shares that are of another set than those that opened it.
	Unfit []int `json:"unfit,omitempty"`
}

type share struct {
	position int
	value    []byte
}

// TryShares checks whether unseal shares open the sealed checksums. A server's restore makes the
// same check with its current key.
func (s Snapshot) TryShares(values [][]byte) Trial {
	shares := numberShares(values)
	trial := Trial{Outcome: NotOpened, Distinct: len(shares)}
	threshold := len(shares)
	if s.Seal.UsesShares() {
		threshold = s.Seal.Threshold
	}
	if len(shares) < threshold {
		trial.Outcome = TooFew
		return trial
	}
	attempts := maxAttempts
	fitting := s.findFitting(nil, shares, threshold, &attempts)
	if fitting == nil {
		return trial
	}
	trial.Outcome = Opened
	for _, other := range shares {
		chosen := slices.ContainsFunc(fitting, func(f share) bool { return f.position == other.position })
		if !chosen && !s.opensWith(append(slices.Clone(fitting[1:]), other)) {
			trial.Unfit = append(trial.Unfit, other.position)
		}
	}
	return trial
}

// numberShares returns the distinct shares.
func numberShares(values [][]byte) []share {
	var shares []share
	for _, value := range values {
		if !slices.ContainsFunc(shares, func(s share) bool { return bytes.Equal(s.value, value) }) {
			shares = append(shares, share{len(shares) + 1, value})
		}
	}
	return shares
}

// findFitting extends chosen from rest to size shares that open the snapshot, or returns nil. A file may well have
// the shares from both before and after a rekey.
func (s Snapshot) findFitting(chosen, rest []share, size int, attempts *int) []share {
	if len(chosen) == size {
		if *attempts--; s.opensWith(chosen) {
			return chosen
		}
		return nil
	}
	for i := 0; i <= len(rest)-(size-len(chosen)) && *attempts > 0; i++ {
		if found := s.findFitting(append(slices.Clip(chosen), rest[i]), rest[i+1:], size, attempts); found != nil {
			return found
		}
	}
	return nil
}

func (s Snapshot) opensWith(shares []share) bool {
	key := combineShares(shares)
	defer clear(key)
	block, err := aes.NewCipher(key)
	if err != nil {
		return false
	}
	gcm, err := cipher.NewGCMWithRandomNonce(block) // The nonce precedes the ciphertext.
	if err != nil {
		return false
	}
	sums, err := gcm.Open(nil, nil, findField(s.sealedSums, ciphertextField), nil)
	// The server writes the two lists separately, each in random order.
	return err == nil && slices.Equal(sortLines(sums), sortLines(s.sums))
}

func sortLines(text []byte) []string { return slices.Sorted(strings.Lines(string(text))) }

// combineShares returns the key of Shamir's scheme: the value at x = 0 of the polynomials through the shares.
// It returns nil for shares that cannot be of one set.
func combineShares(shares []share) []byte {
	if len(shares) == 1 && len(shares[0].value) == keySize {
		return bytes.Clone(shares[0].value)
	}
	if len(shares) < 2 || slices.ContainsFunc(shares, func(s share) bool { return len(s.value) != keySize+1 }) {
		return nil
	}
	key := make([]byte, keySize)
	for i, s := range shares {
		numerator, denominator := byte(1), byte(1)
		for j, other := range shares {
			if i != j {
				numerator = multiply(numerator, other.value[keySize])
				denominator = multiply(denominator, other.value[keySize]^s.value[keySize])
			}
		}
		if denominator == 0 {
			return nil
		}
		weight := multiply(numerator, invert(denominator))
		for k := range key {
			key[k] ^= multiply(weight, s.value[k])
		}
	}
	return key
}

// multiply multiplies in GF(2^8) with the polynomial of AES, without branching on the operands.
func multiply(a, b byte) byte {
	var product byte
	for bit := 7; bit >= 0; bit-- {
		product = (product << 1) ^ (-(product >> 7) & 0x1b) ^ (-(b >> bit & 1) & a)
	}
	return product
}

// invert returns a^254, which is the inverse of a in GF(2^8).
func invert(a byte) byte {
	inverse := byte(1)
	for range 7 {
		a = multiply(a, a)
		inverse = multiply(inverse, a)
	}
	return inverse
}

package vaultsnapshot

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"math"

	"google.golang.org/protobuf/encoding/protowire"
)

// sealKey is one of the few entries that are stored unencrypted: a sealed server has to read it.
const sealKey = "core/seal-config"

// clusterKey has the cluster's name and ID. It is encrypted and written once, so its bytes identify the cluster.
const clusterKey = "core/cluster/local/info"

// The protobuf fields of a storage entry, and of the sealed checksums.
const (
	keyField        protowire.Number = 1
	valueField      protowire.Number = 2
	ciphertextField protowire.Number = 1
)

// scanState reads the length-prefixed storage entries for the few that are of use. It stops where they have another
// form: data that matches its checksum is not corrupt for that.
func (s *Snapshot) scanState(state *bufio.Reader) {
	for {
		size, err := binary.ReadUvarint(state)
		if err != nil || size > math.MaxInt32 {
			return
		}
		// Those entries are far smaller than the buffer. Discard reports what Peek has met.
		entry, _ := state.Peek(min(int(size), state.Size()))
		switch string(findField(entry, keyField)) {
		case sealKey:
			s.Seal = parseSeal(findField(entry, valueField))
		case clusterKey:
			s.cluster = string(findField(entry, valueField))
		}
		if _, err := state.Discard(int(size)); err != nil {
			return
		}
	}
}

// IsSameCluster reports whether two snapshots are known to be of one cluster. A rekey does not change that.
func (s Snapshot) IsSameCluster(other Snapshot) bool {
	return s.cluster != "" && s.cluster == other.cluster
}

func parseSeal(value []byte) Seal {
	var config struct {
		Type      string `json:"type"`
		Shares    uint8  `json:"secret_shares"`
		Threshold uint8  `json:"secret_threshold"`
	}
	if json.Unmarshal(value, &config) != nil {
		return Seal{}
	}
	return Seal{Type: config.Type, Shares: int(config.Shares), Threshold: int(config.Threshold)}
}

// findField returns a bytes field of a protobuf message, or nil.
func findField(message []byte, want protowire.Number) []byte {
	for {
		number, kind, n := protowire.ConsumeTag(message)
		if n < 0 {
			return nil
		}
		message = message[n:]
		if number == want && kind == protowire.BytesType {
			value, _ := protowire.ConsumeBytes(message)
			return value
		}
		if n = protowire.ConsumeFieldValue(number, kind, message); n < 0 {
			return nil
		}
		message = message[n:]
	}
}

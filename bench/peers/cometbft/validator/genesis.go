package validator

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/types"
)

// With a power of 1, a wiped validator of four assumes that it holds a third of the total (4/3 = 1 in integers). It then leaves
// block sync immediately and gets its blocks one by one from consensus.
const power = 10

// Genesis is the part of Potoroo's genesis file that applies to all systems.
type Genesis struct {
	ChainID         string        `json:"chain_id"`
	MaxBlockBytes   int64         `json:"max_block_bytes"`
	IntervalMs      time.Duration `json:"block_interval_ms"`
	EmptyIntervalMs time.Duration `json:"empty_block_interval_ms"`
	Accounts        []struct {
		Address HexBytes
		Amount  uint64 `json:",string"`
	}
	// How many run on this machine. It follows from the command line.
	Validators int `json:"-"`
}

func readGenesis(file string) (*Genesis, error) {
	var g Genesis
	text, err := os.ReadFile(file)
	return &g, errors.Join(err, json.Unmarshal(text, &g))
}

// document leaves out the accounts, because CometBFT would keep copies of them in memory.
func (g *Genesis) document() (*types.GenesisDoc, error) {
	document := types.GenesisDoc{ChainID: g.ChainID, GenesisTime: time.Unix(0, 0).UTC(), InitialHeight: 1,
		ConsensusParams: types.DefaultConsensusParams()}
	document.ConsensusParams.Block.MaxBytes = g.MaxBlockBytes
	for number := 1; number <= g.Validators; number++ {
		key := keyOf("validator", number).PubKey()
		document.Validators = append(document.Validators, types.GenesisValidator{Address: key.Address(), PubKey: key, Power: power})
	}
	return &document, document.ValidateAndComplete()
}

// keyOf derives the same keys in every process, so the processes share no files.
func keyOf(kind string, number int) ed25519.PrivKey {
	return ed25519.GenPrivKeyFromSecret(fmt.Append(nil, kind, number))
}

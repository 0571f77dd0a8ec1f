package chain

import (
	"bytes"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/crypto"
	cmttypes "github.com/cometbft/cometbft/types"
)

// signer holds the keys of the validators "0" and "1". It signs as "0" until the power of "1" changes, and as "1" from then on.
// One large delegation therefore hands the chain to another validator. CometBFT asks for the key again after each block.
type signer struct {
	cmttypes.PrivValidator
	successor cmttypes.MockPV
	isDue     bool
}

func newSigner() *signer {
	return &signer{PrivValidator: cmttypes.NewMockPV(), successor: cmttypes.NewMockPV()}
}

func (s *signer) publicKeys() []crypto.PubKey {
	first, _ := s.GetPubKey()
	return []crypto.PubKey{first, s.successor.PrivKey.PubKey()}
}

// endBlock takes the updates of a block. They apply to the block after the next.
func (s *signer) endBlock(updates []abci.ValidatorUpdate) {
	if s.isDue {
		s.PrivValidator = s.successor
	}
	for _, update := range updates {
		s.isDue = s.isDue || bytes.Equal(update.PubKey.GetEd25519(), s.successor.PrivKey.PubKey().Bytes())
	}
}

// Validates stored Byron blocks with the rules that gouroboros implements, once for each line on standard input, and
// prints the CPU time in microseconds: gouroboros GENESIS BLOCKS
package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"
	"syscall"

	"github.com/blinklabs-io/gouroboros/cbor"
	consensus "github.com/blinklabs-io/gouroboros/consensus/byron"
	"github.com/blinklabs-io/gouroboros/ledger/byron"
	"github.com/blinklabs-io/gouroboros/ledger/common"
)

func must[T any](value T, err error) T {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	return value
}

type outputs map[string]common.Utxo

func keyOf(input common.TransactionInput) string {
	id := input.Id()
	return string(append(id[:], byte(input.Index()>>8), byte(input.Index())))
}

func (o outputs) UtxoById(input common.TransactionInput) (common.Utxo, error) {
	utxo, found := o[keyOf(input)]
	if !found {
		return utxo, errors.New("missing")
	}
	return utxo, nil
}

// A chain and the ledger after it.
type chain struct {
	config  consensus.ByronConfig
	fees    common.ByronTxFeePolicy
	signers consensus.PBFTState
	outputs outputs
	last    common.Blake2b256
	number  uint64
}

func newChain(genesis *byron.ByronGenesis) *chain {
	config := must(consensus.NewByronConfigFromGenesis(genesis))
	fees := config.TxFeePolicy
	c := &chain{
		config:  config,
		fees:    common.ByronTxFeePolicy{Summand: uint64(fees.Summand), Multiplier: uint64(fees.Multiplier)},
		signers: must(consensus.NewPBFTStateFromConfig(nil, config)),
		outputs: outputs{},
	}
	for _, utxo := range must(genesis.GenesisUtxos()) {
		c.outputs[keyOf(utxo.Id)] = utxo
	}
	return c
}

func (c *chain) apply(stored []byte) error {
	block, err := byron.NewByronMainBlockFromCbor(stored)
	if err != nil {
		return err
	}
	header := block.BlockHeader
	if previous := header.PrevHash(); !bytes.Equal(previous[:], c.last[:]) || header.BlockNumber() != c.number+1 {
		return errors.New("the block does not follow the last one")
	}
	issuer, err := consensus.ValidatePBFTHeader(header, c.config)
	if err != nil {
		return err
	}
	if c.signers, err = c.signers.Transition(issuer.GenesisKeyHash); err != nil {
		return err
	}
	for i := range block.Body.TxPayload {
		transaction := &block.Body.TxPayload[i]
		if err := transaction.ValidateAgainstUtxo(c.config.ProtocolMagic, c.outputs, &c.fees); err != nil {
			return err
		}
		for _, input := range transaction.Consumed() {
			delete(c.outputs, keyOf(input))
		}
		for _, utxo := range transaction.Produced() {
			c.outputs[keyOf(utxo.Id)] = utxo
		}
	}
	c.last, c.number = header.Hash(), header.BlockNumber()
	return nil
}

func processorTime() int64 {
	var usage syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return (usage.Utime.Sec+usage.Stime.Sec)*1_000_000 + int64(usage.Utime.Usec+usage.Stime.Usec)
}

func main() {
	genesis := must(byron.NewByronGenesisFromFile(os.Args[1]))
	var blocks [][]byte
	for rest := must(os.ReadFile(os.Args[2])); len(rest) > 0; {
		var block cbor.RawMessage
		size := must(cbor.Decode(rest, &block))
		// Skip the array header and the kind.
		blocks = append(blocks, rest[2:size])
		rest = rest[size:]
	}
	// The first one is the boundary block, which has no signature.
	first := must(byron.NewByronEpochBoundaryBlockFromCbor(blocks[0]))
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		c := newChain(&genesis)
		c.last = first.Hash()
		start := processorTime()
		for _, block := range blocks[1:] {
			must(0, c.apply(block))
		}
		fmt.Println(processorTime() - start)
	}
}

package main

import (
	"bytes"
	"context"
	"encoding/hex"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/types"

	"potoroo/bench/peers/cometbft/validator"
)

// application connects the ledger and the mempool to ABCI. InsertTx and ReapTxs run concurrently with the other methods.
type application struct {
	*validator.Base[*transfer]
	ledger *ledger
	// The block that was validated last.
	blockHash []byte
	transfers []*transfer
	// What InitChain or the next Commit writes.
	changes *changes
	results []*abci.ExecTxResult
}

func (a *application) InitChain(context.Context, *abci.RequestInitChain) (*abci.ResponseInitChain, error) {
	genesis := a.changes
	a.changes = nil
	return &abci.ResponseInitChain{AppHash: a.ledger.stage(genesis)}, a.ledger.commit(genesis)
}

// InsertTx admits gossip. Its signatures are verified with their block, as in Potoroo.
func (a *application) InsertTx(_ context.Context, request *abci.RequestInsertTx) (*abci.ResponseInsertTx, error) {
	if t, err := decode(request.Tx); err == nil {
		// Gossip often arrives after its block, and CometBFT would log each refusal.
		_ = a.Mempool.Admit(t, false)
	}
	return &abci.ResponseInsertTx{}, nil
}

// PrepareProposal takes the oldest transfers, and drops the invalid ones. The mempool needs no other recheck.
func (a *application) PrepareProposal(
	_ context.Context, request *abci.RequestPrepareProposal,
) (*abci.ResponsePrepareProposal, error) {
	candidates, room := a.Candidates(), request.MaxTxBytes
	verifySignatures(candidates)
	var chosen [][]byte
	var invalid []*transfer
	for _, t := range candidates {
		if !t.isVerified || a.ledger.check(t) != nil {
			invalid = append(invalid, t)
		} else if room -= types.ComputeProtoSizeForTxs([]types.Tx{t.bytes}); room >= 0 {
			chosen = append(chosen, t.bytes)
		}
	}
	a.Mempool.Remove(invalid)
	return &abci.ResponsePrepareProposal{Txs: chosen}, nil
}

func (a *application) ProcessProposal(
	_ context.Context, request *abci.RequestProcessProposal,
) (*abci.ResponseProcessProposal, error) {
	if a.validate(request.Hash, request.Txs) != nil {
		return &abci.ResponseProcessProposal{Status: abci.ResponseProcessProposal_REJECT}, nil
	}
	return &abci.ResponseProcessProposal{Status: abci.ResponseProcessProposal_ACCEPT}, nil
}

// validate checks a block once, and keeps its transfers.
func (a *application) validate(blockHash []byte, transactions [][]byte) (err error) {
	if bytes.Equal(blockHash, a.blockHash) {
		return nil
	}
	transfers := make([]*transfer, len(transactions))
	for i, transaction := range transactions {
		if transfers[i], err = a.findOrDecode(transaction); err != nil {
			return err
		}
	}
	verifySignatures(transfers)
	for _, t := range transfers {
		if !t.isVerified {
			return errSignature
		}
		if err := a.ledger.check(t); err != nil {
			return err
		}
	}
	a.blockHash, a.transfers = blockHash, transfers
	return nil
}

func (a *application) FinalizeBlock(
	_ context.Context, request *abci.RequestFinalizeBlock,
) (*abci.ResponseFinalizeBlock, error) {
	a.BeginBlock(request)
	// A node that syncs, or that was late for the vote, has not seen the proposal.
	if err := a.validate(request.Hash, request.Txs); err != nil {
		return nil, err
	}
	a.changes, a.results = newChanges(request.Height, len(a.transfers)), make([]*abci.ExecTxResult, len(a.transfers))
	for i, t := range a.transfers {
		if err := a.ledger.execute(a.changes, t); err != nil {
			a.results[i] = &abci.ExecTxResult{Code: validator.CodeRefused, Log: err.Error()}
		} else {
			a.results[i] = &abci.ExecTxResult{Events: eventsOf(t)}
		}
	}
	return &abci.ResponseFinalizeBlock{TxResults: a.results, AppHash: a.ledger.stage(a.changes)}, nil
}

// eventsOf makes CometBFT index the transfer by sender and recipient, as Potoroo does.
func eventsOf(t *transfer) []abci.Event {
	return []abci.Event{{Type: "transfer", Attributes: []abci.EventAttribute{
		{Key: "sender", Value: hex.EncodeToString(t.from[:]), Index: true},
		{Key: "recipient", Value: hex.EncodeToString(t.to[:]), Index: true},
	}}}
}

func (a *application) Commit(context.Context, *abci.RequestCommit) (*abci.ResponseCommit, error) {
	if err := a.ledger.commit(a.changes); err != nil {
		return nil, err
	}
	a.EndBlock(a.changes.height, a.transfers, a.results)
	return &abci.ResponseCommit{}, nil
}

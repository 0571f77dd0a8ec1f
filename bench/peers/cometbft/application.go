package main

import (
	"bytes"
	"context"
	"encoding/hex"
	"sync"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/types"
)

// Both as in Potoroo.
const (
	maxBlockTransfers = 10_000
	recentBlocks      = 4
)

// application connects the ledger and the mempool to ABCI. InsertTx and ReapTxs run concurrently with the other methods.
type application struct {
	abci.BaseApplication
	ledger  *ledger
	mempool *mempool
	waiters *waiters
	pacer   *pacer
	// Blocks and gossip wait for a transfer, and not for the pacer or a timer.
	isOnDemand bool
	// The transactions of the latest blocks, by height.
	recent sync.Map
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
		_ = a.mempool.admit(t, false)
	}
	return &abci.ResponseInsertTx{}, nil
}

// ReapTxs returns the next batch of gossip.
func (a *application) ReapTxs(ctx context.Context, _ *abci.RequestReapTxs) (*abci.ResponseReapTxs, error) {
	if a.isOnDemand {
		a.mempool.awaitOutbox(ctx)
	}
	return &abci.ResponseReapTxs{Txs: a.mempool.takeOutbox()}, nil
}

// PrepareProposal takes the oldest transfers, and drops the invalid ones. The mempool needs no other recheck.
func (a *application) PrepareProposal(
	_ context.Context, request *abci.RequestPrepareProposal,
) (*abci.ResponsePrepareProposal, error) {
	if a.isOnDemand {
		a.mempool.awaitTransfer()
	}
	candidates, room := a.mempool.oldest(maxBlockTransfers), request.MaxTxBytes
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
	a.mempool.remove(invalid)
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
		if transfers[i], err = a.mempool.findOrDecode(transaction); err != nil {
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
	if !a.isOnDemand {
		a.pacer.scheduleNextHeight(len(request.Txs) > 0 || len(a.mempool.oldest(1)) > 0)
	}
	// A node that syncs, or that was late for the vote, has not seen the proposal.
	if err := a.validate(request.Hash, request.Txs); err != nil {
		return nil, err
	}
	a.changes, a.results = newChanges(request.Height, len(a.transfers)), make([]*abci.ExecTxResult, len(a.transfers))
	for i, t := range a.transfers {
		if err := a.ledger.execute(a.changes, t); err != nil {
			a.results[i] = &abci.ExecTxResult{Code: codeRefused, Log: err.Error()}
		} else {
			a.results[i] = &abci.ExecTxResult{Events: eventsOf(t)}
		}
	}
	a.recent.Store(request.Height, types.ToTxs(request.Txs))
	a.recent.Delete(request.Height - recentBlocks)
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
	a.mempool.remove(a.transfers)
	a.waiters.notify(a.changes.height, a.transfers, a.results)
	return &abci.ResponseCommit{}, nil
}

package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"log"
	"sync"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/types"
	"github.com/cosmos/cosmos-sdk/baseapp"

	"potoroo/bench/peers/cometbft/validator"
)

// transfer is a transaction that only the SDK decodes.
type transfer struct {
	bytes []byte
	id    validator.Hash
}

func newTransfer(bytes []byte) *transfer { return &transfer{bytes, sha256.Sum256(bytes)} }

func (t *transfer) ID() validator.Hash { return t.id }
func (t *transfer) Bytes() []byte      { return t.bytes }

// application connects the SDK's BaseApp and the mempool to ABCI.
type application struct {
	*validator.Base[*transfer]
	// Guards chain. As in a stock node, CheckTx does not run during the calls of consensus.
	lock      sync.Mutex
	chain     *baseapp.BaseApp
	committed recentIDs
	// The block that the next Commit writes.
	transfers []*transfer
	results   []*abci.ExecTxResult
}

// Submit runs the ante handler, which verifies the signature, the sequence number and the fee.
func (a *application) Submit(transactions [][]byte) []error {
	// No block commits a part of a batch before its answer. The load generator would then run out of connections, and drop
	// transfers at the end of a turn, which leaves gaps in their sequence numbers.
	a.lock.Lock()
	defer a.lock.Unlock()
	errs := make([]error, len(transactions))
	for i, bytes := range transactions {
		errs[i] = a.checkAndAdmit(newTransfer(bytes))
	}
	return errs
}

func (a *application) checkAndAdmit(t *transfer) error {
	// The SDK would report a transfer that is sent again as a wrong sequence number.
	if _, isPending := a.Mempool.Find(t.id); isPending {
		return validator.ErrPending
	}
	if a.committed.has(t) {
		return validator.ErrCommitted
	}
	response, err := a.chain.CheckTx(&abci.RequestCheckTx{Tx: t.bytes})
	if err != nil {
		return err
	}
	if response.IsErr() {
		return errors.New(response.Log)
	}
	return a.Mempool.Admit(t, true)
}

// TrackingHash is the SDK's own hash of the transaction.
func (*application) TrackingHash(transaction []byte) []byte { return types.Tx(transaction).Hash() }

// InsertTx admits gossip unchecked. The ante handler runs with its block.
func (a *application) InsertTx(_ context.Context, request *abci.RequestInsertTx) (*abci.ResponseInsertTx, error) {
	// Gossip often arrives after its block, and CometBFT would log each refusal.
	_ = a.Mempool.Admit(newTransfer(request.Tx), false)
	return &abci.ResponseInsertTx{}, nil
}

func (a *application) Info(_ context.Context, request *abci.RequestInfo) (*abci.ResponseInfo, error) {
	a.lock.Lock()
	defer a.lock.Unlock()
	return a.chain.Info(request)
}

func (a *application) InitChain(_ context.Context, request *abci.RequestInitChain) (*abci.ResponseInitChain, error) {
	a.lock.Lock()
	defer a.lock.Unlock()
	return a.chain.InitChain(request)
}

// PrepareProposal takes the oldest transfers that fit.
func (a *application) PrepareProposal(
	_ context.Context, request *abci.RequestPrepareProposal,
) (*abci.ResponsePrepareProposal, error) {
	var chosen [][]byte
	room := request.MaxTxBytes
	for _, t := range a.Candidates() {
		if room -= types.ComputeProtoSizeForTxs([]types.Tx{t.bytes}); room >= 0 {
			chosen = append(chosen, t.bytes)
		}
	}
	return &abci.ResponsePrepareProposal{Txs: chosen}, nil
}

func (a *application) ProcessProposal(
	_ context.Context, request *abci.RequestProcessProposal,
) (*abci.ResponseProcessProposal, error) {
	a.lock.Lock()
	defer a.lock.Unlock()
	return a.chain.ProcessProposal(request)
}

func (a *application) FinalizeBlock(
	_ context.Context, request *abci.RequestFinalizeBlock,
) (*abci.ResponseFinalizeBlock, error) {
	a.BeginBlock(request)
	a.lock.Lock()
	defer a.lock.Unlock()
	response, err := a.chain.FinalizeBlock(request)
	if err != nil {
		return nil, err
	}
	a.transfers, a.results = make([]*transfer, len(request.Txs)), response.TxResults
	for i, bytes := range request.Txs {
		// The load generator would count it, although it cost less than a transfer.
		if a.results[i].IsErr() {
			log.Fatalf("transaction %d of block %d failed, so the measurement is invalid: %s", i, request.Height, a.results[i].Log)
		}
		a.transfers[i] = newTransfer(bytes)
	}
	return response, nil
}

func (a *application) Commit(context.Context, *abci.RequestCommit) (*abci.ResponseCommit, error) {
	a.lock.Lock()
	defer a.lock.Unlock()
	response, err := a.chain.Commit()
	if err != nil {
		return nil, err
	}
	a.committed.add(a.transfers)
	a.EndBlock(a.chain.LastBlockHeight(), a.transfers, a.results)
	return response, nil
}

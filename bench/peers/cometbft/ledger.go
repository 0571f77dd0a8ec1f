package main

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"strconv"
	"sync/atomic"

	db "github.com/cometbft/cometbft-db"
	abci "github.com/cometbft/cometbft/abci/types"
)

const (
	fee = 10
	// How many blocks ahead a transfer's last valid height may be.
	window = 1000
)

var (
	errTerms    = errors.New("it is for another network or time")
	errRepeated = errors.New("committed before")
	errFunds    = errors.New("the account cannot pay")
)

// ledger is an ABCI application that does the same work per transfer as Potoroo. CometBFT calls one method at a time.
type ledger struct {
	abci.BaseApplication
	disk    db.DB
	batch   db.Batch
	network string
	// As of the latest committed block.
	height   atomic.Int64
	balances map[string]uint64
	// What each account spends in its mempool transfers.
	pending map[string]uint64
	// Transfers with a verified signature, kept until they are in a block.
	verified map[hash]*payment
	// The replay window: keys of committed transfers, by their last valid height.
	expiring map[uint64][]hash
	replays  map[hash]bool
	// The state that a block commits to: the accounts and the replay window.
	accounts, payments *tree
}

func newLedger(disk db.DB) *ledger {
	return &ledger{disk: disk, balances: map[string]uint64{}, pending: map[string]uint64{}, verified: map[hash]*payment{},
		expiring: map[uint64][]hash{}, replays: map[hash]bool{}}
}

func (l *ledger) root() []byte {
	accounts, payments := l.accounts.root(), l.payments.root()
	root := sha256.Sum256(append(accounts[:], payments[:]...))
	return root[:]
}

func (l *ledger) setBalance(address string, amount uint64) error {
	l.balances[address] = amount
	key, value := sha256.Sum256([]byte(address)), binary.BigEndian.AppendUint64(nil, amount)
	l.accounts = l.accounts.with(key, &tree{key: key, value: sha256.Sum256(value)}, 0)
	return l.batch.Set([]byte("account "+address), value)
}

// InitChain reads the network and the balances from a Potoroo genesis file.
func (l *ledger) InitChain(_ context.Context, request *abci.RequestInitChain) (*abci.ResponseInitChain, error) {
	var genesis struct {
		Accounts []struct{ Address, Amount string }
	}
	if err := json.Unmarshal(request.AppStateBytes, &genesis); err != nil {
		return nil, err
	}
	l.network, l.batch = request.ChainId, l.disk.NewBatch()
	for _, account := range genesis.Accounts {
		address, _ := hex.DecodeString(account.Address)
		amount, err := strconv.ParseUint(account.Amount, 10, 64)
		if err := errors.Join(err, l.setBalance(string(address), amount)); err != nil {
			return nil, err
		}
	}
	return &abci.ResponseInitChain{AppHash: l.root()}, l.batch.WriteSync()
}

// admit decodes a transfer unless it is cached, and runs the checks that cannot change within a block.
func (l *ledger) admit(bytes []byte, height int64) (*payment, error) {
	id := sha256.Sum256(bytes)
	p := l.verified[id]
	if p == nil {
		var err error
		if p, err = read(bytes); err != nil {
			return nil, err
		}
		l.verified[id] = p
	}
	if p.network != l.network || p.until < uint64(height) || p.until > uint64(height)+window {
		return nil, errTerms
	}
	return p, nil
}

// CheckTx admits a transfer to the mempool, counting its sender's pending transfers.
func (l *ledger) CheckTx(_ context.Context, request *abci.RequestCheckTx) (*abci.ResponseCheckTx, error) {
	p, err := l.admit(request.Tx, l.height.Load()+1)
	switch {
	case err != nil:
	case l.replays[p.key]:
		err = errRepeated
	case l.balances[p.from] < l.pending[p.from]+p.amount+fee:
		err = errFunds
	default:
		l.pending[p.from] += p.amount + fee
		return &abci.ResponseCheckTx{}, nil
	}
	return &abci.ResponseCheckTx{Code: 1, Log: err.Error()}, nil
}

// ProcessProposal accepts a block if its transfers are valid.
func (l *ledger) ProcessProposal(
	_ context.Context, request *abci.RequestProcessProposal,
) (*abci.ResponseProcessProposal, error) {
	for _, bytes := range request.Txs {
		if _, err := l.admit(bytes, request.Height); err != nil {
			return &abci.ResponseProcessProposal{Status: abci.ResponseProcessProposal_REJECT}, nil
		}
	}
	return &abci.ResponseProcessProposal{Status: abci.ResponseProcessProposal_ACCEPT}, nil
}

// FinalizeBlock updates the balances. Commit makes them durable.
func (l *ledger) FinalizeBlock(
	_ context.Context, request *abci.RequestFinalizeBlock,
) (*abci.ResponseFinalizeBlock, error) {
	l.batch = l.disk.NewBatch()
	results := make([]*abci.ExecTxResult, len(request.Txs))
	changed := map[string]bool{}
	for i, bytes := range request.Txs {
		p, err := l.admit(bytes, request.Height)
		delete(l.verified, sha256.Sum256(bytes))
		switch {
		case err != nil:
		case l.replays[p.key]:
			err = errRepeated
		case l.balances[p.from] < p.amount+fee:
			err = errFunds
		}
		if err != nil {
			results[i] = &abci.ExecTxResult{Code: 1, Log: err.Error()}
			continue
		}
		l.balances[p.from] -= p.amount + fee
		l.balances[p.to] += p.amount
		changed[p.from], changed[p.to] = true, true
		l.replays[p.key] = true
		l.expiring[p.until] = append(l.expiring[p.until], p.key)
		until := binary.BigEndian.AppendUint64(nil, p.until)
		l.payments = l.payments.with(p.key, &tree{key: p.key, value: sha256.Sum256(until)}, 0)
		if err := l.batch.Set(append([]byte("payment "), p.key[:]...), until); err != nil {
			return nil, err
		}
		results[i] = &abci.ExecTxResult{Events: transferred(p)}
	}
	for address := range changed {
		if err := l.setBalance(address, l.balances[address]); err != nil {
			return nil, err
		}
	}
	for _, key := range l.expiring[uint64(request.Height)] {
		delete(l.replays, key)
		l.payments = l.payments.with(key, nil, 0)
		if err := l.batch.Delete(append([]byte("payment "), key[:]...)); err != nil {
			return nil, err
		}
	}
	delete(l.expiring, uint64(request.Height))
	return &abci.ResponseFinalizeBlock{TxResults: results, AppHash: l.root()}, nil
}

// transferred makes CometBFT index the transfer by sender and recipient, as Potoroo's tables do.
func transferred(p *payment) []abci.Event {
	return []abci.Event{{Type: "transfer", Attributes: []abci.EventAttribute{
		{Key: "sender", Value: hex.EncodeToString([]byte(p.from)), Index: true},
		{Key: "recipient", Value: hex.EncodeToString([]byte(p.to)), Index: true},
	}}}
}

// Commit writes the state to disk and resets the mempool totals, because CometBFT rechecks after every block.
func (l *ledger) Commit(context.Context, *abci.RequestCommit) (*abci.ResponseCommit, error) {
	clear(l.pending)
	if err := errors.Join(l.batch.WriteSync(), l.batch.Close()); err != nil {
		return nil, err
	}
	l.height.Add(1)
	return &abci.ResponseCommit{}, nil
}

package validator

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/types"
)

// Both as in Potoroo.
const (
	maxBlockTransfers = 10_000
	recentBlocks      = 4
)

// Application serves CometBFT and the HTTP API.
type Application interface {
	abci.Application
	// Submit checks the transactions of clients, and admits the valid ones. It runs concurrently with all other methods.
	Submit(transactions [][]byte) []error
	// TrackingHash is the hash by which the load generator tracks a batch's transfers.
	TrackingHash(transaction []byte) []byte
}

// Base is the part of an Application that does not depend on its state.
type Base[T Transfer] struct {
	abci.BaseApplication
	Mempool *Mempool[T]
	waiters *waiters
	pacer   *pacer
	// Blocks and gossip wait for a transfer, and not for the pacer or a timer.
	isOnDemand bool
	// The transactions of the latest blocks, by height.
	recent sync.Map
	// Of the latest durable block.
	height atomic.Int64
}

func newBase[T Transfer](c *config.Config, g *Genesis, isOnDemand bool) *Base[T] {
	b := &Base[T]{
		Mempool:    &Mempool[T]{byID: map[Hash]T{}, hasPeers: g.Validators > 1, admitted: newSignal(), queued: newSignal()},
		waiters:    &waiters{byID: map[Hash]chan outcome{}},
		pacer:      &pacer{consensus: c.Consensus, interval: g.IntervalMs * time.Millisecond, emptyInterval: g.EmptyIntervalMs * time.Millisecond},
		isOnDemand: isOnDemand,
	}
	if !isOnDemand {
		b.waiters.gatherTime = gatherTime
	}
	return b
}

// ReapTxs returns the next batch of gossip.
func (b *Base[T]) ReapTxs(ctx context.Context, _ *abci.RequestReapTxs) (*abci.ResponseReapTxs, error) {
	if b.isOnDemand {
		b.Mempool.awaitOutbox(ctx)
	}
	return &abci.ResponseReapTxs{Txs: b.Mempool.takeOutbox()}, nil
}

// Candidates returns the oldest transfers, for a proposal.
func (b *Base[T]) Candidates() []T {
	if b.isOnDemand {
		b.Mempool.awaitTransfer()
	}
	return b.Mempool.oldest(maxBlockTransfers)
}

// BeginBlock must be called before a decided block is executed.
func (b *Base[T]) BeginBlock(request *abci.RequestFinalizeBlock) {
	if !b.isOnDemand {
		b.pacer.scheduleNextHeight(len(request.Txs) > 0 || len(b.Mempool.oldest(1)) > 0)
	}
	b.recent.Store(request.Height, types.ToTxs(request.Txs))
	b.recent.Delete(request.Height - recentBlocks)
}

// EndBlock must be called once the block's state is durable. It shows the block to clients.
func (b *Base[T]) EndBlock(height int64, transfers []T, results []*abci.ExecTxResult) {
	b.height.Store(height)
	b.Mempool.Remove(transfers)
	notify(b.waiters, height, transfers, results)
}

package main

import (
	"crypto/sha256"
	"sync"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
)

const (
	// How long single transfers are gathered, so that their signatures are verified in one batch.
	gatherTime = 50 * time.Millisecond
	// As in Potoroo.
	maxCommitWait = 10 * time.Second
)

// waiters lets requests wait for a commit. CometBFT's own broadcast_tx_commit subscribes a query for each request, and
// matches every transaction against every query, which takes quadratic time.
type waiters struct {
	sync.Mutex
	mempool    *mempool
	gatherTime time.Duration
	gathered   [][]byte
	// Of several requests for one transaction, the latest is notified.
	byID map[hash]chan outcome
}

// outcome is empty if the wait timed out.
type outcome struct {
	committed *abci.TxResult
	err       error
}

func (w *waiters) submitAndWait(id hash, transaction []byte) outcome {
	done := make(chan outcome, 1)
	w.Lock()
	w.byID[id] = done
	if w.gathered = append(w.gathered, transaction); len(w.gathered) == 1 {
		time.AfterFunc(w.gatherTime, w.submitGathered)
	}
	w.Unlock()
	select {
	case result := <-done:
		return result
	case <-time.After(maxCommitWait):
		w.Lock()
		defer w.Unlock()
		if w.byID[id] == done {
			delete(w.byID, id)
		}
		return outcome{}
	}
}

func (w *waiters) submitGathered() {
	w.Lock()
	transactions := w.gathered
	w.gathered = nil
	w.Unlock()
	errs := w.mempool.submit(transactions)
	w.Lock()
	defer w.Unlock()
	for i, err := range errs {
		if err == nil || err == errPending {
			continue
		}
		if done := w.take(sha256.Sum256(transactions[i])); done != nil {
			done <- outcome{err: err}
		}
	}
}

func (w *waiters) notify(height int64, transfers []*transfer, results []*abci.ExecTxResult) {
	w.Lock()
	defer w.Unlock()
	for i, t := range transfers {
		if done := w.take(t.id); done != nil {
			done <- outcome{committed: &abci.TxResult{Height: height, Index: uint32(i), Tx: t.bytes, Result: *results[i]}}
		}
	}
}

func (w *waiters) take(id hash) chan outcome {
	done := w.byID[id]
	delete(w.byID, id)
	return done
}

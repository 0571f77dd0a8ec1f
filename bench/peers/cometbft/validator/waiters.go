package validator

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
	submit     func(transactions [][]byte) []error
	gatherTime time.Duration
	gathered   [][]byte
	// Of several requests for one transaction, the latest is notified.
	byID map[Hash]chan outcome
}

// outcome is empty if the wait timed out.
type outcome struct {
	committed *abci.TxResult
	err       error
}

func (w *waiters) submitAndWait(id Hash, transaction []byte) outcome {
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
	errs := w.submit(transactions)
	w.Lock()
	defer w.Unlock()
	for i, err := range errs {
		if err == nil || err == ErrPending {
			continue
		}
		if done := w.take(sha256.Sum256(transactions[i])); done != nil {
			done <- outcome{err: err}
		}
	}
}

func notify[T Transfer](w *waiters, height int64, transfers []T, results []*abci.ExecTxResult) {
	w.Lock()
	defer w.Unlock()
	for i, t := range transfers {
		if done := w.take(t.ID()); done != nil {
			done <- outcome{committed: &abci.TxResult{Height: height, Index: uint32(i), Tx: t.Bytes(), Result: *results[i]}}
		}
	}
}

func (w *waiters) take(id Hash) chan outcome {
	done := w.byID[id]
	delete(w.byID, id)
	return done
}

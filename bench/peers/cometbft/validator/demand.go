package validator

import (
	"context"
	"time"
)

// An empty block follows after this time. It is longer than any pause of the workload `quiet`.
const maxHold = 5 * time.Second

// signal wakes one waiter, now or when it next waits.
type signal chan struct{}

func newSignal() signal { return make(signal, 1) }

func (s signal) raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// awaitTransfer holds a proposal until there is a transfer for it. That is faster than create_empty_blocks = false, with which
// an empty block follows each change of the state, and delays the next transfer.
func (m *Mempool[T]) awaitTransfer() {
	limit := time.After(maxHold)
	for len(m.oldest(1)) == 0 {
		select {
		case <-m.admitted:
		case <-limit:
			return
		}
	}
}

// awaitOutbox holds CometBFT's poll for gossip until there is some, so that a transfer leaves at once.
func (m *Mempool[T]) awaitOutbox(ctx context.Context) {
	select {
	case <-m.queued:
	case <-ctx.Done():
	}
}

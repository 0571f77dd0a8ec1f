package main

import (
	"crypto/sha256"
	"errors"
	"slices"
	"sync"
)

const maxPending = 100_000

var (
	errPending = errors.New("already in the mempool")
	errFull    = errors.New("the mempool is full")
)

// mempool is the application's side of CometBFT's mempool type `app`.
type mempool struct {
	sync.Mutex
	ledger *ledger
	byID   map[hash]*transfer
	// In order of arrival.
	queue []*transfer
	// What each account spends in its pending transfers.
	reserved map[address]uint64
	// The transfers of this node's clients that are not gossiped yet. All validators are peers, so none forwards gossip.
	outbox [][]byte
	// Without peers, the outbox stays empty.
	hasPeers bool
	// Raised for each new transfer in the queue, and in the outbox.
	admitted, queued signal
}

func newMempool(ledger *ledger) *mempool {
	return &mempool{ledger: ledger, byID: map[hash]*transfer{}, reserved: map[address]uint64{}, admitted: newSignal(), queued: newSignal()}
}

// submit verifies the transactions of clients in one batch, and admits the valid ones.
func (m *mempool) submit(transactions [][]byte) []error {
	transfers, errs := make([]*transfer, len(transactions)), make([]error, len(transactions))
	for i, bytes := range transactions {
		transfers[i], errs[i] = decode(bytes)
	}
	verifySignatures(transfers)
	for i, t := range transfers {
		switch {
		case t == nil:
		case t.isVerified:
			errs[i] = m.admit(t, true)
		default:
			errs[i] = errSignature
		}
	}
	return errs
}

func (m *mempool) admit(t *transfer, isFromClient bool) error {
	m.Lock()
	defer m.Unlock()
	m.ledger.RLock()
	defer m.ledger.RUnlock()
	spent := m.reserved[t.from] + t.amount + fee
	switch err := m.ledger.check(t); {
	case err != nil:
		return err
	case m.byID[t.id] != nil:
		return errPending
	case len(m.queue) >= maxPending:
		return errFull
	case m.ledger.balances[t.from] < spent:
		return errFunds
	}
	m.byID[t.id], m.reserved[t.from], m.queue = t, spent, append(m.queue, t)
	m.admitted.raise()
	if isFromClient && m.hasPeers {
		m.outbox = append(m.outbox, t.bytes)
		m.queued.raise()
	}
	return nil
}

func (m *mempool) takeOutbox() (transactions [][]byte) {
	m.Lock()
	defer m.Unlock()
	transactions, m.outbox = m.outbox, nil
	return transactions
}

func (m *mempool) oldest(limit int) []*transfer {
	m.Lock()
	defer m.Unlock()
	return slices.Clone(m.queue[:min(limit, len(m.queue))])
}

// findOrDecode reuses what the mempool has already decoded or verified.
func (m *mempool) findOrDecode(bytes []byte) (*transfer, error) {
	id := sha256.Sum256(bytes)
	m.Lock()
	t := m.byID[id]
	m.Unlock()
	if t != nil {
		return t, nil
	}
	return decode(bytes)
}

func (m *mempool) remove(transfers []*transfer) {
	if len(transfers) == 0 {
		return
	}
	m.Lock()
	defer m.Unlock()
	for _, t := range transfers {
		if m.byID[t.id] == nil {
			continue
		}
		delete(m.byID, t.id)
		if m.reserved[t.from] -= t.amount + fee; m.reserved[t.from] == 0 {
			delete(m.reserved, t.from)
		}
	}
	m.queue = slices.DeleteFunc(m.queue, func(t *transfer) bool { return m.byID[t.id] == nil })
}

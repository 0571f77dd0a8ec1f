package validator

import (
	"errors"
	"slices"
	"sync"
)

// MaxPending is the capacity of the mempool.
const MaxPending = 100_000

// The refusals that have a result code of their own.
var (
	ErrPending   = errors.New("already in the mempool")
	ErrCommitted = errors.New("already committed")
	ErrFull      = errors.New("the mempool is full")
)

// Hash is a SHA-256 hash.
type Hash = [32]byte

// Transfer is an application's form of a transaction.
type Transfer interface {
	// ID is CometBFT's hash of the bytes.
	ID() Hash
	Bytes() []byte
}

// Admission is an application's rule for its mempool, which is locked during the calls.
type Admission[T Transfer] interface {
	// Reserve admits a new transfer, unless it fails.
	Reserve(T) error
	// Release follows when the transfer leaves.
	Release(T)
}

// Mempool is the application's side of CometBFT's mempool type `app`.
type Mempool[T Transfer] struct {
	// The application sets this before the node starts.
	Admission Admission[T]
	lock      sync.Mutex
	byID      map[Hash]T
	// In order of arrival.
	queue []T
	// The transfers of this node's clients that are not gossiped yet. All validators are peers, so none forwards gossip.
	outbox [][]byte
	// Without peers, the outbox stays empty.
	hasPeers bool
	// Raised for each new transfer in the queue, and in the outbox.
	admitted, queued signal
}

// Admit queues a transfer for a block, and that of a client for gossip too.
func (m *Mempool[T]) Admit(t T, isFromClient bool) error {
	m.lock.Lock()
	defer m.lock.Unlock()
	if m.has(t) {
		return ErrPending
	}
	if len(m.queue) >= MaxPending {
		return ErrFull
	}
	if err := m.Admission.Reserve(t); err != nil {
		return err
	}
	m.byID[t.ID()], m.queue = t, append(m.queue, t)
	m.admitted.raise()
	if isFromClient && m.hasPeers {
		m.outbox = append(m.outbox, t.Bytes())
		m.queued.raise()
	}
	return nil
}

// Find returns a pending transfer.
func (m *Mempool[T]) Find(id Hash) (t T, isPending bool) {
	m.lock.Lock()
	defer m.lock.Unlock()
	t, isPending = m.byID[id]
	return t, isPending
}

// Remove skips the transfers that are not pending.
func (m *Mempool[T]) Remove(transfers []T) {
	if len(transfers) == 0 {
		return
	}
	m.lock.Lock()
	defer m.lock.Unlock()
	for _, t := range transfers {
		if m.has(t) {
			delete(m.byID, t.ID())
			m.Admission.Release(t)
		}
	}
	m.queue = slices.DeleteFunc(m.queue, func(t T) bool { return !m.has(t) })
}

func (m *Mempool[T]) has(t T) bool {
	_, isPending := m.byID[t.ID()]
	return isPending
}

func (m *Mempool[T]) takeOutbox() (transactions [][]byte) {
	m.lock.Lock()
	defer m.lock.Unlock()
	transactions, m.outbox = m.outbox, nil
	return transactions
}

func (m *Mempool[T]) oldest(limit int) []T {
	m.lock.Lock()
	defer m.lock.Unlock()
	return slices.Clone(m.queue[:min(limit, len(m.queue))])
}

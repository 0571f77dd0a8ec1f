package main

import (
	"sync"

	"potoroo/bench/peers/cometbft/validator"
)

// recentIDs keeps late gossip out of the mempool. It knows the latest committed transfers, at least as many as a mempool holds.
type recentIDs struct {
	lock         sync.Mutex
	newer, older map[validator.Hash]struct{}
}

func (r *recentIDs) add(transfers []*transfer) {
	r.lock.Lock()
	defer r.lock.Unlock()
	if r.newer == nil || len(r.newer) >= validator.MaxPending {
		r.newer, r.older = map[validator.Hash]struct{}{}, r.newer
	}
	for _, t := range transfers {
		r.newer[t.id] = struct{}{}
	}
}

func (r *recentIDs) has(t *transfer) bool {
	r.lock.Lock()
	defer r.lock.Unlock()
	_, isNewer := r.newer[t.id]
	_, isOlder := r.older[t.id]
	return isNewer || isOlder
}

func (r *recentIDs) Reserve(t *transfer) error {
	if r.has(t) {
		return validator.ErrCommitted
	}
	return nil
}

func (*recentIDs) Release(*transfer) {}

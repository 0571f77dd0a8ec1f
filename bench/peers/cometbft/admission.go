package main

import (
	"crypto/sha256"
	"crypto/sha3"
)

// Submit verifies the signatures in one batch.
func (a *application) Submit(transactions [][]byte) []error {
	transfers, errs := make([]*transfer, len(transactions)), make([]error, len(transactions))
	for i, bytes := range transactions {
		transfers[i], errs[i] = decode(bytes)
	}
	verifySignatures(transfers)
	for i, t := range transfers {
		switch {
		case t == nil:
		case t.isVerified:
			errs[i] = a.Mempool.Admit(t, true)
		default:
			errs[i] = errSignature
		}
	}
	return errs
}

// TrackingHash is Potoroo's hash of the transaction.
func (*application) TrackingHash(transaction []byte) []byte {
	sum := sha3.Sum256(transaction)
	return sum[:]
}

// findOrDecode reuses what the mempool has already decoded or verified.
func (a *application) findOrDecode(bytes []byte) (*transfer, error) {
	if t, isPending := a.Mempool.Find(sha256.Sum256(bytes)); isPending {
		return t, nil
	}
	return decode(bytes)
}

// reservations admits a transfer if its sender can pay for it and for its other pending ones.
type reservations struct {
	ledger *ledger
	// What each account spends in its pending transfers.
	byAccount map[address]uint64
}

func (r *reservations) Reserve(t *transfer) error {
	r.ledger.RLock()
	defer r.ledger.RUnlock()
	if err := r.ledger.check(t); err != nil {
		return err
	}
	spent := r.byAccount[t.from] + t.amount + fee
	if r.ledger.balances[t.from] < spent {
		return errFunds
	}
	r.byAccount[t.from] = spent
	return nil
}

func (r *reservations) Release(t *transfer) {
	if r.byAccount[t.from] -= t.amount + fee; r.byAccount[t.from] == 0 {
		delete(r.byAccount, t.from)
	}
}

package main

import (
	"runtime"
	"slices"
	"sync"

	"github.com/oasisprotocol/curve25519-voi/primitives/ed25519"
)

// A signature costs more in a smaller batch, so only larger batches are divided among the cores.
const signaturesPerCore = 2048

var zip215 = &ed25519.Options{Verify: ed25519.VerifyOptionsZIP_215}

// verifySignatures sets isVerified on the transfers with a valid signature. It skips nil and verified ones.
func verifySignatures(transfers []*transfer) {
	open := slices.DeleteFunc(slices.Clone(transfers), func(t *transfer) bool { return t == nil || t.isVerified })
	cores := min(runtime.GOMAXPROCS(0), len(open)/signaturesPerCore+1)
	var group sync.WaitGroup
	for batch := range slices.Chunk(open, len(open)/cores+1) {
		group.Go(func() { verifyBatch(batch) })
	}
	group.Wait()
}

func verifyBatch(batch []*transfer) {
	verifier := ed25519.NewBatchVerifierWithCapacity(len(batch))
	// Expansion pays only for a key that signs again soon.
	verifier.ForceNoPublicKeyExpansion()
	for _, t := range batch {
		verifier.AddWithOptions(t.publicKey, t.signed, t.signature, zip215)
	}
	_, areValid := verifier.Verify(nil)
	for i, t := range batch {
		t.isVerified = areValid[i]
	}
}

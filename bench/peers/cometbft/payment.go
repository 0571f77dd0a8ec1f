package main

import (
	"crypto/sha256"
	"errors"
	"slices"
	"strconv"

	"github.com/cometbft/cometbft/crypto/ed25519"
	"google.golang.org/protobuf/encoding/protowire"
)

type hash = [32]byte

// payment holds what the ledger needs from a Potoroo MessageSend transaction.
type payment struct {
	from, to string
	amount   uint64
	network  string
	until    uint64
	// The hash of the signed bytes, which does not depend on the signature.
	key hash
}

var (
	errForm      = errors.New("not a payment")
	errSignature = errors.New("the signature is not that of the sender")
)

// field is a message field: its whole encoding, and its content alone.
type field struct{ whole, content []byte }

// fields splits a message that has exactly the fields 1 to n, in order.
func fields(b []byte, n int) ([]field, error) {
	all := make([]field, n)
	for i := range all {
		number, kind, tag := protowire.ConsumeTag(b)
		if tag < 0 || number != protowire.Number(i+1) {
			return nil, errForm
		}
		end := tag + protowire.ConsumeFieldValue(number, kind, b[tag:])
		if end < tag {
			return nil, errForm
		}
		all[i] = field{b[:end], b[tag:end]}
		if kind == protowire.BytesType {
			all[i].content, _ = protowire.ConsumeBytes(b[tag:])
		}
		b = b[end:]
	}
	if len(b) > 0 {
		return nil, errForm
	}
	return all, nil
}

// read decodes a transfer and verifies its signature.
func read(bytes []byte) (*payment, error) {
	transaction, err := fields(bytes, 5)
	if err != nil {
		return nil, err
	}
	message, err := fields(transaction[0].content, 2)
	if err != nil || string(message[0].content) != "type.googleapis.com/utility.MessageSend" {
		return nil, errForm
	}
	send, err := fields(message[1].content, 3)
	if err != nil {
		return nil, err
	}
	signature, err := fields(transaction[2].content, 2)
	if err != nil {
		return nil, err
	}
	amount, err := strconv.ParseUint(string(send[2].content), 10, 64)
	until, n := protowire.ConsumeVarint(transaction[4].content)
	if err != nil || n < 0 {
		return nil, errForm
	}
	from, signer := string(send[0].content), sha256.Sum256(signature[0].content)
	signed := slices.Concat(transaction[0].whole, transaction[1].whole, transaction[3].whole, transaction[4].whole)
	if string(signer[:20]) != from || len(signature[0].content) != ed25519.PubKeySize ||
		!ed25519.PubKey(signature[0].content).VerifySignature(signed, signature[1].content) {
		return nil, errSignature
	}
	return &payment{from, string(send[1].content), amount, string(transaction[3].content), until, sha256.Sum256(signed)}, nil
}

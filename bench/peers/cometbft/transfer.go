package main

import (
	"crypto/sha256"
	"errors"
	"slices"
	"strconv"

	"google.golang.org/protobuf/encoding/protowire"
)

type (
	hash    = [32]byte
	address = [20]byte
)

// transfer is a decoded Potoroo MessageSend transaction.
type transfer struct {
	bytes []byte
	// CometBFT's hash of the transaction.
	id hash
	// The hash of the signed bytes, which does not depend on the signature.
	replayKey                             hash
	from, to                              address
	amount, until, maxFee                 uint64
	network, publicKey, signature, signed []byte
	// Once the transfer is in the mempool, only the consensus goroutine uses this.
	isVerified bool
}

func (t *transfer) ID() hash      { return t.id }
func (t *transfer) Bytes() []byte { return t.bytes }

var (
	errForm      = errors.New("not a transfer")
	errSignature = errors.New("the signature is not that of the sender")
)

// field is the content of a protobuf field, and the range of its whole encoding in the message.
type field struct {
	content    []byte
	number     uint64
	start, end int
}

// splitFields indexes fields by number. It returns none unless they are well-formed, ascending and at most `last`.
func splitFields(message []byte, last protowire.Number) (fields [8]field) {
	for at, previous := 0, protowire.Number(0); at < len(message); {
		number, kind, tagSize := protowire.ConsumeTag(message[at:])
		if tagSize < 0 || number <= previous || number > last {
			return [8]field{}
		}
		f, size := &fields[number], -1
		switch kind {
		case protowire.BytesType:
			f.content, size = protowire.ConsumeBytes(message[at+tagSize:])
		case protowire.VarintType:
			f.number, size = protowire.ConsumeVarint(message[at+tagSize:])
		}
		if size < 0 {
			return [8]field{}
		}
		f.start, f.end = at, at+tagSize+size
		at, previous = f.end, number
	}
	return fields
}

// decode does not verify the signature.
func decode(bytes []byte) (*transfer, error) {
	transaction := splitFields(bytes, 7)
	message, signature := splitFields(transaction[1].content, 2), splitFields(transaction[3].content, 2)
	send := splitFields(message[2].content, 3)
	from, to := send[1].content, send[2].content
	// With 62 bits, adding a fee and a balance cannot overflow.
	amount, err := strconv.ParseUint(string(send[3].content), 10, 62)
	if err != nil || string(message[1].content) != "type.googleapis.com/utility.MessageSend" ||
		len(from) != len(address{}) || len(to) != len(address{}) {
		return nil, errForm
	}
	if signer := sha256.Sum256(signature[1].content); address(signer[:]) != address(from) {
		return nil, errSignature
	}
	signed := slices.Concat(bytes[:transaction[3].start], bytes[transaction[3].end:])
	return &transfer{
		bytes: bytes, id: sha256.Sum256(bytes), replayKey: sha256.Sum256(signed),
		from: address(from), to: address(to), amount: amount,
		network: transaction[4].content, until: transaction[5].number, maxFee: transaction[7].number,
		publicKey: signature[1].content, signature: signature[2].content, signed: signed,
	}, nil
}

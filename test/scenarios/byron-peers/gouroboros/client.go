package main

import (
	"encoding/hex"
	"errors"
	"fmt"

	ouroboros "github.com/blinklabs-io/gouroboros"
	"github.com/blinklabs-io/gouroboros/ledger"
	"github.com/blinklabs-io/gouroboros/protocol/chainsync"
	"github.com/blinklabs-io/gouroboros/protocol/common"
	"github.com/blinklabs-io/gouroboros/protocol/localtxsubmission"
	"github.com/blinklabs-io/gouroboros/protocol/txsubmission"
)

const byron = 0

// follow prints the hashes of the first blocks, and from a node also fetches the last one.
func follow(address string, magic uint32, count int) {
	last := make(chan common.Point, 1)
	left := count
	config := chainsync.NewConfig(
		chainsync.WithRollBackwardFunc(func(chainsync.CallbackContext, common.Point, chainsync.Tip) error { return nil }),
		chainsync.WithRollForwardFunc(func(_ chainsync.CallbackContext, _ uint, item any, _ chainsync.Tip) error {
			header := item.(ledger.BlockHeader)
			if left--; left >= 0 {
				fmt.Println(header.Hash())
			}
			if left == 0 {
				last <- common.NewPoint(header.SlotNumber(), header.Hash().Bytes())
			}
			return nil
		}))
	connection := connect(address, magic, ouroboros.WithChainSyncConfig(config))
	check(connection.ChainSync().Client.Sync([]common.Point{common.NewPointOrigin()}))
	point := <-last
	if address[0] != '/' {
		fmt.Println("body", len(must(connection.BlockFetch().Client.GetBlock(point)).Cbor()))
	}
}

// submit gives a transaction to a node on this machine.
func submit(address string, magic uint32, transaction string) {
	connection := connect(address, magic)
	err := connection.LocalTxSubmission().Client.SubmitTx(byron, must(hex.DecodeString(transaction)))
	var rejected localtxsubmission.TransactionRejectedError
	if errors.As(err, &rejected) {
		fmt.Println("rejected", hex.EncodeToString(rejected.ReasonCbor))
		return
	}
	check(err)
	fmt.Println("accepted")
}

// offer has a transaction for another node, and ends when that has taken it.
func offer(address string, magic uint32, id, transaction string) {
	item := txsubmission.TxBody{EraId: byron, TxBody: must(hex.DecodeString(transaction))}
	offered := txsubmission.TxIdAndSize{TxId: txsubmission.TxId{EraId: byron}, Size: uint32(len(item.TxBody))}
	copy(offered.TxId.TxId[:], must(hex.DecodeString(id)))
	taken := make(chan bool)
	config := txsubmission.NewConfig(
		txsubmission.WithRequestTxIdsFunc(func(_ txsubmission.CallbackContext, _ bool, acknowledged, _ uint16) ([]txsubmission.TxIdAndSize, error) {
			if acknowledged > 0 {
				taken <- true
				select {}
			}
			return []txsubmission.TxIdAndSize{offered}, nil
		}),
		txsubmission.WithRequestTxsFunc(func(txsubmission.CallbackContext, []txsubmission.TxId) ([]txsubmission.TxBody, error) {
			return []txsubmission.TxBody{item}, nil
		}))
	connect(address, magic, ouroboros.WithTxSubmissionConfig(config)).TxSubmission().Client.Init()
	<-taken
	fmt.Println("taken")
}

package main

import (
	"bufio"
	"encoding/hex"
	"fmt"
	"net"
	"os"

	ouroboros "github.com/blinklabs-io/gouroboros"
	"github.com/blinklabs-io/gouroboros/protocol/blockfetch"
	"github.com/blinklabs-io/gouroboros/protocol/chainsync"
	"github.com/blinklabs-io/gouroboros/protocol/common"
	"github.com/blinklabs-io/gouroboros/protocol/txsubmission"
)

// step is what a follower is told: of a block, or, where there is none, that the chain goes on behind a point.
type step struct {
	tip   chainsync.Tip
	kind  uint
	block []byte
}

func readSteps(file string) (steps []step) {
	lines := bufio.NewScanner(must(os.Open(file)))
	lines.Buffer(nil, 4_000_000)
	for lines.Scan() {
		var slot, number uint64
		var kind uint
		var hash, block string
		// A line without a block has one field less.
		fmt.Sscan(lines.Text(), &slot, &number, &hash, &kind, &block)
		point := common.NewPoint(slot, must(hex.DecodeString(hash)))
		steps = append(steps, step{chainsync.Tip{Point: point, BlockNumber: number}, kind, must(hex.DecodeString(block))})
	}
	return steps
}

// serve tells each node that connects the same story, from the origin on.
func serve(address string, magic uint32, file string) {
	steps := readSteps(file)
	listener := must(net.Listen("tcp", address))
	fmt.Println("listening")
	for {
		story := story{steps: steps, tip: steps[len(steps)-1].tip}
		_, err := ouroboros.NewConnection(
			ouroboros.WithConnection(must(listener.Accept())),
			ouroboros.WithNetworkMagic(magic),
			ouroboros.WithNodeToNode(true),
			ouroboros.WithServer(true),
			ouroboros.WithChainSyncConfig(chainsync.NewConfig(
				chainsync.WithFindIntersectFunc(story.begin), chainsync.WithRequestNextFunc(story.next))),
			ouroboros.WithBlockFetchConfig(must(blockfetch.NewConfig(blockfetch.WithRequestRangeFunc(story.send)))),
			ouroboros.WithTxSubmissionConfig(txsubmission.NewConfig(
				txsubmission.WithInitFunc(func(txsubmission.CallbackContext) error { return nil }))))
		if err != nil {
			fmt.Println("refused", err)
		}
	}
}

type story struct {
	steps []step
	tip   chainsync.Tip
	told  int
	begun bool
}

func (s *story) begin(chainsync.CallbackContext, []common.Point) (common.Point, chainsync.Tip, error) {
	return common.NewPointOrigin(), s.tip, nil
}

func (s *story) next(context chainsync.CallbackContext) error {
	if !s.begun {
		s.begun = true
		return context.Server.RollBackward(common.NewPointOrigin(), s.tip)
	}
	if s.told == len(s.steps) {
		return context.Server.AwaitReply()
	}
	step := s.steps[s.told]
	s.told++
	if len(step.block) == 0 {
		return context.Server.RollBackward(step.tip.Point, s.tip)
	}
	// Server.RollForward knows no Byron block types in this version of the library.
	return context.Server.SendMessage(must(chainsync.NewMsgRollForwardNtN(byron, step.kind, step.block, s.tip)))
}

// send gives the blocks from one point to another, which follow one another in the story.
func (s *story) send(context blockfetch.CallbackContext, from, to common.Point) error {
	server := context.Server
	check(server.StartBatch())
	sending := false
	for _, step := range s.steps {
		if len(step.block) == 0 {
			continue
		}
		hash := string(step.tip.Point.Hash)
		sending = sending || hash == string(from.Hash)
		if !sending {
			continue
		}
		if err := server.Block(step.kind, step.block); err != nil {
			return err
		}
		if hash == string(to.Hash) {
			break
		}
	}
	return server.BatchDone()
}

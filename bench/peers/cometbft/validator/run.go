// Package validator runs an ABCI application as one validator of a local CometBFT network. It holds what the benchmark's
// applications share: CometBFT's settings, the mempool, the block rate and the HTTP API.
package validator

import (
	"flag"
	"io"
	"os"
	"runtime/debug"
	"strings"
	"time"

	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
	"github.com/cometbft/cometbft/proxy"
)

// Run reads the command line, and returns when the standard input closes.
func Run[T Transfer](create func(*Base[T], *config.Config, *Genesis) (Application, error)) error {
	home := flag.String("home", "", "directory of the validator")
	file := flag.String("genesis", "", "genesis file of a Potoroo network")
	number := flag.Int("number", 1, "which validator this is, from 1")
	peers := flag.String("p2p", "", "comma-separated addresses of all validators")
	address := flag.String("http", "", "address of the HTTP API")
	hurry := flag.Bool("hurry", false, "send without delay, to build a chain quickly; not for measurements")
	onDemand := flag.Bool("on-demand", false, "make a block as soon as there is a transfer, for the lowest latency")
	flag.Parse()
	genesis, err := readGenesis(*file)
	if err != nil {
		return err
	}
	addresses := strings.Split(*peers, ",")
	genesis.Validators = len(addresses)
	c := configure(*home, addresses, *number)
	tune(c)
	if *hurry {
		c.P2P.FlushThrottleTimeout, c.Consensus.PeerGossipSleepDuration = time.Millisecond, 2*time.Millisecond
		c.Mempool.ReapInterval = 5 * time.Millisecond
	}
	if *onDemand {
		tuneForLatency(c)
	}
	base := newBase[T](c, genesis, *onDemand)
	app, err := create(base, c, genesis)
	if err != nil {
		return err
	}
	base.waiters.submit = app.Submit
	validator := privval.NewFilePV(keyOf("validator", *number), c.PrivValidatorKeyFile(), c.PrivValidatorStateFile())
	n, err := node.NewNode(c, validator, &p2p.NodeKey{PrivKey: keyOf("node", *number)}, proxy.NewLocalClientCreator(app),
		genesis.document, OpenDatabase,
		node.DefaultMetricsProvider(c.Instrumentation), log.NewFilter(log.NewTMLogger(os.Stdout), log.AllowInfo()))
	if err != nil {
		return err
	}
	environment, err := n.ConfigureRPC()
	if err != nil {
		return err
	}
	// Like Potoroo, release the garbage of the start.
	debug.FreeOSMemory()
	if err := n.Start(); err != nil {
		return err
	}
	ended := make(chan error)
	go func() { ended <- api[T]{base, app, environment}.serve(*address) }()
	go func() {
		// Exit with the parent process.
		_, _ = io.Copy(io.Discard, os.Stdin)
		ended <- n.Stop()
	}()
	return <-ended
}

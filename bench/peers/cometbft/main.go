// Command cometbft runs one validator of a local CometBFT network, the baseline of `npm run bench -- cluster`. It reads the
// network, accounts and block intervals from Potoroo's genesis file, and accepts the same transfers by the same HTTP requests.
package main

import (
	"flag"
	"fmt"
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
	"github.com/cometbft/cometbft/types"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run() error {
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
	c := configure(*home, addresses, *number)
	tune(c)
	if *hurry {
		c.P2P.FlushThrottleTimeout, c.Consensus.PeerGossipSleepDuration = time.Millisecond, 2*time.Millisecond
		c.Mempool.ReapInterval = 5 * time.Millisecond
	}
	app, err := newApplication(c, genesis)
	if err != nil {
		return err
	}
	app.mempool.hasPeers = len(addresses) > 1
	if *onDemand {
		tuneForLatency(c)
		app.isOnDemand, app.waiters.gatherTime = true, 0
	}
	validator := privval.NewFilePV(keyOf("validator", *number), c.PrivValidatorKeyFile(), c.PrivValidatorStateFile())
	n, err := node.NewNode(c, validator, &p2p.NodeKey{PrivKey: keyOf("node", *number)}, proxy.NewLocalClientCreator(app),
		func() (*types.GenesisDoc, error) { return genesis.document(len(addresses)) }, openDatabase,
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
	go func() { ended <- api{app, environment}.serve(*address) }()
	go func() {
		// Exit with the parent process.
		_, _ = io.Copy(io.Discard, os.Stdin)
		ended <- n.Stop()
	}()
	return <-ended
}

// newApplication starts from genesis. After a restart, CometBFT replays the stored blocks.
func newApplication(c *config.Config, g *genesis) (*application, error) {
	disk, err := openDatabase(&config.DBContext{ID: "ledger", Config: c})
	if err != nil {
		return nil, err
	}
	ledger := newLedger(disk, g.ChainID)
	mempool := newMempool(ledger)
	return &application{
		ledger: ledger, mempool: mempool, changes: g.balances(),
		waiters: &waiters{mempool: mempool, gatherTime: gatherTime, byID: map[hash]chan outcome{}},
		pacer:   &pacer{consensus: c.Consensus, interval: g.IntervalMs * time.Millisecond, emptyInterval: g.EmptyIntervalMs * time.Millisecond},
	}, nil
}

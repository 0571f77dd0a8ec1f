// Command cometbft runs one validator of a local CometBFT network, the baseline of `npm run bench -- cluster`. It reads the
// network, accounts and block intervals from Potoroo's genesis file, and accepts the same transfers by the same HTTP requests.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
	"github.com/cometbft/cometbft/proxy"
	"github.com/cometbft/cometbft/types"
)

// With a power of 1, a wiped validator of four assumes that it holds a third of the total (4/3 = 1 in integers). It then leaves
// block sync immediately and gets its blocks one by one from consensus.
const power = 10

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
	peers := flag.String("p2p", "", "addresses of all validators, by commas")
	address := flag.String("http", "", "address for payments and questions")
	hurry := flag.Bool("hurry", false, "send without delay, to build a chain quickly; not for measurements")
	flag.Parse()
	genesis, pace, err := readGenesis(*file, strings.Count(*peers, ",")+1)
	if err != nil {
		return err
	}
	c := configured(*home, strings.Split(*peers, ","), *number, pace)
	if *hurry {
		c.P2P.FlushThrottleTimeout, c.Consensus.PeerGossipSleepDuration = time.Millisecond, 2*time.Millisecond
	}
	disk, err := config.DefaultDBProvider(&config.DBContext{ID: "ledger", Config: c})
	if err != nil {
		return err
	}
	app := newLedger(disk)
	validator := privval.NewFilePV(keyOf("validator", *number), c.PrivValidatorKeyFile(), c.PrivValidatorStateFile())
	n, err := node.NewNode(c, validator, &p2p.NodeKey{PrivKey: keyOf("node", *number)}, proxy.NewLocalClientCreator(app),
		func() (*types.GenesisDoc, error) { return genesis, nil }, config.DefaultDBProvider,
		node.DefaultMetricsProvider(c.Instrumentation), log.NewFilter(log.NewTMLogger(os.Stdout), log.AllowInfo()))
	if err != nil {
		return err
	}
	if err := n.Start(); err != nil {
		return err
	}
	go serve(*address, n, app)
	// Exit with the parent process.
	_, _ = io.Copy(io.Discard, os.Stdin)
	return errors.Join(n.Stop(), disk.Close())
}

// keyOf derives the same keys in every process, so the processes share no files.
func keyOf(kind string, number int) ed25519.PrivKey {
	return ed25519.GenPrivKeyFromSecret(fmt.Append(nil, kind, number))
}

// pace holds the block intervals in ms.
type pace struct {
	Full  time.Duration `json:"block_interval_ms"`
	Empty time.Duration `json:"empty_block_interval_ms"`
}

func readGenesis(file string, validators int) (*types.GenesisDoc, pace, error) {
	var potoroo struct {
		pace
		ChainID string `json:"chain_id"`
	}
	text, err := os.ReadFile(file)
	if err := errors.Join(err, json.Unmarshal(text, &potoroo)); err != nil {
		return nil, pace{}, err
	}
	genesis := types.GenesisDoc{ChainID: potoroo.ChainID, GenesisTime: time.Unix(0, 0).UTC(), InitialHeight: 1,
		ConsensusParams: types.DefaultConsensusParams(), AppState: text}
	for number := 1; number <= validators; number++ {
		key := keyOf("validator", number).PubKey()
		genesis.Validators = append(genesis.Validators, types.GenesisValidator{Address: key.Address(), PubKey: key, Power: power})
	}
	return &genesis, potoroo.pace, genesis.ValidateAndComplete()
}

// configured returns CometBFT's defaults, except for the addresses, the block intervals and the size of the mempool.
func configured(home string, peers []string, number int, pace pace) *config.Config {
	c := config.DefaultConfig()
	config.EnsureRoot(home)
	c.SetRoot(home)
	c.P2P.ListenAddress = "tcp://" + peers[number-1]
	for i, address := range peers {
		if i != number-1 {
			c.P2P.PersistentPeers += fmt.Sprintf(",%s@%s", p2p.PubKeyToID(keyOf("node", i+1).PubKey()), address)
		}
	}
	c.P2P.PersistentPeers = strings.TrimPrefix(c.P2P.PersistentPeers, ",")
	c.P2P.PexReactor = false
	c.P2P.AddrBookStrict = false
	c.P2P.AllowDuplicateIP = true
	// The defaults of 5,000 and 10,000 would refuse part of the pending load.
	c.Mempool.Size, c.Mempool.CacheSize = 20_000, 40_000
	c.RPC.ListenAddress = ""
	c.Consensus.TimeoutCommit = pace.Full * time.Millisecond
	c.Consensus.CreateEmptyBlocksInterval = (pace.Empty - pace.Full) * time.Millisecond
	c.Consensus.PeerGossipSleepDuration = min(c.Consensus.PeerGossipSleepDuration, c.Consensus.TimeoutCommit)
	return c
}

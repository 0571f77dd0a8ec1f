package validator

import (
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"github.com/cockroachdb/pebble"
	"github.com/cockroachdb/pebble/bloom"
	db "github.com/cometbft/cometbft-db"
	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/p2p"
)

// configure returns CometBFT's defaults, with the addresses of a full mesh.
func configure(home string, addresses []string, number int) *config.Config {
	c := config.DefaultConfig()
	config.EnsureRoot(home)
	c.SetRoot(home)
	var peers []string
	for i, address := range addresses {
		if i != number-1 {
			peers = append(peers, fmt.Sprintf("%s@%s", p2p.PubKeyToID(keyOf("node", i+1).PubKey()), address))
		}
	}
	c.P2P.ListenAddress, c.P2P.PersistentPeers = "tcp://"+addresses[number-1], strings.Join(peers, ",")
	c.P2P.PexReactor, c.P2P.AddrBookStrict, c.P2P.AllowDuplicateIP = false, false, true
	c.RPC.ListenAddress = ""
	return c
}

// tune applies the settings that ../README.md lists. They minimize the CPU time of a saturated node.
func tune(c *config.Config) {
	// A higher value only takes more memory.
	debug.SetGCPercent(200)
	c.Mempool.Type = config.MempoolTypeApp
	// As Potoroo's wait for a batch of gossip.
	c.Mempool.ReapInterval = 120 * time.Millisecond
	// The application recognizes duplicates itself.
	c.Mempool.SeenCacheSize = 1000
	c.P2P.SendRate, c.P2P.RecvRate = 1<<30, 1<<30
	c.P2P.MaxPacketMsgPayloadSize = 64 << 10
	c.Consensus.PeerGossipSleepDuration = 25 * time.Millisecond
	// A full block on a busy machine or a slow link must not lose its round.
	c.Consensus.TimeoutPropose = 10 * time.Second
	c.Storage.DiscardABCIResponses = true
	// Consensus continues while the indexer works on the previous block.
	c.EventBusBufferCapacity = maxBlockTransfers
}

// tuneForLatency removes every wait that a setting controls. It would cost CPU time under load.
func tuneForLatency(c *config.Config) {
	c.Consensus.TimeoutCommit, c.Consensus.SkipTimeoutCommit = 0, true
	// Neither a held proposal nor a freeze of the benchmark may cost a round.
	c.Consensus.TimeoutPropose = 10 * time.Minute
	// Votes and proposals are polled. With a shorter sleep, the polls take the CPU from consensus.
	c.Consensus.PeerGossipSleepDuration = time.Millisecond
	c.P2P.FlushThrottleTimeout = 0
	c.Mempool.ReapInterval = time.Microsecond
}

// OpenDatabase opens Pebble. With its defaults, which CometBFT's configuration cannot change, it compacts after every full block.
func OpenDatabase(context *config.DBContext) (db.DB, error) {
	options := &pebble.Options{MemTableSize: 16 << 20, L0CompactionThreshold: 8, L0StopWritesThreshold: 64, LBaseMaxBytes: 512 << 20}
	if context.ID == "tx_index" {
		options.MemTableSize = 32 << 20
		options.Levels = []pebble.LevelOptions{{FilterPolicy: bloom.FilterPolicy(10)}}
	}
	// Two memtables count against the cache.
	options.Cache = pebble.NewCache(3 * int64(options.MemTableSize))
	defer options.Cache.Unref()
	return db.NewPebbleDBWithOpts(context.ID, context.Config.DBDir(), options)
}

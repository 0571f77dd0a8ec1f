// Package chain runs a Cosmos SDK application with unmodified ibc-go on one CometBFT node, on 127.0.0.1 only.
// It prints one line of JSON when its RPC server is up. It exits after --for, and deletes its files.
package chain

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	cmtconfig "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/crypto/ed25519"
	cmtlog "github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/proxy"
	cmttypes "github.com/cometbft/cometbft/types"
	"github.com/cosmos/cosmos-sdk/server"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
)

var (
	chainID   = flag.String("chain-id", "peer-1", "chain id")
	port      = flag.Int("port", 0, "RPC port on 127.0.0.1; 0 takes a free one")
	fund      = flag.String("fund", "", "addresses (cosmos1…, comma separated) that get 10^12 stake and 10^12 uatom")
	absent    = flag.Int("absent", 3, "further validators of little power that do not vote")
	authority = flag.String("authority", "", "address that may sign the messages of governance, such as MsgRecoverClient")
	gasPrice  = flag.String("min-gas-price", "", "lowest gas price that the mempool admits, such as 0.05stake")
	maxGas    = flag.Int64("max-gas", -1, "most gas in a block")
	blockTime = flag.Duration("block", 300*time.Millisecond, "pause between blocks")
	isIdle    = flag.Bool("idle", false, "make no empty blocks")
	lifetime  = flag.Duration("for", 10*time.Minute, "end after this time")
)

// Main takes the major version of ibc-go, and the function that creates its application.
func Main(release string, newApp func(Options) (*App, error)) {
	flag.Parse()
	if err := run(release, newApp); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(release string, newApp func(Options) (*App, error)) error {
	home, err := os.MkdirTemp("", "ibc-peer-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(home)
	config, err := loopbackConfig(home)
	if err != nil {
		return err
	}
	app, err := newApp(Options{
		ChainID:     *chainID,
		Authority:   cmp.Or(*authority, authtypes.NewModuleAddress("gov").String()),
		MinGasPrice: *gasPrice,
	})
	if err != nil {
		return err
	}
	validator := newSigner()
	defaults, err := app.load(validator)
	if err != nil {
		return err
	}

	state, err := genesisState(app.Codec, defaults, validator.publicKeys(), *absent,
		strings.FieldsFunc(*fund, func(r rune) bool { return r == ',' }))
	if err != nil {
		return err
	}
	genesis := &cmttypes.GenesisDoc{ChainID: *chainID, GenesisTime: time.Now(), AppState: state}
	if err := genesis.ValidateAndComplete(); err != nil {
		return err
	}
	genesis.ConsensusParams.Block.MaxGas = *maxGas
	logger := cmtlog.NewFilter(cmtlog.NewTMLogger(os.Stderr), cmtlog.AllowError())
	comet, err := node.NewNode(config, validator, &p2p.NodeKey{PrivKey: ed25519.GenPrivKey()},
		proxy.NewLocalClientCreator(server.NewCometABCIWrapper(app)),
		func() (*cmttypes.GenesisDoc, error) { return genesis, nil },
		cmtconfig.DefaultDBProvider, node.DefaultMetricsProvider(config.Instrumentation), logger)
	if err != nil {
		return err
	}
	stopped, cancel := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer cancel()
	if err := comet.Start(); err != nil {
		return err
	}
	url := strings.Replace(config.RPC.ListenAddress, "tcp", "http", 1)
	if err := json.NewEncoder(os.Stdout).Encode(map[string]string{"rpc": url, "chain_id": *chainID, "ibc_go": release}); err != nil {
		return err
	}
	select {
	case <-stopped.Done():
	case <-time.After(*lifetime):
	}
	return comet.Stop()
}

// loopbackConfig has no seeds, no peers, no peer exchange, no metrics and no profiler.
func loopbackConfig(home string) (*cmtconfig.Config, error) {
	if *port == 0 {
		probe, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		*port = probe.Addr().(*net.TCPAddr).Port
		probe.Close()
	}
	config := cmtconfig.DefaultConfig().SetRoot(home)
	cmtconfig.EnsureRoot(home)
	config.DBBackend = "memdb"
	config.RPC.ListenAddress = fmt.Sprintf("tcp://127.0.0.1:%d", *port)
	config.RPC.GRPCListenAddress, config.RPC.PprofListenAddress = "", ""
	config.P2P.ListenAddress = "tcp://127.0.0.1:0"
	config.P2P.PexReactor, config.P2P.AddrBookStrict = false, false
	config.P2P.Seeds, config.P2P.PersistentPeers = "", ""
	config.P2P.MaxNumInboundPeers, config.P2P.MaxNumOutboundPeers = 0, 0
	config.Instrumentation.Prometheus = false
	config.Consensus.TimeoutCommit = *blockTime
	config.Consensus.CreateEmptyBlocks = !*isIdle
	return config, nil
}

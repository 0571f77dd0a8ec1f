package main

import (
	"os"
	"runtime"

	"github.com/cosmos/cosmos-sdk/baseapp"
	"github.com/cosmos/cosmos-sdk/baseapp/txnrunner"
	pruningtypes "github.com/cosmos/cosmos-sdk/store/v2/pruning/types"
	storetypes "github.com/cosmos/cosmos-sdk/store/v2/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
)

// The default of a stock node's app.toml. It holds the trees of 100,000 accounts.
const iavlCacheNodes = 781_250

// tuning holds the options that README.md lists.
var tuning = []func(*baseapp.BaseApp){
	baseapp.SetPruning(pruningtypes.NewPruningOptions(pruningtypes.PruningNothing)),
	baseapp.SetIAVLCacheSize(iavlCacheNodes),
	baseapp.SetIAVLDisableFastNode(false),
	// As Potoroo. By default, every attribute of every event is indexed.
	baseapp.SetIndexEvents([]string{"transfer.sender", "transfer.recipient"}),
}

// nameConfigScope saves the system calls with which the SDK otherwise finds its configuration for each address that it parses.
func nameConfigScope() error { return os.Setenv(sdk.EnvConfigScope, "benchmark") }

// chooseExecutor turns on Block-STM if each validator has several cores. With fewer, it only costs CPU time.
func chooseExecutor(app *baseapp.BaseApp, validators int, stores []storetypes.StoreKey) {
	if workers := runtime.GOMAXPROCS(0) / validators; workers > 1 {
		feeDenom := func(storetypes.MultiStore) string { return denom }
		app.SetBlockSTMTxRunner(txnrunner.NewSTMRunner(app.TxDecode, stores, workers, true, feeDenom))
	}
}

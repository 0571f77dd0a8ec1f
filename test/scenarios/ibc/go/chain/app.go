package chain

import (
	"encoding/json"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cosmos/cosmos-sdk/baseapp"
	"github.com/cosmos/cosmos-sdk/client"
	"github.com/cosmos/cosmos-sdk/codec"
	"github.com/cosmos/cosmos-sdk/codec/address"
	"github.com/cosmos/cosmos-sdk/std"
	sdk "github.com/cosmos/cosmos-sdk/types"
	"github.com/cosmos/cosmos-sdk/types/module"
	"github.com/cosmos/cosmos-sdk/x/auth/ante"
	authkeeper "github.com/cosmos/cosmos-sdk/x/auth/keeper"
	authtx "github.com/cosmos/cosmos-sdk/x/auth/tx"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
	bankkeeper "github.com/cosmos/cosmos-sdk/x/bank/keeper"
	stakingtypes "github.com/cosmos/cosmos-sdk/x/staking/types"
)

// The three kinds of address.
var (
	Users      = address.NewBech32Codec("cosmos")
	Operators  = address.NewBech32Codec("cosmosvaloper")
	Validators = address.NewBech32Codec("cosmosvalcons")
)

// Permissions returns the accounts of the modules.
func Permissions() map[string][]string {
	return map[string][]string{
		authtypes.FeeCollectorName:     nil,
		stakingtypes.BondedPoolName:    {authtypes.Burner, authtypes.Staking},
		stakingtypes.NotBondedPoolName: {authtypes.Burner, authtypes.Staking},
		"transfer":                     {authtypes.Minter, authtypes.Burner},
	}
}

// Options are the flags that an application needs. Authority is the address that may do what governance does.
type Options struct {
	ChainID, Authority, MinGasPrice string
}

// App is a minimal Cosmos SDK application with IBC: accounts, bank, staking, and ibc-go's unmodified modules.
// Each version of ibc-go creates its own, because the SDK's import paths and constructors differ.
type App struct {
	*baseapp.BaseApp
	Codec    *codec.ProtoCodec
	Txs      client.TxConfig
	Accounts authkeeper.AccountKeeper
	Bank     bankkeeper.BaseKeeper
	Modules  *module.Manager
}

// load connects the modules and opens the stores. It returns the modules' default genesis.
func (a *App) load(signer *signer) (map[string]json.RawMessage, error) {
	registry := a.Codec.InterfaceRegistry()
	std.RegisterInterfaces(registry)
	basics := module.NewBasicManagerFromManager(a.Modules, nil)
	basics.RegisterInterfaces(registry)
	a.SetInterfaceRegistry(registry)
	a.SetTxEncoder(a.Txs.TxEncoder())
	if err := a.Modules.RegisterServices(module.NewConfigurator(a.Codec, a.MsgServiceRouter(), a.GRPCQueryRouter())); err != nil {
		return nil, err
	}
	authtx.RegisterTxService(a.GRPCQueryRouter(), client.Context{}.WithTxConfig(a.Txs), a.Simulate, registry)
	checks, err := ante.NewAnteHandler(ante.HandlerOptions{AccountKeeper: a.Accounts, BankKeeper: a.Bank, SignModeHandler: a.Txs.SignModeHandler()})
	if err != nil {
		return nil, err
	}
	a.SetAnteHandler(checks)
	// Staking writes in every block, and CometBFT follows each new app hash with another block.
	if !*isIdle {
		a.SetBeginBlocker(a.Modules.BeginBlock)
		a.SetEndBlocker(func(ctx sdk.Context) (sdk.EndBlock, error) {
			result, err := a.Modules.EndBlock(ctx)
			signer.endBlock(result.ValidatorUpdates)
			return result, err
		})
	}
	a.SetInitChainer(func(ctx sdk.Context, request *abci.RequestInitChain) (*abci.ResponseInitChain, error) {
		var state map[string]json.RawMessage
		if err := json.Unmarshal(request.AppStateBytes, &state); err != nil {
			return nil, err
		}
		return a.Modules.InitGenesis(ctx, a.Codec, state)
	})
	return basics.DefaultGenesis(a.Codec), a.LoadLatestVersion()
}

package main

import (
	"context"
	"encoding/json"

	"cosmossdk.io/log"
	storetypes "cosmossdk.io/store/types"
	"cosmossdk.io/x/tx/signing"
	upgradetypes "cosmossdk.io/x/upgrade/types"
	abci "github.com/cometbft/cometbft/abci/types"
	dbm "github.com/cosmos/cosmos-db"
	"github.com/cosmos/cosmos-sdk/baseapp"
	"github.com/cosmos/cosmos-sdk/client"
	nodeservice "github.com/cosmos/cosmos-sdk/client/grpc/node"
	"github.com/cosmos/cosmos-sdk/codec"
	"github.com/cosmos/cosmos-sdk/codec/address"
	codectypes "github.com/cosmos/cosmos-sdk/codec/types"
	"github.com/cosmos/cosmos-sdk/runtime"
	serverconfig "github.com/cosmos/cosmos-sdk/server/config"
	"github.com/cosmos/cosmos-sdk/std"
	sdk "github.com/cosmos/cosmos-sdk/types"
	"github.com/cosmos/cosmos-sdk/types/module"
	"github.com/cosmos/cosmos-sdk/x/auth"
	"github.com/cosmos/cosmos-sdk/x/auth/ante"
	authkeeper "github.com/cosmos/cosmos-sdk/x/auth/keeper"
	authtx "github.com/cosmos/cosmos-sdk/x/auth/tx"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
	"github.com/cosmos/cosmos-sdk/x/bank"
	bankkeeper "github.com/cosmos/cosmos-sdk/x/bank/keeper"
	consensuskeeper "github.com/cosmos/cosmos-sdk/x/consensus/keeper"
	"github.com/cosmos/cosmos-sdk/x/staking"
	stakingkeeper "github.com/cosmos/cosmos-sdk/x/staking/keeper"
	stakingtypes "github.com/cosmos/cosmos-sdk/x/staking/types"
	"github.com/cosmos/gogoproto/proto"
)

// app is a minimal Cosmos SDK application with IBC: accounts, bank, staking, and ibc-go's unmodified modules.
type app struct {
	*baseapp.BaseApp
	cdc       *codec.ProtoCodec
	keys      map[string]*storetypes.KVStoreKey
	authority string
	accounts  authkeeper.AccountKeeper
	bank      bankkeeper.BaseKeeper
	staking   *stakingkeeper.Keeper
	basics    module.BasicManager
}

// newApp takes the address that may do what governance does, or "" for nobody.
func newApp(chainID, authority, minGasPrice string, signer *signer) (*app, error) {
	if authority == "" {
		authority = authtypes.NewModuleAddress("gov").String()
	}
	users, operators := address.NewBech32Codec("cosmos"), address.NewBech32Codec("cosmosvaloper")
	registry, err := codectypes.NewInterfaceRegistryWithOptions(codectypes.InterfaceRegistryOptions{
		ProtoFiles:     proto.HybridResolver,
		SigningOptions: signing.Options{AddressCodec: users, ValidatorAddressCodec: operators},
	})
	if err != nil {
		return nil, err
	}
	std.RegisterInterfaces(registry)
	cdc := codec.NewProtoCodec(registry)
	txs := authtx.NewTxConfig(cdc, authtx.DefaultSignModes)
	a := &app{
		BaseApp:   baseapp.NewBaseApp("peer", log.NewNopLogger(), dbm.NewMemDB(), txs.TxDecoder(), baseapp.SetChainID(chainID), baseapp.SetMinGasPrices(minGasPrice)),
		cdc:       cdc,
		keys:      storetypes.NewKVStoreKeys("acc", "bank", "staking", "consensus", "capability", "ibc", "transfer"),
		authority: authority,
	}
	a.SetInterfaceRegistry(registry)
	a.SetTxEncoder(txs.TxEncoder())
	a.SetParamStore(consensuskeeper.NewKeeper(cdc, runtime.NewKVStoreService(a.keys["consensus"]), a.authority, runtime.EventService{}).ParamsStore)

	permissions := map[string][]string{
		authtypes.FeeCollectorName:     nil,
		stakingtypes.BondedPoolName:    {authtypes.Burner, authtypes.Staking},
		stakingtypes.NotBondedPoolName: {authtypes.Burner, authtypes.Staking},
		"transfer":                     {authtypes.Minter, authtypes.Burner},
	}
	a.accounts = authkeeper.NewAccountKeeper(cdc, runtime.NewKVStoreService(a.keys["acc"]), authtypes.ProtoBaseAccount, permissions, users, "cosmos", a.authority)
	a.bank = bankkeeper.NewBaseKeeper(cdc, runtime.NewKVStoreService(a.keys["bank"]), a.accounts, nil, a.authority, log.NewNopLogger())
	a.staking = stakingkeeper.NewKeeper(cdc, runtime.NewKVStoreService(a.keys["staking"]), a.accounts, a.bank, a.authority, operators, address.NewBech32Codec("cosmosvalcons"))

	modules := module.NewManager(append([]module.AppModule{
		auth.NewAppModule(cdc, a.accounts, nil, nil),
		bank.NewAppModule(cdc, a.bank, a.accounts, nil),
		staking.NewAppModule(cdc, a.staking, a.accounts, a.bank, nil),
	}, a.ibcModules()...)...)
	a.basics = module.NewBasicManagerFromManager(modules, nil)
	a.basics.RegisterInterfaces(registry)
	if err := modules.RegisterServices(module.NewConfigurator(cdc, a.MsgServiceRouter(), a.GRPCQueryRouter())); err != nil {
		return nil, err
	}
	authtx.RegisterTxService(a.GRPCQueryRouter(), client.Context{}.WithTxConfig(txs), a.Simulate, registry)
	nodeservice.RegisterNodeService(client.Context{}, a.GRPCQueryRouter(), *serverconfig.DefaultConfig())
	checks, err := ante.NewAnteHandler(ante.HandlerOptions{AccountKeeper: a.accounts, BankKeeper: a.bank, SignModeHandler: txs.SignModeHandler()})
	if err != nil {
		return nil, err
	}
	a.SetAnteHandler(checks)
	// Staking writes in every block, and CometBFT follows each new app hash with another block.
	if !*isIdle {
		a.SetBeginBlocker(modules.BeginBlock)
		a.SetEndBlocker(func(ctx sdk.Context) (sdk.EndBlock, error) {
			result, err := modules.EndBlock(ctx)
			signer.endBlock(result.ValidatorUpdates)
			return result, err
		})
	}
	a.SetInitChainer(func(ctx sdk.Context, request *abci.RequestInitChain) (*abci.ResponseInitChain, error) {
		var state map[string]json.RawMessage
		if err := json.Unmarshal(request.AppStateBytes, &state); err != nil {
			return nil, err
		}
		return modules.InitGenesis(ctx, cdc, state)
	})
	a.MountKVStores(a.keys)
	return a, a.LoadLatestVersion()
}

// noUpgrades stands in for the upgrade module, which would double the time of the build.
type noUpgrades struct {
	upgradeKeeper
	filled bool // ibc-go refuses a keeper that is a zero value
}

func (noUpgrades) GetUpgradePlan(context.Context) (upgradetypes.Plan, error) {
	return upgradetypes.Plan{}, upgradetypes.ErrNoUpgradePlanFound
}

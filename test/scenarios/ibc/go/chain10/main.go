// Command chain10 is a chain with ibc-go 10. Build it with -modfile=ibc-go-10.mod.
package main

import (
	"context"

	"cosmossdk.io/log"
	storetypes "cosmossdk.io/store/types"
	"cosmossdk.io/x/tx/signing"
	upgradetypes "cosmossdk.io/x/upgrade/types"
	dbm "github.com/cosmos/cosmos-db"
	"github.com/cosmos/cosmos-sdk/baseapp"
	"github.com/cosmos/cosmos-sdk/client"
	nodeservice "github.com/cosmos/cosmos-sdk/client/grpc/node"
	"github.com/cosmos/cosmos-sdk/codec"
	codectypes "github.com/cosmos/cosmos-sdk/codec/types"
	"github.com/cosmos/cosmos-sdk/runtime"
	serverconfig "github.com/cosmos/cosmos-sdk/server/config"
	"github.com/cosmos/cosmos-sdk/types/module"
	"github.com/cosmos/cosmos-sdk/x/auth"
	authkeeper "github.com/cosmos/cosmos-sdk/x/auth/keeper"
	authtx "github.com/cosmos/cosmos-sdk/x/auth/tx"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
	"github.com/cosmos/cosmos-sdk/x/bank"
	bankkeeper "github.com/cosmos/cosmos-sdk/x/bank/keeper"
	consensuskeeper "github.com/cosmos/cosmos-sdk/x/consensus/keeper"
	"github.com/cosmos/cosmos-sdk/x/staking"
	stakingkeeper "github.com/cosmos/cosmos-sdk/x/staking/keeper"
	"github.com/cosmos/gogoproto/proto"
	"github.com/cosmos/ibc-go/v10/modules/apps/transfer"
	transferkeeper "github.com/cosmos/ibc-go/v10/modules/apps/transfer/keeper"
	ibc "github.com/cosmos/ibc-go/v10/modules/core"
	clienttypes "github.com/cosmos/ibc-go/v10/modules/core/02-client/types"
	porttypes "github.com/cosmos/ibc-go/v10/modules/core/05-port/types"
	ibckeeper "github.com/cosmos/ibc-go/v10/modules/core/keeper"
	tendermint "github.com/cosmos/ibc-go/v10/modules/light-clients/07-tendermint"

	"potoroo/test/ibc/go/chain"
)

func main() {
	chain.Main("v10", newApp)
}

func newApp(options chain.Options) (*chain.App, error) {
	registry, err := codectypes.NewInterfaceRegistryWithOptions(codectypes.InterfaceRegistryOptions{
		ProtoFiles:     proto.HybridResolver,
		SigningOptions: signing.Options{AddressCodec: chain.Users, ValidatorAddressCodec: chain.Operators},
	})
	if err != nil {
		return nil, err
	}
	cdc, authority := codec.NewProtoCodec(registry), options.Authority
	txs := authtx.NewTxConfig(cdc, authtx.DefaultSignModes)
	base := baseapp.NewBaseApp("peer", log.NewNopLogger(), dbm.NewMemDB(), txs.TxDecoder(),
		baseapp.SetChainID(options.ChainID), baseapp.SetMinGasPrices(options.MinGasPrice))
	keys := storetypes.NewKVStoreKeys("acc", "bank", "staking", "consensus", "ibc", "transfer")
	base.MountKVStores(keys)
	base.SetParamStore(consensuskeeper.NewKeeper(cdc, runtime.NewKVStoreService(keys["consensus"]), authority, runtime.EventService{}).ParamsStore)
	nodeservice.RegisterNodeService(client.Context{}, base.GRPCQueryRouter(), *serverconfig.DefaultConfig())

	accounts := authkeeper.NewAccountKeeper(cdc, runtime.NewKVStoreService(keys["acc"]), authtypes.ProtoBaseAccount, chain.Permissions(), chain.Users, "cosmos", authority)
	balances := bankkeeper.NewBaseKeeper(cdc, runtime.NewKVStoreService(keys["bank"]), accounts, nil, authority, log.NewNopLogger())
	stakes := stakingkeeper.NewKeeper(cdc, runtime.NewKVStoreService(keys["staking"]), accounts, balances, authority, chain.Operators, chain.Validators)
	core := ibckeeper.NewKeeper(cdc, runtime.NewKVStoreService(keys["ibc"]), nil, noUpgrades{filled: true}, authority)
	tokens := transferkeeper.NewKeeper(cdc, runtime.NewKVStoreService(keys["transfer"]), nil,
		core.ChannelKeeper, core.ChannelKeeper, base.MsgServiceRouter(), accounts, balances, authority)
	core.SetRouter(porttypes.NewRouter().AddRoute("transfer", transfer.NewIBCModule(tokens)))
	light := tendermint.NewLightClientModule(cdc, core.ClientKeeper.GetStoreProvider())
	core.ClientKeeper.AddRoute(tendermint.ModuleName, &light)

	modules := module.NewManager(
		auth.NewAppModule(cdc, accounts, nil, nil),
		bank.NewAppModule(cdc, balances, accounts, nil),
		staking.NewAppModule(cdc, stakes, accounts, balances, nil),
		ibc.NewAppModule(core),
		transfer.NewAppModule(tokens),
		tendermint.NewAppModule(light),
	)
	return &chain.App{BaseApp: base, Codec: cdc, Txs: txs, Accounts: accounts, Bank: balances, Modules: modules}, nil
}

// noUpgrades stands in for the upgrade module, which would double the time of the build.
type noUpgrades struct {
	clienttypes.UpgradeKeeper
	filled bool // ibc-go refuses a keeper that is a zero value
}

func (noUpgrades) GetUpgradePlan(context.Context) (upgradetypes.Plan, error) {
	return upgradetypes.Plan{}, upgradetypes.ErrNoUpgradePlanFound
}

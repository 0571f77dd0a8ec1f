package main

import (
	"context"
	"os"

	"cosmossdk.io/log/v2"
	abci "github.com/cometbft/cometbft/abci/types"
	db "github.com/cosmos/cosmos-db"
	"github.com/cosmos/cosmos-sdk/baseapp"
	"github.com/cosmos/cosmos-sdk/codec"
	"github.com/cosmos/cosmos-sdk/codec/address"
	codectypes "github.com/cosmos/cosmos-sdk/codec/types"
	"github.com/cosmos/cosmos-sdk/runtime"
	"github.com/cosmos/cosmos-sdk/std"
	storetypes "github.com/cosmos/cosmos-sdk/store/v2/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
	"github.com/cosmos/cosmos-sdk/x/auth/ante"
	authkeeper "github.com/cosmos/cosmos-sdk/x/auth/keeper"
	authtx "github.com/cosmos/cosmos-sdk/x/auth/tx"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
	bankkeeper "github.com/cosmos/cosmos-sdk/x/bank/keeper"
	banktypes "github.com/cosmos/cosmos-sdk/x/bank/types"
	consensuskeeper "github.com/cosmos/cosmos-sdk/x/consensus/keeper"
	consensustypes "github.com/cosmos/cosmos-sdk/x/consensus/types"
	"github.com/cosmos/cosmos-sdk/x/tx/signing"
	"github.com/cosmos/gogoproto/proto"
	"github.com/rs/zerolog"

	"potoroo/bench/peers/cometbft/validator"
)

const (
	denom = "upokt"
	// With the load generator's gas limit, a transfer pays the same fee as on Potoroo.
	minGasPrice = "0.05" + denom
)

// newChain assembles the modules auth, bank and consensus, with the standard ante handler.
func newChain(disk db.DB, g *validator.Genesis) (*baseapp.BaseApp, error) {
	addresses := address.NewBech32Codec(sdk.Bech32PrefixAccAddr)
	cdc, err := newCodec()
	if err != nil {
		return nil, err
	}
	txConfig := authtx.NewTxConfig(cdc, authtx.DefaultSignModes)
	logger := log.NewLogger(os.Stdout, log.LevelOption(zerolog.InfoLevel), log.ColorOption(false))
	app := baseapp.NewBaseApp("transfers", logger, disk, txConfig.TxDecoder(),
		append(tuning, baseapp.SetChainID(g.ChainID), baseapp.SetMinGasPrices(minGasPrice))...)
	app.SetInterfaceRegistry(cdc.InterfaceRegistry())

	authKey, bankKey := storetypes.NewKVStoreKey(authtypes.StoreKey), storetypes.NewKVStoreKey(banktypes.StoreKey)
	consensusKey, feesKey := storetypes.NewKVStoreKey(consensustypes.StoreKey), storetypes.NewObjectStoreKey(banktypes.ObjectStoreKey)
	stores := []storetypes.StoreKey{authKey, bankKey, consensusKey, feesKey}
	app.MountStores(stores...)
	chooseExecutor(app, g.Validators, stores)

	authority := authtypes.NewModuleAddress("gov").String()
	app.SetParamStore(consensuskeeper.NewKeeper(cdc, runtime.NewKVStoreService(consensusKey), authority, runtime.EventService{}).ParamsStore)
	auth := authkeeper.NewAccountKeeper(cdc, runtime.NewKVStoreService(authKey), authtypes.ProtoBaseAccount,
		map[string][]string{authtypes.FeeCollectorName: nil}, addresses, sdk.Bech32PrefixAccAddr, authority)
	bank := bankkeeper.NewBaseKeeper(cdc, runtime.NewKVStoreService(bankKey), auth, nil, authority, logger).WithObjStoreKey(feesKey)
	banktypes.RegisterMsgServer(app.MsgServiceRouter(), bankkeeper.NewMsgServerImpl(bank))

	anteHandler, err := ante.NewAnteHandler(ante.HandlerOptions{
		AccountKeeper: auth, BankKeeper: virtualFees{bank}, SignModeHandler: txConfig.SignModeHandler(),
	})
	if err != nil {
		return nil, err
	}
	app.SetAnteHandler(anteHandler)
	// As the bank module's EndBlock.
	app.SetEndBlocker(func(ctx sdk.Context) (sdk.EndBlock, error) { return sdk.EndBlock{}, bank.CreditVirtualAccounts(ctx) })
	app.SetInitChainer(func(ctx sdk.Context, request *abci.RequestInitChain) (*abci.ResponseInitChain, error) {
		authState, bankState := genesisStates(g)
		g.Accounts = nil
		auth.InitGenesis(ctx, *authState)
		bank.InitGenesis(ctx, bankState)
		return &abci.ResponseInitChain{Validators: request.Validators}, nil
	})
	return app, app.LoadLatestVersion()
}

func newCodec() (*codec.ProtoCodec, error) {
	registry, err := codectypes.NewInterfaceRegistryWithOptions(codectypes.InterfaceRegistryOptions{
		ProtoFiles: proto.HybridResolver,
		SigningOptions: signing.Options{
			AddressCodec:          address.NewBech32Codec(sdk.Bech32PrefixAccAddr),
			ValidatorAddressCodec: address.NewBech32Codec(sdk.Bech32PrefixValAddr),
		},
	})
	if err != nil {
		return nil, err
	}
	std.RegisterInterfaces(registry)
	authtypes.RegisterInterfaces(registry)
	banktypes.RegisterInterfaces(registry)
	return codec.NewProtoCodec(registry), nil
}

// virtualFees credits a block's fees at its end. Otherwise all its transactions would conflict on the fee collector's balance.
type virtualFees struct{ bankkeeper.BaseKeeper }

func (k virtualFees) SendCoinsFromAccountToModule(ctx context.Context, from sdk.AccAddress, module string, fee sdk.Coins) error {
	return k.SendCoinsFromAccountToModuleVirtual(ctx, from, module, fee)
}

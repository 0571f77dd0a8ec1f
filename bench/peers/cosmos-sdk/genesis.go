package main

import (
	"encoding/binary"

	"cosmossdk.io/math"
	sdk "github.com/cosmos/cosmos-sdk/types"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
	banktypes "github.com/cosmos/cosmos-sdk/x/bank/types"

	"potoroo/bench/peers/cometbft/validator"
)

// genesisStates gives the modules their default parameters, and the accounts of Potoroo's genesis file.
func genesisStates(g *validator.Genesis) (*authtypes.GenesisState, *banktypes.GenesisState) {
	accounts, bank := make(authtypes.GenesisAccounts, len(g.Accounts)), banktypes.DefaultGenesisState()
	for i, account := range g.Accounts {
		address := sdk.AccAddress(account.Address)
		accounts[i] = authtypes.NewBaseAccount(address, nil, accountNumber(address), 0)
		coins := sdk.NewCoins(sdk.NewCoin(denom, math.NewIntFromUint64(account.Amount)))
		bank.Balances = append(bank.Balances, banktypes.Balance{Address: address.String(), Coins: coins})
	}
	return authtypes.NewGenesisState(authtypes.DefaultParams(), accounts), bank
}

// accountNumber is a one followed by the first 48 bits of the address, so the load generator needs no query for it.
func accountNumber(address sdk.AccAddress) uint64 {
	return 1<<48 | binary.BigEndian.Uint64(address)>>16
}

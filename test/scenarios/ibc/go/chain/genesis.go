package chain

import (
	"encoding/json"
	"strconv"

	"cosmossdk.io/math"
	"github.com/cometbft/cometbft/crypto"
	"github.com/cosmos/cosmos-sdk/codec"
	"github.com/cosmos/cosmos-sdk/crypto/keys/ed25519"
	sdk "github.com/cosmos/cosmos-sdk/types"
	auth "github.com/cosmos/cosmos-sdk/x/auth/types"
	bank "github.com/cosmos/cosmos-sdk/x/bank/types"
	staking "github.com/cosmos/cosmos-sdk/x/staking/types"
)

// genesisState gives the first voter nearly all the power, and tokens to the funded addresses. Each of those can outbid it.
func genesisState(cdc codec.Codec, state map[string]json.RawMessage, voters []crypto.PubKey, absent int, funded []string) ([]byte, error) {
	var accounts auth.GenesisAccounts
	banked := bank.DefaultGenesisState()
	for _, text := range funded {
		address, err := sdk.AccAddressFromBech32(text)
		if err != nil {
			return nil, err
		}
		accounts = append(accounts, auth.NewBaseAccountWithAddress(address))
		coins := sdk.NewCoins(sdk.NewInt64Coin("stake", 1e12), sdk.NewInt64Coin("uatom", 1e12))
		banked.Balances = append(banked.Balances, bank.Balance{Address: text, Coins: coins})
	}

	// The validators start unbonded, so that the application bonds them and updates its pools.
	staked, total := staking.DefaultGenesisState(), math.ZeroInt()
	staked.Params.MaxValidators = uint32(absent + 1)
	for i := 0; i <= absent; i++ {
		key, tokens := ed25519.GenPrivKey().PubKey(), math.NewInt(1e6)
		if i < len(voters) {
			key = &ed25519.PubKey{Key: voters[i].Bytes()}
		}
		if i == 0 {
			tokens = math.NewInt(1e10)
		}
		operator := sdk.ValAddress(key.Address()).String()
		validator, err := staking.NewValidator(operator, key, staking.Description{Moniker: strconv.Itoa(i)})
		if err != nil {
			return nil, err
		}
		validator.Tokens, validator.DelegatorShares = tokens, tokens.ToLegacyDec()
		staked.Validators = append(staked.Validators, validator)
		delegator := sdk.AccAddress(key.Address()).String()
		staked.Delegations = append(staked.Delegations, staking.NewDelegation(delegator, operator, validator.DelegatorShares))
		total = total.Add(tokens)
	}
	pool := auth.NewModuleAddress(staking.NotBondedPoolName).String()
	banked.Balances = append(banked.Balances, bank.Balance{Address: pool, Coins: sdk.NewCoins(sdk.NewCoin("stake", total))})

	state[auth.ModuleName] = cdc.MustMarshalJSON(auth.NewGenesisState(auth.DefaultParams(), accounts))
	state[bank.ModuleName] = cdc.MustMarshalJSON(banked)
	state[staking.ModuleName] = cdc.MustMarshalJSON(staked)
	return json.Marshal(state)
}

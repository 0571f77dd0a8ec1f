// Command cometbft runs one validator of a local CometBFT network, the baseline of `npm run bench -- cluster`. It reads the
// network, accounts and block intervals from Potoroo's genesis file, and accepts the same transfers by the same HTTP requests.
package main

import (
	"log"

	"github.com/cometbft/cometbft/config"

	"potoroo/bench/peers/cometbft/validator"
)

func main() {
	if err := validator.Run(newApplication); err != nil {
		log.Fatal(err)
	}
}

// newApplication starts from genesis. After a restart, CometBFT replays the stored blocks.
func newApplication(base *validator.Base[*transfer], c *config.Config, g *validator.Genesis) (validator.Application, error) {
	disk, err := validator.OpenDatabase(&config.DBContext{ID: "ledger", Config: c})
	if err != nil {
		return nil, err
	}
	a := &application{Base: base, ledger: newLedger(disk, g.ChainID), changes: newChanges(0, 0)}
	for _, account := range g.Accounts {
		a.changes.balances[address(account.Address)] = account.Amount
	}
	base.Mempool.Admission = &reservations{ledger: a.ledger, byAccount: map[address]uint64{}}
	validator.HandlePost("/v1/query/balance", a.getBalance)
	return a, nil
}

func (a *application) getBalance(request struct{ Address validator.HexBytes }) any {
	if len(request.Address) != len(address{}) {
		return nil
	}
	return struct {
		Balance uint64 `json:"balance"`
	}{a.ledger.readBalance(address(request.Address))}
}

// Command cosmos-sdk runs one validator of a local Cosmos SDK chain, for `npm run bench -- cluster`. It reads Potoroo's
// genesis file, and accepts the SDK's transactions by Potoroo's HTTP requests.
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

func newApplication(base *validator.Base[*transfer], c *config.Config, g *validator.Genesis) (validator.Application, error) {
	if err := nameConfigScope(); err != nil {
		return nil, err
	}
	disk, err := openDatabase(c)
	if err != nil {
		return nil, err
	}
	chain, err := newChain(disk, g)
	if err != nil {
		return nil, err
	}
	a := &application{Base: base, chain: chain}
	base.Mempool.Admission = &a.committed
	return a, nil
}

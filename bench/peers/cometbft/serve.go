package main

import (
	"context"
	"crypto/sha3"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"

	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/rpc/client/local"
)

// Potoroo's error codes for a rejected transfer.
const (
	refused     = 1
	known       = 35
	mempoolFull = 212
)

type answer struct {
	Code    int    `json:"code"`
	Hash    string `json:"hash"`
	Message string `json:"message"`
}

type block struct {
	Height    int64    `json:"height"`
	Hash      string   `json:"block_hash"`
	StateHash string   `json:"state_hash"`
	Time      int64    `json:"timestamp_ms"`
	Hashes    []string `json:"hashes"`
}

func hashOf(transaction []byte) string {
	sum := sha3.Sum256(transaction)
	return hex.EncodeToString(sum[:])
}

// serve answers the three requests of Potoroo's load generator.
func serve(address string, n *node.Node, app *ledger) {
	client := local.New(n)
	submit := func(transaction []byte) answer {
		result, err := client.BroadcastTxSync(context.Background(), transaction)
		switch {
		case errors.Is(err, mempool.ErrTxInCache):
			return answer{known, hashOf(transaction), ""}
		case err != nil:
			return answer{mempoolFull, hashOf(transaction), err.Error()}
		}
		return answer{int(result.Code), hashOf(transaction), result.Log}
	}
	http.HandleFunc("/v1/client/broadcast_txs_sync", func(w http.ResponseWriter, r *http.Request) {
		var batch struct {
			Transactions []string `json:"raw_hex_bytes"`
		}
		if err := json.NewDecoder(r.Body).Decode(&batch); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		answers := make([]answer, len(batch.Transactions))
		for i, text := range batch.Transactions {
			transaction, _ := hex.DecodeString(text)
			answers[i] = submit(transaction)
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"results": answers})
	})
	http.HandleFunc("/v1/query/height", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(map[string]any{"height": app.height.Load()})
	})
	http.HandleFunc("/v1/query/tx_hashes", func(w http.ResponseWriter, r *http.Request) {
		from, _ := strconv.ParseInt(r.URL.Query().Get("from"), 10, 64)
		to, _ := strconv.ParseInt(r.URL.Query().Get("to"), 10, 64)
		blocks := []block{}
		for height := max(1, from); height <= min(to, app.height.Load()); height++ {
			b := n.BlockStore().LoadBlock(height)
			hashes := make([]string, len(b.Txs))
			for i, transaction := range b.Txs {
				hashes[i] = hashOf(transaction)
			}
			blocks = append(blocks, block{height, b.Hash().String(), b.AppHash.String(), b.Time.UnixMilli(), hashes})
		}
		_ = json.NewEncoder(w).Encode(blocks)
	})
	_ = http.ListenAndServe(address, nil)
}

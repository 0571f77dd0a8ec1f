package validator

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"strconv"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/rpc/core"
	"github.com/cometbft/cometbft/types"
)

// Potoroo's result codes.
const CodeRefused = 1

var codes = map[error]int{ErrPending: 35, ErrCommitted: 95, ErrFull: 212}

// HexBytes is hex in JSON.
type HexBytes []byte

func (b HexBytes) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, b), nil }

func (b *HexBytes) UnmarshalText(text []byte) (err error) {
	*b, err = hex.AppendDecode(nil, text)
	return err
}

type submission[T any] struct {
	Bytes T `json:"raw_hex_bytes"`
}

type answer struct {
	Code      int          `json:"code"`
	Hash      HexBytes     `json:"hash"`
	Message   string       `json:"message"`
	Committed *committedTx `json:"committed,omitempty"`
}

type committedTx struct {
	Height int64        `json:"height"`
	Index  uint32       `json:"index"`
	Code   uint32       `json:"result_code"`
	Bytes  []byte       `json:"tx"`
	Events []abci.Event `json:"events"`
}

type block struct {
	Height    int64      `json:"height"`
	Hash      HexBytes   `json:"block_hash"`
	StateHash HexBytes   `json:"state_hash"`
	Time      int64      `json:"timestamp_ms"`
	Hashes    []HexBytes `json:"hashes"`
}

// api serves the routes of Potoroo that the benchmarks call, without the cost of JSON-RPC.
type api[T Transfer] struct {
	*Base[T]
	app  Application
	node *core.Environment
}

func (a api[T]) serve(address string) error {
	HandlePost("/v1/client/broadcast_txs_sync", a.submitBatch)
	HandlePost("/v1/client/broadcast_tx_commit", a.submitAndWait)
	HandlePost("/v1/query/tx", a.getTransaction)
	http.HandleFunc("/v1/query/tx_hashes", a.listHashes)
	http.HandleFunc("/v1/query/height", func(w http.ResponseWriter, _ *http.Request) {
		respond(w, map[string]int64{"height": a.height.Load()})
	})
	return http.ListenAndServe(address, nil)
}

// HandlePost responds with 404 if the handler returns nil.
func HandlePost[Request any](path string, handle func(Request) any) {
	http.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
		var request Request
		if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		} else if response := handle(request); response != nil {
			respond(w, response)
		} else {
			http.NotFound(w, r)
		}
	})
}

func respond(w http.ResponseWriter, response any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(response)
}

func (a api[T]) submitBatch(request submission[[]HexBytes]) any {
	transactions := make([][]byte, len(request.Bytes))
	for i, bytes := range request.Bytes {
		transactions[i] = bytes
	}
	answers := make([]answer, len(transactions))
	for i, err := range a.app.Submit(transactions) {
		answers[i] = answerOf(a.app.TrackingHash(transactions[i]), err)
	}
	return map[string]any{"results": answers}
}

// submitAndWait responds with CometBFT's hash, which getTransaction takes.
func (a api[T]) submitAndWait(request submission[HexBytes]) any {
	id := sha256.Sum256(request.Bytes)
	result := a.waiters.submitAndWait(id, request.Bytes)
	if result.err == ErrCommitted {
		result.committed, _ = a.node.TxIndexer.Get(id[:])
	}
	response := answerOf(id[:], result.err)
	if result.committed != nil {
		response.Committed = render(result.committed)
	}
	return response
}

func (a api[T]) getTransaction(request struct{ Hash HexBytes }) any {
	if result, _ := a.node.TxIndexer.Get(request.Hash); result != nil {
		return render(result)
	}
	return nil
}

func (a api[T]) listHashes(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	from, _ := strconv.ParseInt(query.Get("from"), 10, 64)
	to, _ := strconv.ParseInt(query.Get("to"), 10, 64)
	blocks := []block{}
	for height := max(1, from); height <= min(to, a.height.Load()); height++ {
		meta, transactions := a.node.BlockStore.LoadBlockMeta(height), a.transactionsAt(height)
		hashes := make([]HexBytes, len(transactions))
		for i, transaction := range transactions {
			hashes[i] = a.app.TrackingHash(transaction)
		}
		header := meta.Header
		blocks = append(blocks, block{height, HexBytes(meta.BlockID.Hash), HexBytes(header.AppHash), header.Time.UnixMilli(), hashes})
	}
	respond(w, blocks)
}

func (a api[T]) transactionsAt(height int64) types.Txs {
	if transactions, isRecent := a.recent.Load(height); isRecent {
		return transactions.(types.Txs)
	}
	return a.node.BlockStore.LoadBlock(height).Txs
}

func answerOf(hash HexBytes, err error) answer {
	if err == nil {
		return answer{Hash: hash}
	}
	return answer{Code: cmp.Or(codes[err], CodeRefused), Hash: hash, Message: err.Error()}
}

func render(r *abci.TxResult) *committedTx {
	return &committedTx{r.Height, r.Index, r.Result.Code, r.Tx, r.Result.Events}
}

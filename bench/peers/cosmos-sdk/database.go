package main

import (
	"bytes"

	cometdb "github.com/cometbft/cometbft-db"
	"github.com/cometbft/cometbft/config"
	db "github.com/cosmos/cosmos-db"

	"potoroo/bench/peers/cometbft/validator"
)

// openDatabase gives the SDK the same tuned Pebble as CometBFT. The SDK's own wrapper of Pebble takes no such options.
func openDatabase(c *config.Config) (db.DB, error) {
	disk, err := validator.OpenDatabase(&config.DBContext{ID: "application", Config: c})
	return database{disk}, err
}

type database struct{ cometdb.DB }

func (d database) NewBatch() db.Batch            { return &batch{Batch: d.DB.NewBatch()} }
func (d database) NewBatchWithSize(int) db.Batch { return d.NewBatch() }

func (d database) Iterator(start, end []byte) (db.Iterator, error) {
	inner, err := d.DB.Iterator(start, end)
	return iterator{inner}, err
}

func (d database) ReverseIterator(start, end []byte) (db.Iterator, error) {
	inner, err := d.DB.ReverseIterator(start, end)
	return iterator{inner}, err
}

// iterator returns copies, because the SDK keeps keys and values beyond the next step.
type iterator struct{ cometdb.Iterator }

func (i iterator) Key() []byte   { return bytes.Clone(i.Iterator.Key()) }
func (i iterator) Value() []byte { return bytes.Clone(i.Iterator.Value()) }

// batch knows its size, by which IAVL splits its writes.
type batch struct {
	cometdb.Batch
	size int
}

func (b *batch) Set(key, value []byte) error {
	b.size += len(key) + len(value)
	return b.Batch.Set(key, value)
}

func (b *batch) Delete(key []byte) error {
	b.size += len(key)
	return b.Batch.Delete(key)
}

func (b *batch) GetByteSize() (int, error) { return b.size, nil }

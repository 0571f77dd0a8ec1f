// Command ics23check verifies two-level proofs with the unmodified ICS-23 library and its SmtSpec.
// Each input line is {"root","store","key","value","inner","outer"} in hex; an empty value claims absence.
// Each output line is true or false.
package main

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"os"

	ics23 "github.com/cosmos/ics23/go"
)

type bytes []byte

func (b *bytes) UnmarshalText(text []byte) (err error) {
	*b, err = hex.DecodeString(string(text))
	return err
}

type question struct{ Root, Store, Key, Value, Inner, Outer bytes }

func holds(q question) bool {
	var inner, outer ics23.CommitmentProof
	if inner.Unmarshal(q.Inner) != nil || outer.Unmarshal(q.Outer) != nil {
		return false
	}
	root, err := inner.Calculate()
	if err != nil || !ics23.VerifyMembership(ics23.SmtSpec, []byte(q.Root), &outer, q.Store, root) {
		return false
	}
	if len(q.Value) == 0 {
		return ics23.VerifyNonMembership(ics23.SmtSpec, root, &inner, q.Key)
	}
	return ics23.VerifyMembership(ics23.SmtSpec, root, &inner, q.Key, q.Value)
}

func main() {
	input := json.NewDecoder(os.Stdin)
	for {
		var q question
		if err := input.Decode(&q); err == io.EOF {
			return
		} else if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		fmt.Println(holds(q))
	}
}

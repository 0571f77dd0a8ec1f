/** Explains a delegator's vote that had no tokens. */
export function EmptyVote() {
  return (
    <p>
      This vote added nothing to the tally, because the voter had undelegated everything. It counts only if the voter
      delegates again before voting ends.
    </p>
  );
}

/** The uPOKT that a signer pays for a transaction, apart from the amounts, stakes and deposits that it moves. */
export interface Charges {
  /** The fixed fee of its messages and its size. */
  readonly fee: bigint;
  /** The price of the bytes that it adds to the state. */
  readonly stateGrowth: bigint;
  /** `add_service_fee`, if it adds a service. */
  readonly serviceFee: bigint;
}

/** The hex addresses that identify a position. */
export interface PositionKey {
  readonly validator: string;
  readonly delegator: string;
}

/** What the checkpointer needs to start. It has no configuration keys. */
export interface CheckpointerStart {
  readonly networkId: string;
  /** How far ahead the last valid height of a transaction may be. */
  readonly txWindowBlocks: number;
}

import type { TraceName } from '#actors/byron/traces.ts';

/** The actor's start parameters. */
export interface StorageStart {
  /** Absolute path of the database directory. */
  readonly database: string;
  /** Text of the genesis file. */
  readonly genesis: string;
  /** The fraction of the last k blocks that one genesis key may sign: 0.22, or more with few keys. */
  readonly signatureShare: number;
  /** Whether addresses carry the network magic. By default they do, except on mainnet. */
  readonly requiresMagic?: boolean | undefined;
  readonly traces?: readonly TraceName[];
}

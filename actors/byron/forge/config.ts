import type { Version } from '#actors/byron/chain/governance.ts';

/** The actor's start parameters. */
export interface ForgeStart {
  /** Text of the genesis file. */
  readonly genesis: string;
  /** Absolute paths of the delegate key and its delegation certificate. */
  readonly key_file: string;
  readonly certificate_file: string;
  /** The record of the last signed slot. It belongs with the key. */
  readonly record_file: string;
  /** The protocol version that forged blocks endorse. */
  readonly version: Version;
  readonly application: { readonly name: string; readonly version: number };
  /** The first epoch of the next era, if it is configured. No block is forged from then on. */
  readonly endEpoch?: number | undefined;
}

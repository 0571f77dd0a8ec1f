import type { Network } from '../cosmos/network.ts';

/** What a part of the scenario starts with. */
export interface Setup {
  readonly network: Network;
  /** The test chain with ibc-go 10. */
  readonly program: string;
  /** The relayer's key on Cosmos chains, and its address. */
  readonly keyFile: string;
  readonly relayerAddress: string;
  /** For the part's files. It does not exist yet. */
  readonly directory: string;
}

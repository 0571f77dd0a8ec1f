import { hasFeature, type Params } from '../governance/protocol-state.ts';
import { MAX_CHAIN_ID_BYTES } from './tendermint/client-state.ts';

/** Room for the largest IBC transaction beside a header and other transactions. */
const MIN_BLOCK_BYTES = 1_048_576;

/** The settings of the genesis file that IBC depends on. */
export interface IbcNetwork {
  readonly networkId: string;
  readonly maxBlockBytes: number;
}

/** Why this network cannot have the feature `ibc`; null if it can. */
export function findIbcObstacle({ networkId, maxBlockBytes }: IbcNetwork): string | null {
  if (networkId.length > MAX_CHAIN_ID_BYTES) return `IBC needs a chain_id of at most ${MAX_CHAIN_ID_BYTES} bytes`;
  return maxBlockBytes < MIN_BLOCK_BYTES ? `IBC needs a max_block_bytes of at least ${MIN_BLOCK_BYTES}` : null;
}

/**
 * True if blocks with these parameters can have IBC transactions. Earlier releases commit the activation of any
 * feature, so the ledger cannot refuse it on an unsuitable network. It has no effect there.
 */
export function isIbcEnabled(params: Params, network: IbcNetwork): boolean {
  return hasFeature(params, 'ibc') && findIbcObstacle(network) === null;
}

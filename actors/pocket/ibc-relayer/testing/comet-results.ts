import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '#test/support/pages.ts';

/**
 * Results by RPC method, recorded from CometBFT 0.38.27 with ibc-go 10.7 after a transfer of 5 uatom on channel-0. The
 * query proves that packet's commitment. Unrelated events and node details are cut.
 */
export const COMET_RESULTS: Readonly<Record<'status' | 'commit' | 'validators' | 'abci_query' | 'tx_search', unknown>> =
  JSON.parse(readFileSync(join(ROOT, 'actors/pocket/ibc-relayer/testing/comet-results.json'), 'utf8'));

import { formatParam } from '#api/text/params.ts';
import { shortEpochWarning, VALIDATOR_ALLOW_LIST, VOTE_WEIGHT } from '#chain/consensus/voting-rules.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { missedBlocksLimit } from '#chain/governance/downtime.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { protocolVersion } from '#chain/governance/protocol-state.ts';
import { integerParam } from '#chain/state/param-value.ts';
import type { PlacedHazard } from '#cli/client/review/findings.ts';
import { findParamRisks } from '#sdk/client/review/param-risks.ts';

/** The state that fits into the documented memory. */
const DOCUMENTED_STATE_BYTES = 2 ** 30;

/** Of all parameters, whether they were chosen or derived. */
export function findParamHazards({ params, voteWeight, blockInterval_ms: intervalMs }: Genesis): PlacedHazard[] {
  // Before protocol version 4, the weight is a setting, and there is no list.
  const all = new Map([[VOTE_WEIGHT, voteWeight], [VALIDATOR_ALLOW_LIST, ''], ...params]);
  return [...all]
    .filter(([name]) => name !== VALIDATOR_ALLOW_LIST)
    .flatMap(([name, value]) =>
      findParamRisks(name, all, intervalMs).map((hazard) => ({
        ...hazard,
        // The same number of blocks is another period at another interval.
        ...(PARAM_SPECS.get(name)?.unit === 'blocks' && { subject: `${hazard.subject}:${intervalMs}ms` }),
        place: `${name} is ${formatParam(name, value, intervalMs)}`,
      })),
    );
}

export function paramWarnings({ params }: Genesis): string[] {
  const missed = integerParam(params, 'validator_maximum_missed_blocks');
  const limit = missedBlocksLimit(protocolVersion(params), missed);
  return [
    shortEpochWarning(params),
    limit > missed && `validator_maximum_missed_blocks is ${missed}, but the ledger uses at least ${limit} blocks.`,
    Number(params.get('max_state_bytes')) > DOCUMENTED_STATE_BYTES &&
      'with this max_state_bytes, a full state needs more than the documented 4 GB of memory on every node.',
  ].flatMap((text) => (text ? `warning: ${text}` : []));
}

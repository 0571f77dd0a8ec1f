import { getGovernance } from '#api/routes/governance/governance.ts';
import { getHealth } from '#api/routes/node.ts';
import { DEFAULT_TOKEN } from '#chain/encoding/token-name.ts';
import { nativePath } from '#chain/ibc/packet.ts';
import { orNull } from '#runtime/errors.ts';
import type { PotorooChain } from '../io/potoroo-chain.ts';
import { type Checks, checkFunds, checkHead, type Purpose } from './finding.ts';

/** Everything that the relayer depends on in one Potoroo node. */
export function potorooChecks(chain: PotorooChain, purpose: Purpose): Checks {
  return {
    async node() {
      const { sync_state } = await chain.api.call(getHealth);
      const head = await chain.head();
      const result = checkHead(head, sync_state === 'sync_mode');
      // The genesis file can be large, so it is read only if it matters.
      return result[0] === 'warning' ? checkHead(head, false, Number((await chain.intervalsMs()).empty)) : result;
    },
    async feature() {
      const { features } = await chain.api.call(getGovernance, {});
      if (features.some(({ name, enabled }) => name === 'ibc' && enabled)) return ['ok', 'ibc is on'];
      return ['failed', 'The feature ibc is off. Its owner can turn it on with `potoroo governance feature`.'];
    },
    async checkpoints() {
      const latest = await orNull(chain.latestHeader(), 'CHECKPOINT_NOT_FOUND');
      if (latest !== null) return ['ok', `the latest is at height ${latest.header.height}`];
      return ['warning', 'The node has no checkpoint yet. Nothing is relayed until the validators sign one.'];
    },
    async balance() {
      const funds = await orNull(chain.funds(), 'PARAM_NOT_FOUND');
      if (funds === null) return ['warning', 'The fee is unknown while the feature ibc is off.'];
      const { token = DEFAULT_TOKEN } = await chain.api.call(getHealth);
      return checkFunds({ ...funds, denom: nativePath(token) }, purpose);
    },
  };
}

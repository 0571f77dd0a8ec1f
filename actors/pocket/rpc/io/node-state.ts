import type { Peer } from '../../../../runtime/actor/actor.ts';
import type { MainProtocol } from '../../../../runtime/actor/main-protocol.ts';
import type { Clock } from '../../../../runtime/clock.ts';
import { toErrorRecord } from '../../../../runtime/errors.ts';
import type { Health } from '../../api/routes/node.ts';
import { openNetworkWarning } from '../../chain/governance/voting-rules.ts';
import type { ConsensusProtocol, ConsensusState } from '../../consensus/protocol.ts';
import type { P2pProtocol } from '../../p2p/protocol.ts';
import type { PersistenceProtocol } from '../../persistence/protocol.ts';
import type { DeliveryStatus, UtilityProtocol } from '../../utility/protocol.ts';
import { cached } from '../core/cached.ts';
import { computeHealth, type ProbeResult } from '../core/health.ts';
import type { Serializable } from '../core/json.ts';
import type { OwnValidator } from '../core/validator-status.ts';
import type { Database } from './database.ts';
import { createValidatorReader } from './own-validator.ts';
import type { Queries } from './queries.ts';

/** Probes and load balancers request health many times per second. They share one result for this long. */
const HEALTH_CACHE_MS = 250;
/** The round can change many times per second, but clients have no use for fresher data than this. */
const STATE_CACHE_MS = 50;
/** An actor that does not respond to a probe within this time is unhealthy. */
export const HEALTH_TIMEOUT_MS = 1_000;
/** Utility can be busy with a large block, and readiness does not depend on its response. */
const DELIVERY_TIMEOUT_MS = 250;
/** Warnings rarely change, and need the whole validator set. */
const WARNINGS_CACHE_MS = 5_000;

export interface StateParts {
  readonly networkId: string;
  readonly addressPrefix: string;
  readonly skipUpgrades?: readonly number[] | undefined;
  readonly clock: Clock;
  readonly consensus: Peer<ConsensusProtocol>;
  readonly p2p: Peer<P2pProtocol>;
  readonly persistence: Peer<PersistenceProtocol>;
  readonly utility: Peer<UtilityProtocol>;
  readonly supervisor: Peer<MainProtocol>;
  readonly queries: Queries;
  readonly database: Pick<Database, 'standbys'>;
}

/** The state that other actors report, cached for all callers. */
export interface NodeState {
  health(): Promise<Serializable<Health>>;
  consensus(): Promise<ConsensusState>;
}

export function createNodeState(parts: StateParts): NodeState {
  const { clock, consensus } = parts;
  const validator = latestValidator(parts);
  const delivery = latestDelivery(parts);
  const warnings = cached(clock, WARNINGS_CACHE_MS, () => askWarnings(parts));
  return {
    health: cached(clock, HEALTH_CACHE_MS, async () => {
      const [health, found] = await Promise.all([askHealth(parts, validator, delivery()), warnings().catch(() => [])]);
      return {
        ...health,
        network_id: parts.networkId,
        address_prefix: parts.addressPrefix,
        ...(found.length > 0 && { warnings: found }),
      };
    }),
    consensus: cached(clock, STATE_CACHE_MS, () => consensus.ask('state', {})),
  };
}

async function askWarnings({ persistence }: StateParts): Promise<string[]> {
  const options = { timeoutMs: HEALTH_TIMEOUT_MS };
  const [{ validators }, { params }] = await Promise.all([
    persistence.ask('tip', {}, options),
    persistence.ask('params', { at: null }, options),
  ]);
  const hasOneVoteEach = validators.every(({ power }) => power === 1n);
  const warning = hasOneVoteEach ? openNetworkWarning(new Map(params), validators.length) : null;
  return warning === null ? [] : [warning];
}

type ValidatorLookup = (address: string) => Promise<OwnValidator | null>;

/** Reads the node's own validator. If the read fails or is slow, the last result stands, so that a problem does not flicker. */
function latestValidator({ clock, queries }: StateParts): ValidatorLookup {
  const read = createValidatorReader(clock, queries);
  let latest: OwnValidator | null = null;
  return (address) =>
    new Promise((resolve) => {
      const cancel = clock.after(HEALTH_TIMEOUT_MS, () => resolve(latest));
      void toProbeResult(read(address)).then((found) => {
        if ('answer' in found) latest = found.answer;
        cancel();
        resolve(latest);
      });
    });
}

/** Asks utility about the accepted transactions. If it does not respond, the last result stands. */
function latestDelivery({ utility }: StateParts): () => Promise<DeliveryStatus | null> {
  let latest: DeliveryStatus | null = null;
  return async () => {
    latest = await utility.ask('delivery', {}, { timeoutMs: DELIVERY_TIMEOUT_MS }).catch(() => latest);
    return latest;
  };
}

/** Queries every component and the supervisor. */
async function askHealth(
  parts: StateParts,
  validator: ValidatorLookup,
  delivery: Promise<DeliveryStatus | null>,
): Promise<Serializable<Health>> {
  const { queries, consensus, p2p, persistence, supervisor } = parts;
  const options = { timeoutMs: HEALTH_TIMEOUT_MS };
  const pending = {
    database: toProbeResult(queries.latest()),
    consensus: toProbeResult(consensus.ask('state', {}, options)),
    p2p: toProbeResult(p2p.ask('peers', {}, options)),
    // It may be slow during a large block. Only a reported fault counts; the supervisor covers liveness.
    persistence: persistence.ask('health', {}, options).catch(() => ({ fault: '' })),
    params: persistence.ask('params', { at: null }, options).then(
      ({ params, stateBytes }) => ({ params: new Map(params), stateBytes }),
      () => ({ params: null }),
    ),
    supervisor: toProbeResult(supervisor.ask('status', {}, options)),
  };
  const [database, network] = [await pending.database, await pending.p2p];
  // The address comes from the certificate that p2p holds, so it is known with a remote signer too.
  const address = 'answer' in database && 'answer' in network ? network.answer.self.address : '';
  return computeHealth({
    database,
    validator: address === '' ? null : await validator(address),
    consensus: await pending.consensus,
    p2p: network,
    persistence: await pending.persistence,
    ...(await pending.params),
    skipUpgrades: parts.skipUpgrades,
    delivery: await delivery,
    standbys: parts.database.standbys,
    supervisor: await pending.supervisor,
  });
}

function toProbeResult<T>(pending: Promise<T>): Promise<ProbeResult<T>> {
  return pending.then(
    (answer) => ({ answer }),
    (error: unknown) => {
      const { code, message } = toErrorRecord(error);
      // This state can last, and the message tells the operator what to fix.
      return { code: code === 'CONSENSUS_STARTING' ? `${code}: ${message}` : code };
    },
  );
}

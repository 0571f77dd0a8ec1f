import type { ConsensusState } from '#actors/pocket/consensus/protocol.ts';
import { isForeignOutput } from '#actors/pocket/relay/chain/output-monitor.ts';
import type { DeliveryStatus } from '#actors/pocket/utility/protocol.ts';
import { DEFAULT_TIMING } from '#api/client/lifetime.ts';
import { renderReason } from '#api/health-reason.ts';
import { type Health, USUAL_EMPTY_INTERVAL_MS } from '#api/routes/node.ts';
import { DEFAULT_TOKEN, renameToken } from '#chain/encoding/token-name.ts';
import { cached } from '../core/cached.ts';
import { canServeQueries, computeHealth, type NodeHealth } from '../core/health/health.ts';
import { probe, toProbeResult } from '../core/health/probe.ts';
import type { OwnValidator } from '../core/health/validator-status.ts';
import { networkWarnings, otherNetworkWarnings, standbyWarnings } from '../core/health/warnings.ts';
import type { Serializable } from '../core/json.ts';
import type { ApiContext } from './context.ts';
import { createValidatorReader, type ValidatorReader } from './own-validator.ts';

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

/** The state that other actors report, cached for all callers. */
export interface NodeState {
  health(): Promise<Serializable<Health>>;
  canServeQueries(): Promise<boolean>;
  consensus(): Promise<ConsensusState>;
}

export function createNodeState(context: ApiContext): NodeState {
  const { clock, consensus } = context;
  const validator = latestValidator(context);
  const delivery = latestDelivery(context);
  const warnings = cached(clock, WARNINGS_CACHE_MS, () => askWarnings(context));
  const inOwnToken = (text: string): string => renameToken(text, context.token);
  const report = cached(clock, HEALTH_CACHE_MS, async () => {
    const [{ otherNetworks, ...health }, found] = await Promise.all([
      askHealth(context, validator, delivery()),
      warnings().catch(() => []),
    ]);
    const all = [
      ...standbyWarnings(health.signer_role),
      ...otherNetworkWarnings(context.networkId, otherNetworks),
      ...found.map(inOwnToken),
    ];
    const response: Serializable<Health> = {
      ...health,
      reasons: health.reasons.map(renderReason).map(inOwnToken),
      network_id: context.networkId,
      address_prefix: context.addressPrefix,
      ...(context.token !== DEFAULT_TOKEN && { token: context.token }),
      ...unusualTiming(context),
      ...(!context.config.diagnostics && { diagnostics: false }),
      ...(all.length > 0 && { warnings: all }),
    };
    return { response, servesQueries: canServeQueries(health) };
  });
  return {
    health: async () => (await report()).response,
    canServeQueries: async () => (await report()).servesQueries,
    consensus: cached(clock, STATE_CACHE_MS, () => consensus.ask('state', {})),
  };
}

function unusualTiming({
  txWindowBlocks,
  blockIntervalMs,
  emptyBlockIntervalMs,
}: ApiContext): Pick<Health, 'tx_window_blocks' | 'block_interval_ms' | 'empty_block_interval_ms'> {
  return {
    ...(txWindowBlocks !== DEFAULT_TIMING.txWindowBlocks && { tx_window_blocks: txWindowBlocks }),
    ...(blockIntervalMs !== DEFAULT_TIMING.blockIntervalMs && { block_interval_ms: blockIntervalMs }),
    ...(emptyBlockIntervalMs !== USUAL_EMPTY_INTERVAL_MS && { empty_block_interval_ms: emptyBlockIntervalMs }),
  };
}

async function askWarnings({ persistence }: ApiContext): Promise<string[]> {
  const options = { timeoutMs: HEALTH_TIMEOUT_MS };
  const [{ validators }, { params }] = await Promise.all([
    persistence.ask('tip', {}, options),
    persistence.ask('params', { at: null }, options),
  ]);
  return networkWarnings(new Map(params), validators);
}

/** Reads the node's own validator. If that fails or is slow, the last result stands, so a problem does not flicker. */
function latestValidator({ clock, queries, outputAddresses }: ApiContext): ValidatorReader {
  const read = createValidatorReader(clock, queries, (address, output) =>
    isForeignOutput(address, output, outputAddresses),
  );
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
function latestDelivery({ utility }: ApiContext): () => Promise<DeliveryStatus | null> {
  let latest: DeliveryStatus | null = null;
  return async () => {
    latest = await utility.ask('delivery', {}, { timeoutMs: DELIVERY_TIMEOUT_MS }).catch(() => latest);
    return latest;
  };
}

/** Queries every component and the supervisor. */
async function askHealth(
  context: ApiContext,
  validator: ValidatorReader,
  delivery: Promise<DeliveryStatus | null>,
): Promise<NodeHealth & { readonly otherNetworks: readonly string[] }> {
  const { clock, queries, consensus, p2p, persistence, supervisor } = context;
  const options = { timeoutMs: HEALTH_TIMEOUT_MS };
  const pending = {
    database: toProbeResult(queries.latest()),
    consensus: probe(clock, HEALTH_TIMEOUT_MS, (patient) => consensus.ask('state', {}, patient)),
    p2p: probe(clock, HEALTH_TIMEOUT_MS, (patient) => p2p.ask('peers', {}, patient)),
    // It may be slow during a large block. Only a reported fault counts; the supervisor covers liveness.
    persistence: persistence.ask('health', {}, options).catch(() => ({ fault: null })),
    params: persistence.ask('params', { at: null }, options).then(
      ({ params, stateBytes }) => ({ params: new Map(params), stateBytes }),
      () => ({ params: null }),
    ),
    supervisor: probe(clock, HEALTH_TIMEOUT_MS, (patient) => supervisor.ask('status', {}, patient)),
  };
  const [database, network] = [await pending.database, await pending.p2p];
  // The address comes from the certificate that p2p holds, so it is known with a remote signer too.
  const address = 'answer' in database && 'answer' in network ? network.answer.self.address : '';
  const health = computeHealth({
    database,
    validator: address === '' ? null : await validator(address),
    consensus: await pending.consensus,
    p2p: network,
    persistence: await pending.persistence,
    ...(await pending.params),
    skipUpgrades: context.skipUpgrades,
    delivery: await delivery,
    standbys: context.database.standbys,
    supervisor: await pending.supervisor,
  });
  return { ...health, otherNetworks: 'answer' in network ? network.answer.otherNetworks : [] };
}

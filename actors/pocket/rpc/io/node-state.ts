import type { ConsensusState } from '#actors/pocket/consensus/protocol.ts';
import { isForeignOutput } from '#actors/pocket/relay/chain/output-monitor.ts';
import type { DeliveryStatus } from '#actors/pocket/utility/protocol.ts';
import { renderReason } from '#api/health-reason.ts';
import type { Health } from '#api/routes/node.ts';
import { DEFAULT_TOKEN, renameToken } from '#chain/encoding/token-name.ts';
import { cached } from '../core/cached.ts';
import {
  answered,
  canServeQueries,
  computeHealth,
  type NodeHealth,
  type ProbeResult,
  type ProbeResults,
} from '../core/health/health.ts';
import { lastingProbe, probe, toProbeResult } from '../core/health/probe.ts';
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
  const terms = latestTerms(context);
  const warnings = cached(clock, WARNINGS_CACHE_MS, () => askWarnings(context));
  const inOwnToken = (text: string): string => renameToken(text, context.token);
  const report = cached(clock, HEALTH_CACHE_MS, async () => {
    const [{ otherNetworks, ...health }, found] = await Promise.all([
      askHealth(context, validator, delivery(), terms()),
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
      tx_window_blocks: context.txWindowBlocks,
      block_interval_ms: context.blockIntervalMs,
      empty_block_interval_ms: context.emptyBlockIntervalMs,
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

async function askWarnings({ persistence }: ApiContext): Promise<string[]> {
  const options = { timeoutMs: HEALTH_TIMEOUT_MS };
  const [{ validators }, { params }] = await Promise.all([
    persistence.ask('tip', {}, options),
    persistence.ask('params', { at: null }, options),
  ]);
  return networkWarnings(new Map(params), validators);
}

/** Reads the node's own validator. */
function latestValidator({ clock, queries, outputAddresses }: ApiContext): ValidatorReader {
  const read = createValidatorReader(clock, queries, (address, output) =>
    isForeignOutput(address, output, outputAddresses),
  );
  const latest = lastingProbe<OwnValidator | null>(clock, HEALTH_TIMEOUT_MS);
  return async (address) => answered(await latest(() => read(address))) ?? null;
}

/** Asks utility about the accepted transactions. */
function latestDelivery({ clock, utility }: ApiContext): () => Promise<DeliveryStatus | null> {
  const latest = lastingProbe<DeliveryStatus>(clock, DELIVERY_TIMEOUT_MS);
  return async () => answered(await latest((patient) => utility.ask('delivery', {}, patient))) ?? null;
}

type Terms = Pick<ProbeResults, 'params' | 'stateBytes'>;

/** Asks persistence for the parameters at the tip, which give the protocol version and the prices. */
function latestTerms({ clock, persistence }: ApiContext): () => Promise<ProbeResult<Terms>> {
  const latest = lastingProbe<Terms>(clock, HEALTH_TIMEOUT_MS);
  return () =>
    latest(async (patient) => {
      const { params, stateBytes } = await persistence.ask('params', { at: null }, patient);
      return { params: new Map(params), stateBytes };
    });
}

/** Queries every component and the supervisor. */
async function askHealth(
  context: ApiContext,
  validator: ValidatorReader,
  delivery: Promise<DeliveryStatus | null>,
  pendingTerms: Promise<ProbeResult<Terms>>,
): Promise<NodeHealth & { readonly otherNetworks: readonly string[] }> {
  const { clock, queries, consensus, p2p, persistence, supervisor } = context;
  const options = { timeoutMs: HEALTH_TIMEOUT_MS };
  const pending = {
    database: toProbeResult(queries.latest()),
    consensus: probe(clock, HEALTH_TIMEOUT_MS, (patient) => consensus.ask('state', {}, patient)),
    p2p: probe(clock, HEALTH_TIMEOUT_MS, (patient) => p2p.ask('peers', {}, patient)),
    // It may be slow during a large block. Only a reported fault counts; the supervisor covers liveness.
    persistence: persistence.ask('health', {}, options).catch(() => ({ fault: null })),
    supervisor: probe(clock, HEALTH_TIMEOUT_MS, (patient) => supervisor.ask('status', {}, patient)),
  };
  const [database, network, terms] = [await pending.database, await pending.p2p, await pendingTerms];
  const { fault } = await pending.persistence;
  // The address comes from the certificate that p2p holds, so it is known with a remote signer too.
  const address = 'answer' in database && 'answer' in network ? network.answer.self.address : '';
  const health = computeHealth({
    database,
    validator: address === '' ? null : await validator(address),
    consensus: await pending.consensus,
    p2p: network,
    // A client would take a ready node without prices for one of an early protocol version, and set no maximum fee.
    persistence: { fault: fault ?? ('code' in terms ? { code: terms.code, detail: '' } : null) },
    ...(answered(terms) ?? { params: null }),
    skipUpgrades: context.skipUpgrades,
    delivery: await delivery,
    standbys: context.database.standbys,
    supervisor: await pending.supervisor,
  });
  return { ...health, otherNetworks: 'answer' in network ? network.answer.otherNetworks : [] };
}

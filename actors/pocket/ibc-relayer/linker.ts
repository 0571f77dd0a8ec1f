import type { ClientState } from '#chain/gen/ibc/tendermint_pb.ts';
import { knownSpecs } from '#chain/ibc/ics23/specs.ts';
import type { IbcMessage } from '#chain/ibc/messages.ts';
import { heightOf } from '#chain/ibc/tendermint/height.ts';
import { toNs } from '#chain/ibc/tendermint/time.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import type { Link, LinkEnd } from './config.ts';
import type { Chain, CreatedIds } from './core/chain.ts';
import {
  choosePeriods,
  createClientMessage,
  type GivenPeriods,
  needsRefresh,
  type TrustPeriods,
} from './core/client.ts';
import { endKey, initMessage, type Layer, nextStep, replyMessage, type Step, stateOfEnd } from './core/handshake.ts';
import { invalidResponse } from './core/untrusted.ts';
import { poll } from './io/poll.ts';
import { LightClient } from './light-client.ts';
import type { ChainSource } from './relayer.ts';
import { sendMessages } from './send-batch.ts';

/** The time for a header that covers the previous step. */
const PROOF_TIMEOUT_MS = 120_000;
/** A chain that has no such header after this time may be idle, and is woken. */
const WAKE_AFTER_MS = 15_000;
/** The wait for a transaction of an interrupted run. If it is committed later, it leaves an unused ID behind. */
const PENDING_TIMEOUT_MS = 15_000;
/** A handshake has four steps. More means that an endpoint does not show what it has committed. */
const MAX_STEPS = 8;
/** A node that has just started, or just activated IBC, answers with these until its next checkpoint. */
const NOT_YET = ['CHECKPOINT_NOT_FOUND', 'PROOF_PRUNED'];

export interface LinkOptions {
  /** The default is half of each chain's unstaking time. */
  readonly trustingPeriodNs?: bigint | undefined;
  /** For a chain that does not tell its own. */
  readonly unbondingPeriodNs?: bigint | undefined;
  /** The default is a minute. */
  readonly clockDriftNs?: bigint | undefined;
  /** Called for each new ID, and for the transaction that will create it, so that a handshake can be resumed. */
  save(link: Link): void;
  report(progress: string): void;
}

/** Opens whatever the link lacks: clients, connection, channel. Each step follows from the state of both chains. */
export async function completeLink(start: Link, chains: ChainSource, options: LinkOptions): Promise<Link> {
  const link = structuredClone(start);
  const hosts = { a: chains.get(link.a.chain), b: chains.get(link.b.chain) };
  const record = (side: Step['side'], kind: keyof CreatedIds, id: string): void => {
    link[side][kind] = id;
    delete link[side].pending_tx;
    options.save(link);
    options.report(`created ${id} on ${hosts[side].name}`);
  };

  const rememberFor = (side: Step['side']) => (hash: string) => {
    link[side].pending_tx = hash;
    options.save(link);
  };

  for (const side of ['a', 'b'] as const) {
    const { pending_tx: hash, ...end } = link[side];
    const kind = (['client', 'connection', 'channel'] as const).find((kind) => end[kind] === undefined);
    link[side] = end;
    if (hash === undefined || kind === undefined) continue;
    const id = (await poll(async () => (await hosts[side].createdBy(hash)) ?? undefined, PENDING_TIMEOUT_MS))?.[kind];
    if (id !== undefined) record(side, kind, id);
  }

  // Both periods are checked before the first fee is paid.
  const lacking = (['a', 'b'] as const).filter((side) => link[side].client === undefined);
  const periods = await Promise.all(
    lacking.map((side) =>
      periodsFor(hosts[opposite(side)], options.trustingPeriodNs, {
        assumedNs: options.unbondingPeriodNs,
        clockDriftNs: options.clockDriftNs,
      }),
    ),
  );
  for (const [i, side] of lacking.entries()) {
    options.report(`creating a client of ${hosts[opposite(side)].name} on ${hosts[side].name}`);
    const client = await createClient(hosts[side], hosts[opposite(side)], periods[i]!, { onSent: rememberFor(side) });
    record(side, 'client', client);
  }

  for (const layer of ['connection', 'channel'] as const) {
    for (let steps = 0; ; steps++) {
      const states = await Promise.all([readState(hosts.a, layer, link.a), readState(hosts.b, layer, link.b)]);
      const step = nextStep(...states);
      if (step === 'done') break;
      if (step === 'stuck' || steps === MAX_STEPS) {
        const problem = `The ${layer} cannot be opened from the states ${states.join(' and ')}`;
        throw new CodedError(
          'IBC_LINK_INVALID',
          `${problem}. Check that both nodes are in sync. If they are, keep a copy of ibc.json, take the link out of it, and link again.`,
        );
      }
      const { side, name } = step;
      options.report(`${layer} handshake: ${name} on ${hosts[side].name}`);
      const client = new LightClient(hosts[side], hosts[opposite(side)], link[side].client!);
      const createsId = name === 'init' || name === 'try';
      const messages = await messagesOfStep(client, layer, name, link[side], link[opposite(side)]);
      const created = await client.submit(messages, createsId ? rememberFor(side) : undefined);
      if (createsId) record(side, layer, requireId(created, layer));
    }
  }
  return link;
}

/**
 * @param given its `assumedNs` is the unbonding period of a chain that does not tell its own
 * @throws IBC_TRUSTING_PERIOD, IBC_UNBONDING_UNKNOWN
 */
export async function periodsFor(
  source: Chain,
  trustingPeriodNs: bigint | undefined,
  given: GivenPeriods & { readonly assumedNs?: bigint | undefined } = {},
): Promise<TrustPeriods> {
  const { assumedNs = given.unbondingNs } = given;
  const ownNs = await source.unbondingPeriodNs().catch((error: unknown) => {
    if (assumedNs === undefined || !hasCode(error, 'IBC_UNBONDING_UNKNOWN')) throw error;
    return assumedNs;
  });
  return choosePeriods(source.name, ownNs, trustingPeriodNs, given);
}

/** Creates a client that can replace this one, and returns its ID. @throws IBC_LINK_INVALID, IBC_TRUSTING_PERIOD */
export async function createSubstitute(old: LightClient, trustingPeriodNs?: bigint): Promise<string> {
  const { host, source } = old;
  const { state } = await old.load();
  // The chain ID may differ, because a chain that restarts gets a new one.
  if (knownSpecs(state.proofSpecs) !== knownSpecs(source.proofSpecs)) {
    throw new CodedError(
      'IBC_LINK_INVALID',
      `${old.id} on ${host.name} follows another kind of chain than ${source.name}.`,
    );
  }
  const given = { unbondingNs: toNs(state.unbondingPeriod), oldTrustingNs: toNs(state.trustingPeriod) };
  return createClient(host, source, await periodsFor(source, trustingPeriodNs, given), { like: state });
}

/** Creates a client of `source` on `host`, and returns its ID. It trusts the header from the source's endpoint. */
export async function createClient(
  host: Chain,
  source: Chain,
  periods: TrustPeriods,
  { like, onSent }: { like?: ClientState; onSent?: (hash: string) => void } = {},
): Promise<string> {
  let firstHeight: bigint | undefined;
  const { header } = await waitFor(source, async () => {
    const latest = await source.latestHeader();
    const { height, time } = latest.header;
    firstHeight ??= height;
    // The last header of an idle chain could give a client that is about to expire.
    if (height === firstHeight && needsRefresh(toNs(time), periods.trustingNs, source.nowNs())) return undefined;
    // The first header of a Cosmos chain may have no app hash.
    return height > 1n ? latest : undefined;
  });
  const message = createClientMessage(header, source.proofSpecs, periods, like);
  return requireId(await sendMessages(host, [message], onSent), 'client');
}

function opposite(side: Step['side']): Step['side'] {
  return side === 'a' ? 'b' : 'a';
}

function requireId(created: CreatedIds, kind: keyof CreatedIds): string {
  const id = created[kind];
  if (id === undefined) throw invalidResponse(`it does not name the new ${kind}`);
  return id;
}

async function readState(chain: Chain, layer: Layer, end: LinkEnd): Promise<number> {
  const id = end[layer];
  if (id === undefined) return 0;
  const value = await chain.read(endKey(layer, id));
  if (value !== null) return stateOfEnd(layer, value);
  throw new CodedError(
    'IBC_LINK_INVALID',
    `${chain.name} has no ${id}. Check its URL, and that its node is in sync. Only if the chain was reset, take the link out of ibc.json.`,
  );
}

async function messagesOfStep(
  client: LightClient,
  layer: Layer,
  step: Step['name'],
  own: LinkEnd,
  other: LinkEnd,
): Promise<IbcMessage[]> {
  if (step === 'init') return [initMessage(layer, own, other)];
  const wanted = await readState(client.source, layer, other);
  return waitFor(client.source, async (): Promise<IbcMessage[] | undefined> => {
    const view = await client.loadActive();
    const { signedHeader, values } = await client.prove([endKey(layer, other[layer]!)]);
    const { value, proof } = values[0]!;
    if (value === null || stateOfEnd(layer, value) !== wanted) return undefined;
    const proofHeight = heightOf(signedHeader.header.chainId, signedHeader.header.height);
    const reply = replyMessage(layer, step, own, other, { value, proof, proofHeight });
    return [...(await client.updatesTo(view, signedHeader)), reply];
  });
}

async function waitFor<T>(source: Chain, check: () => Promise<T | undefined>): Promise<T> {
  const ignoreNotYet = (error: unknown): undefined => {
    if (!NOT_YET.some((code) => hasCode(error, code))) throw error;
  };
  const wait = (timeoutMs: number): Promise<T | undefined> => poll(() => check().catch(ignoreNotYet), timeoutMs);
  const found = (await wait(WAKE_AFTER_MS)) ?? (await source.wake().then(() => wait(PROOF_TIMEOUT_MS)));
  if (found !== undefined) return found;
  const problem = `${source.name} produced no new signed header in ${PROOF_TIMEOUT_MS / 1_000} s`;
  throw new CodedError(
    'IBC_HEADER_UNAVAILABLE',
    `${problem}. Check that it runs and has IBC, then repeat the command.`,
  );
}

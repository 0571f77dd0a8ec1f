import { setTimeout as sleep } from 'node:timers/promises';
import { type Random, seededRandom } from '#runtime/random.ts';
import { fetchJson } from '#test/support/http.ts';
import { CLAIM_OPEN, SESSION, sessionOf } from '../relay-chain.ts';
import { type Deployment, firstRelay, SERVICE } from './deployment.ts';
import type { Failure } from './requests.ts';

const KINDS = ['backend', 'servicer', 'gateway', 'node', 'stall'] as const;
type Kind = (typeof KINDS)[number];

/** A period during which one part was down. */
export interface Outage {
  readonly kind: Kind;
  readonly fromMs: number;
  readonly toMs: number;
}

const MAX_BLOCKS_BETWEEN = 4;
const MAX_DOWNTIME_MS = 1_000;
/** Long enough for a miner to make a claim that it should delay. */
const CLAIM_MS = 1_500;
/** The block of a session from which a fault begins: when the claims of the last one arrive, or just before its end. */
const POSITIONS: Partial<Record<Kind, number>> = { node: CLAIM_OPEN - SESSION, stall: SESSION - 5 };

/**
 * Kills and restarts each part in turn, at seeded heights. It also suspends the backend.
 * @param underLoad resolves when more requests have ended
 */
export async function injectFaults(
  deployment: Deployment,
  { seed, blows }: { readonly seed: number; readonly blows: number },
  underLoad: () => Promise<void>,
): Promise<Outage[]> {
  const { chain } = deployment;
  const random = seededRandom(BigInt(seed));
  const outages: Outage[] = [];
  for (let index = 0; index < blows; index++) {
    const kind = KINDS[index % KINDS.length]!;
    const [height, position] = [await chain.height(), POSITIONS[kind]];
    const blocks =
      position === undefined
        ? random.fraction() * MAX_BLOCKS_BETWEEN
        : (position + SESSION - (height % SESSION)) % SESSION;
    await chain.advanceTo(height + blocks, underLoad);
    const fromMs = performance.now();
    await (kind === 'stall' ? stall(deployment) : killAndStart(deployment, kind, random));
    const toMs = performance.now();
    console.log(`${index + 1}: ${kind} was down for ${((toMs - fromMs) / 1e3).toFixed(1)} s`);
    outages.push({ kind, fromMs, toMs });
    if (kind === 'gateway') await firstRelay(deployment.url);
    await underLoad();
  }
  return outages;
}

/** The requests in flight are answered only when the claim window of their session is open. */
function stall({ backend, chain, homes }: Deployment): Promise<void> {
  type Health = { services: Record<string, { calls: number }> };
  const isHolding = async (): Promise<boolean> => {
    const all = await Promise.all(homes.map(({ url }) => fetchJson<Health>(`${url}/v1/health`)));
    return all.some(({ services }) => services[SERVICE]!.calls > 0);
  };
  return backend.suspendDuring(async () => {
    const held = () => chain.network.until('a request at the backend', isHolding);
    await chain.advanceTo(sessionOf(await chain.height()) + CLAIM_OPEN, held);
    await sleep(CLAIM_MS);
  });
}

async function killAndStart(deployment: Deployment, kind: Exclude<Kind, 'stall'>, random: Random): Promise<void> {
  const { servicers, backend, gateway, chain } = deployment;
  const downtimeMs = random.fraction() * MAX_DOWNTIME_MS;
  if (kind === 'node') {
    // The node that the servicers and the gateway use.
    await chain.network.control('kill', 1);
    await chain.network.control('start', 1);
    // A miner repeats a failed submission only at the next block.
    await chain.network.advance();
    return;
  }
  const servicer = servicers[Math.floor(random.fraction() * servicers.length)]!;
  const part = { backend, gateway, servicer }[kind];
  await part.end('SIGKILL');
  await sleep(downtimeMs);
  await part.start();
}

/** The errors that each kind of outage may cause, according to docs/relays. */
const EXPLAINS: Readonly<Record<Kind, (failure: Failure) => boolean>> = {
  gateway: ({ what }) => what.startsWith('connection: '),
  backend: ({ what }) => what.startsWith('502 ') && what.includes('GATEWAY_NO_ANSWER'),
  // A read is retried on another servicer.
  servicer: ({ what, writes }) => writes && what.startsWith('502 ') && what.includes('GATEWAY_NO_ANSWER'),
  node: () => false,
  stall: () => false,
};

export function isExplained(failure: Failure, outages: readonly Outage[]): boolean {
  return outages.some(
    ({ kind, fromMs, toMs }) => failure.fromMs < toMs && failure.toMs > fromMs && EXPLAINS[kind](failure),
  );
}

import type { IncomingMessage } from 'node:http';
import type { Backend } from '#actors/pocket/relay/backend/backend.ts';
import type { BalanceMonitor } from '#actors/pocket/relay/chain/balance-monitor.ts';
import type { ChainView } from '#actors/pocket/relay/chain/chain-view.ts';
import type { StakeMonitor } from '#actors/pocket/relay/chain/stake-monitor.ts';
import type { ServerReply } from '#runtime/io/http/server.ts';
import type { RelayStore } from './relay-store.ts';

const ROUTE = /^\/v1\/(?:(health)|ready(?:\/([0-9A-Za-z]{4}))?)(?:\?|$)/;
const JSON_HEADERS = ['content-type', 'application/json; charset=utf-8', 'cache-control', 'no-store'];

export interface StatusSources {
  readonly backends: ReadonlyMap<string, Backend>;
  readonly chain: Pick<ChainView, 'height' | 'ageMs'>;
  readonly maxAgeMs: number;
  readonly stakes: StakeMonitor;
  readonly balances: Pick<BalanceMonitor, 'lowKeys'>;
  readonly store: Pick<RelayStore, 'problem'>;
}

/** Answers `/v1/health` and `/v1/ready[/<service>]`, and nothing else. They are public, so they name no backend. */
export function answerStatus({ method, url = '' }: IncomingMessage, sources: StatusSources): ServerReply | null {
  const match = method === 'GET' || method === 'HEAD' ? ROUTE.exec(url) : null;
  if (match === null) return null;
  if (match[1] !== undefined) return jsonReply(200, healthOf(sources));
  const readiness = readinessOf(sources, match[2]);
  return jsonReply(readiness.ready ? 200 : 503, readiness);
}

function healthOf({ backends, stakes }: StatusSources): object {
  const services = Object.fromEntries([...backends].map(([id, { calls }]) => [id, { calls }]));
  return { live: true, servicers: [...stakes.statuses.keys()], services };
}

/** Stakes and balances do not count: a relayer must be reachable before the first session of a new stake begins. */
export function readinessOf(
  { backends, chain, maxAgeMs, stakes, balances, store }: StatusSources,
  only: string | undefined,
) {
  const isKnown = chain.height >= 0n;
  const node = {
    ready: isKnown && chain.ageMs <= maxAgeMs,
    height: Number(chain.height),
    block_age_ms: isKnown ? Math.max(0, Math.round(chain.ageMs)) : null,
  };
  const canServe = node.ready && store.problem === null;
  const ids = only === undefined ? [...backends.keys(), ...stakes.findServicesWithoutBackend()] : [only];
  const services = ids.map((id) => {
    const { health = { state: 'missing', cause: '' }, calls = 0, streams = 0 } = backends.get(id) ?? {};
    const backend = { state: health.state, cause: health.cause, calls, streams };
    return [id, { ready: canServe && backend.state === 'up', backend }] as const;
  });
  return {
    ready: services.length > 0 && services.every(([, { ready }]) => ready),
    node,
    store: { ready: store.problem === null, cause: store.problem ?? '' },
    services: Object.fromEntries(services),
    servicers: Object.fromEntries(stakes.statuses),
    low_balance: [...balances.lowKeys],
  };
}

function jsonReply(status: number, json: object): ServerReply {
  return { status, headers: JSON_HEADERS, body: Buffer.from(JSON.stringify(json)) };
}

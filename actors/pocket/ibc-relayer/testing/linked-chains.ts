/** Two ledgers in memory, and a relayer between them. */
import assert from 'node:assert/strict';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { ALICE, BOB } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { voucherDenom } from '#chain/ibc/packet.ts';
import { escrowKey } from '#chain/ibc/paths.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import type { MessageTransfer } from '#chain/transactions/messages.ts';
import { type Clock, systemClock } from '#runtime/clock.ts';
import type { Link } from '../config.ts';
import { LightClient } from '../light-client.ts';
import { completeLink } from '../linker.ts';
import { ibcRelayerMetrics } from '../metrics.ts';
import { Relayer, type RelayerConfig } from '../relayer.ts';
import { LedgerChain } from './ledger-chain.ts';

export const DAY_MS = 86_400_000n;
export const CLIENT = '07-tendermint-0';
export const VOUCHER = voucherDenom('transfer/channel-0/upokt');
export const UNLINKED: Link = { a: { chain: 'a-1' }, b: { chain: 'b' } };
export const QUIET = { save: () => undefined, report: () => undefined };

/** Its timers fire at once, and move it forward. */
function hastyClock(): Clock {
  let nowMs = 0;
  const after = (delayMs: number, callback: () => void): (() => void) => {
    nowMs += delayMs;
    const timer = setImmediate(callback);
    return () => clearImmediate(timer);
  };
  return { ...systemClock, monotonicMs: () => nowMs, after };
}

export function twoChains() {
  const a = new LedgerChain('a-1');
  const b = new LedgerChain('b', a.ledger.clock);
  return { a, b, clock: a.ledger.clock, get: (name: string) => (name === a.name ? a : b) };
}

export async function linked() {
  const chains = twoChains();
  const links = [await completeLink(UNLINKED, chains, QUIET)];
  for (const { sent } of [chains.a, chains.b]) sent.length = 0;
  const registry = new Registry();
  const metrics = ibcRelayerMetrics(registry, () => Number(chains.clock.nowMs));
  const jobOptions = () => ({ clock: hastyClock(), log: pino({ level: 'silent' }), metrics });
  const relayer = (settings: Partial<RelayerConfig> = {}) =>
    new Relayer({ links, poll_interval_ms: 1_000, ...settings }, chains, jobOptions());
  return {
    ...chains,
    links,
    jobOptions,
    relayer,
    metrics: () => registry.metrics(),
    clientOnB: new LightClient(chains.b, chains.a, CLIENT),
  };
}

/** Sends 1 uPOKT to BOB for each item, with these changes. */
export function send({ ledger }: LedgerChain, changes: readonly Partial<MessageTransfer>[]): void {
  const terms = { channel: 'channel-0', denom: 'upokt', amount: 1n, receiver: BOB.hex, memo: '' };
  const timeoutNs = (ledger.clock.nowMs + 100n * DAY_MS) * NS_PER_MS;
  const transfer = { type: 'utility.MessageTransfer' as const, from: ALICE.address, ...terms, timeoutNs };
  assert.deepEqual(new Set(ledger.do(...changes.map((change) => ({ ...transfer, ...change })))), new Set(['ok']));
}

export const times = (count: number): object[] => Array.from({ length: count }, () => ({}));
export const escrowOf = ({ ledger }: LedgerChain): bigint => ledger.amountAt(escrowKey('channel-0', 'upokt'));

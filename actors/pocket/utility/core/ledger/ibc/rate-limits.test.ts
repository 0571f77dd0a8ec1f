import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDecodable } from '#actors/pocket/persistence/core/ibc/facts.ts';
import { changeOf, featureOf } from '#actors/pocket/utility/testing/fixtures.ts';
import { executionOf, REFERENDUM, submitOf, voteOf } from '#actors/pocket/utility/testing/holders.ts';
import {
  type Endpoint,
  escrowAt,
  linkChains,
  voucherAt,
  withChannel,
} from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { ALICE, BOB, IbcChain, ibcGenesis, ibcOf, OWNER } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { encodeUint64 } from '#chain/encoding/bigint.ts';
import type { Packet } from '#chain/gen/ibc/channel_pb.ts';
import { pathPrefix } from '#chain/ibc/packet.ts';
import { channelKey, nextSequenceSendKey, rateLimitKey } from '#chain/ibc/paths.ts';
import { availableOf, type Direction, decodeRateLimit, rateLimitAt } from '#chain/ibc/rate-limit.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { ibcEntryBytes } from '#chain/state/state-size.ts';
import { checkMessage, decodeMessage, encodeMessage } from '#chain/transactions/message-codecs.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { UndoLog } from '../overlays/undo-log.ts';
import type { IbcContext } from './context.ts';
import { IbcOverlay } from './overlay.ts';
import { admitInflow, reserveOutflow, setRateLimit, settleOutflow } from './rate-limits.ts';

const HOUR_MS = 3_600_000n;
const REFUSED = 'IBC_AMOUNT_INVALID';
const REMOVED = { maxInflow: null, maxOutflow: null, windowMs: 0n };

function limit(end: Endpoint, changed: Parameters<Endpoint['rateLimitOf']>[0]): void {
  assert.deepEqual(end.chain.do(end.rateLimitOf(changed)), ['ok']);
}

function availableAt({ chain, channelId }: Endpoint, direction: Direction, denom = 'upokt') {
  const stored = decodeRateLimit(chain.values.token.get(rateLimitKey(channelId, denom))!);
  return availableOf(rateLimitAt(stored, chain.clock.nowMs), direction);
}

/** Lets `to` receive a forged return of uPOKT, and returns its acknowledgement. */
function forgeReturn(to: Endpoint, model: Packet, sequence: bigint, amount: bigint) {
  const data = { amount: String(amount), denom: `${pathPrefix(to.other)}upokt`, receiver: BOB.hex, sender: 'x' };
  const ends = { sourceChannel: to.other.channelId, destinationChannel: to.channelId };
  const packet = { ...model, ...ends, sequence, timeoutTimestamp: 0n, data: Buffer.from(JSON.stringify(data)) };
  assert.equal(to.receiveForged(packet), 'ok');
  return to.ackOf(packet);
}

test('a packet over the limit gets an error acknowledgement, and its sender is refunded despite any limit', () => {
  const [a, b] = withChannel();
  const denom = voucherAt(b);
  limit(b, { denom, maxInflow: 150n });
  const packets = [100n, 51n, 50n].map((amount) => a.send({ amount }));
  limit(a, { maxInflow: 0n, maxOutflow: 0n });
  const funds = a.chain.balance(ALICE);
  assert.deepEqual(
    packets.map((packet) => a.deliver(packet)),
    [null, REFUSED, null],
  );
  assert.deepEqual([a.chain.balance(ALICE) - funds, escrowAt(a), b.chain.vouchers(BOB, denom)], [51n, 150n, 150n]);
});

test('a packet that is refused for another reason, repeated, or in a failed transaction uses no quota', () => {
  const [a, b] = withChannel();
  const denom = voucherAt(b);
  limit(b, { denom, maxInflow: 250n });
  assert.equal(a.deliver(a.send({ receiver: 'nobody' })), 'IBC_RECEIVER_INVALID');
  const packet = a.send();
  b.sync();
  assert.equal(b.chain.relay(b.receive(packet), b.channelConfirm()), 'IBC_STATE');
  b.must(b.receive(packet), b.receive(packet));
  assert.equal(availableAt(b, 'inflow', denom), 150n);
});

test('a sender over the limit keeps the tokens, and other tokens and channels are not limited', () => {
  const [a, b] = withChannel();
  b.deliver(b.send({ receiver: ALICE.hex }));
  const first = a.channelId;
  limit(a, { maxOutflow: 150n });
  assert.deepEqual(a.chain.do(a.transferOf(), a.transferOf({ amount: 51n }), a.transferOf({ amount: 50n })), [
    'ok',
    'IBC_RATE_LIMITED',
    'ok',
  ]);
  assert.equal(escrowAt(a), 150n);
  a.send({ denom: voucherAt(a) });
  withChannel([a, b]);
  assert.notEqual(a.channelId, first);
  a.send({ amount: 1_000n });
});

test('packets that time out free their quota when they are refunded, and never more, however late that is', () => {
  const [a] = withChannel();
  const early = a.send();
  limit(a, { maxOutflow: 100n });
  const stale = a.send();
  a.chain.clock.nowMs += 3n * HOUR_MS;
  assert.equal(availableAt(a, 'outflow'), 0n);
  a.must(a.update(), a.timeOut(early));
  assert.equal(availableAt(a, 'outflow'), 0n);
  a.must(a.timeOut(stale), a.timeOut(stale));
  assert.equal(availableAt(a, 'outflow'), 100n);
});

test('a forger takes at most the limit from an escrow, even with transfers of its own that it has refunded', () => {
  const [a] = withChannel();
  const model = a.send({ amount: 10_000n });
  a.deliver(model);
  limit(a, { maxInflow: 100n });
  const bait = a.send({ amount: 5_000n });
  assert.deepEqual([forgeReturn(a, model, 1n, 101n), forgeReturn(a, model, 2n, 100n)], [REFUSED, null]);
  a.chain.clock.nowMs += HOUR_MS / 2n;
  a.must(a.update(), a.timeOut(bait));
  assert.deepEqual([forgeReturn(a, model, 3n, 1n), escrowAt(a)], [REFUSED, 9_900n]);
  // Neither does a change of the limit grant a new quota.
  limit(a, { maxInflow: 100n, windowMs: 2n * HOUR_MS });
  assert.equal(forgeReturn(a, model, 4n, 1n), REFUSED);
  a.chain.clock.nowMs += 2n * HOUR_MS;
  assert.deepEqual([forgeReturn(a, model, 5n, 100n), escrowAt(a)], [null, 9_800n]);
});

test('only acl_owner sets and removes a limit, on a channel that exists, from protocol version 4', () => {
  const [a] = withChannel();
  const closed = { maxOutflow: 0n };
  const wrong = [{ signer: ALICE.address }, { channel: 'channel-9' }].map((one) =>
    a.rateLimitOf({ ...closed, ...one }),
  );
  assert.deepEqual(a.chain.do(...wrong, a.transferOf(), a.rateLimitOf(closed), a.transferOf()), [
    ...['NOT_OWNER', 'IBC_UNKNOWN'],
    ...['ok', 'ok', 'IBC_RATE_LIMITED'],
  ]);
  assert.deepEqual(a.chain.do(a.rateLimitOf(REMOVED), a.rateLimitOf(REMOVED), a.transferOf()), ['ok', 'ok', 'ok']);
  assert.equal(a.chain.values.token.has(rateLimitKey(a.channelId, 'upokt')), false);

  const [old] = linkChains(new IbcChain(ibcGenesis('a-1')));
  assert.throws(() => old.chain.do(old.rateLimitOf(closed)), { code: 'TX_UNKNOWN_MESSAGE', message: /version 4/ });
});

test('a limit can be set while IBC is off, and holds from its first block', () => {
  const [a] = withChannel();
  const switchTo = (enabled: boolean): void => {
    const height = (a.chain.height / 10n + 2n) * 10n;
    assert.deepEqual(a.chain.do(featureOf('ibc', enabled, height, OWNER)), ['ok']);
    a.chain.to(height - 1n);
  };
  switchTo(false);
  assert.throws(() => a.chain.do(ibcOf([a.channelInit()])), { code: 'TX_UNKNOWN_MESSAGE' });
  limit(a, { maxOutflow: 99n });
  switchTo(true);
  assert.deepEqual(a.chain.do(a.transferOf()), ['IBC_RATE_LIMITED']);
});

test('a malformed limit is refused in a message and in a genesis file', () => {
  const [a] = withChannel();
  for (const fields of [{ maxInflow: 0n }, { maxOutflow: MAX_AMOUNT }, REMOVED]) {
    const message = a.rateLimitOf(fields);
    checkMessage(message);
    assert.deepEqual(decodeMessage(message.type, encodeMessage(message)), message);
  }
  for (const fields of [
    ...[0n, 999n, 367n * 24n * HOUR_MS].map((windowMs) => ({ windowMs })),
    ...[{ maxInflow: null }, { maxInflow: -1n }, { maxOutflow: MAX_AMOUNT + 1n }],
    ...[{ denom: 'uatom' }, { channel: 'channel-0/upokt' }],
  ]) {
    assert.throws(() => checkMessage(a.rateLimitOf({ maxInflow: 1n, ...fields })), {
      code: /^TX_(IBC|AMOUNT)_INVALID$/,
    });
  }
  limit(a, { maxInflow: 77n });
  const key = rateLimitKey(a.channelId, 'upokt');
  const stored = Buffer.from(a.chain.values.token.get(key)!);
  const negative = Buffer.from(stored.toString('latin1').replace('77', '-7'), 'latin1');
  assert.deepEqual(
    [stored, negative, Uint8Array.of(40, 1)].map((value) => isDecodable(key, value)),
    [true, false, false],
  );
});

/** One limit on its own, with a clock that the test moves. */
function limiter(max: bigint, windowMs: bigint) {
  const [end, token] = [
    { portId: 'transfer', channelId: 'channel-0' },
    { channelId: 'channel-0', denom: 'upokt' },
  ];
  const key = rateLimitKey(token.channelId, token.denom);
  const ibc = new Map([channelKey(end), nextSequenceSendKey(end)].map((one) => [one, encodeUint64(1n)]));
  const undoLog = new UndoLog();
  const store = new IbcOverlay({ ibc, token: new Map([[key, null]]), clients: new Map() }, undoLog);
  const clock = { nowMs: 1_800_000_000_000n };
  const context = () => ({ store, undoLog, nowNs: clock.nowMs * NS_PER_MS }) as IbcContext;
  const set = (windowMs: bigint): void =>
    setRateLimit(context(), {
      type: 'utility.MessageRateLimit',
      channel: token.channelId,
      denom: token.denom,
      signer: OWNER.address,
      maxInflow: max,
      maxOutflow: max,
      windowMs,
    });
  set(windowMs);
  return {
    clock,
    undoLog,
    set,
    bytes: () => ibcEntryBytes(key, store.token.get(key)),
    receive: (amount: bigint) => admitInflow(context(), { ...token, amount }),
    settle: (amount: bigint, outcome: 'delivered' | 'refunded') =>
      settleOutflow(context(), { ...token, amount }, 1n, outcome),
    send(amount: bigint): boolean {
      try {
        reserveOutflow(context(), { ...token, amount });
        return true;
      } catch (error) {
        assert.equal((error as { code: string }).code, 'IBC_RATE_LIMITED');
        return false;
      }
    },
  };
}

test('no period of a window has more net flow than the limit, and nothing is refused that fits a window and a slot', async () => {
  const [MAX, WINDOW_MS, SLOT_MS] = [100n, 24_000n, 1_000n];
  const step = fc.record({
    action: fc.constantFrom('receive', 'receive', 'send', 'send', 'delivered', 'delivered', 'refunded', 'set'),
    amount: fc.bigInt(1n, 70n),
    waitMs: fc.oneof(fc.bigInt(0n, 1_500n), fc.bigInt(0n, 9_000n), fc.constantFrom(0n, WINDOW_MS - 1n, WINDOW_MS)),
  });
  const outcomes = new Set<string>();
  const property = fc.property(fc.array(step, { maxLength: 80, size: 'max' }), (steps) => {
    const limit = limiter(MAX, WINDOW_MS);
    // The model keeps every final movement, with inflow above zero.
    const history: { timeMs: bigint; amount: bigint }[] = [];
    const open: bigint[] = [];
    const largestNet = (sign: bigint, periodMs: bigint): bigint => {
      const recent = history.filter(({ timeMs }) => timeMs > limit.clock.nowMs - periodMs);
      const sums = recent.map((_, from) => recent.slice(from).reduce((sum, { amount }) => sum + sign * amount, 0n));
      return sums.reduce((most, sum) => (sum > most ? sum : most), 0n);
    };
    for (const { action, amount, waitMs } of steps) {
      limit.clock.nowMs += waitMs;
      const timeMs = limit.clock.nowMs;
      if (action === 'receive' || action === 'send') {
        const [sign, wanted] = action === 'send' ? [-1n, open.reduce((sum, one) => sum + one, amount)] : [1n, amount];
        const isAdmitted = limit[action](amount);
        outcomes.add(`${action} ${isAdmitted}`);
        if (!isAdmitted) assert.ok(largestNet(sign, WINDOW_MS + SLOT_MS) + wanted > MAX);
        else if (action === 'receive') history.push({ timeMs, amount });
        else {
          assert.ok(largestNet(sign, WINDOW_MS) + wanted <= MAX);
          open.push(amount);
        }
      } else if (action === 'set') limit.set(WINDOW_MS);
      else {
        for (const sent of open.splice(Number(amount) % (open.length || 1), 1)) {
          limit.settle(sent, action);
          if (action === 'delivered') history.push({ timeMs, amount: -sent });
        }
      }
      assert.ok(largestNet(1n, WINDOW_MS) <= MAX && largestNet(-1n, WINDOW_MS) <= MAX);
    }
  });
  await fc.assert(property, { seed: 51, numRuns: 200 });
  assert.equal(outcomes.size, 4);
});

test('an entry stays small under steady traffic and changing windows, and no sender pays for it', () => {
  const limit = limiter(MAX_AMOUNT, 24_000n);
  const amount = MAX_AMOUNT / 10_000n;
  let largest = 0;
  limit.undoLog.atomically(() => {
    for (let step = 1; step <= 600; step++) {
      limit.clock.nowMs += 250n;
      assert.ok(limit.send(amount));
      // Unequal turns leave flow in the slots of both directions.
      if (step % 4 < 2) limit.receive(step % 4 === 0 ? amount : 3n * amount);
      else limit.settle(amount, 'delivered');
      if (step % 150 === 0) limit.set(step % 300 === 0 ? 24_000n : 12_001n);
      largest = Math.max(largest, limit.bytes());
    }
    assert.ok(limit.undoLog.growth <= 0);
  });
  assert.ok(largest > 1_024 && largest <= 3_500, String(largest));
});

test('a referendum can set a limit', () => {
  const chain = new IbcChain(ibcGenesis('voted-1', { protocol_version: 5 }));
  const [a] = linkChains(chain);
  const terms = Object.entries({ referendum_blocks: 20, referendum_delay_blocks: 0, acl_owner: REFERENDUM.hex });
  chain.do(...terms.map(([name, value]) => changeOf(name, value, OWNER)));
  const messages = [a.rateLimitOf({ maxOutflow: 150n, signer: REFERENDUM.address })];
  const validator = chain.signers[0]!;
  chain.do(submitOf(ALICE, messages), voteOf(validator, 1n, 'yes', validator));
  assert.deepEqual(chain.to(chain.height + 20n).do(executionOf(BOB, 1n, messages)), ['ok']);
  assert.equal(availableAt(a, 'outflow'), 150n);
});

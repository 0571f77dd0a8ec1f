import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { joinByteList, LENGTH_BYTES } from '#chain/encoding/byte-list.ts';
import { hasCode } from '#runtime/errors.ts';
import { FRAME_HEADER_BYTES, FrameReader } from '#runtime/formats/frame.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { findAddressProblem } from './address.ts';
import { chooseConnection, type KnownConnection } from './duplicates.ts';
import { MessageReassembler } from './fragmentation.ts';
import { FRAME_MESSAGES, FRAME_PART } from './frame-kinds.ts';
import { BATCH_BYTES, BATCH_DELAY_MS, Batcher, batchLimits } from './gossip/batcher.ts';
import { decodeHello, decodeVerdict, encodeHello, encodeVerdict, P2P_VERSION } from './handshake.ts';
import { decodeList } from './list.ts';
import { PeerScores } from './score.ts';
import { FRAME_FILL_BYTES, SendQueue } from './send-queue.ts';

const LIMITS = { maxItems: 1_000, maxItemBytes: 100_000 };
const item = fc.uint8Array({ minLength: 1, maxLength: 300 });
const items = fc.array(item, { minLength: 1, maxLength: 40 });
const plain = (list: readonly Uint8Array[]): string[] => list.map((bytes) => Buffer.from(bytes).toString('hex'));

describe('lists', () => {
  it('round-trip', async () => {
    await fc.assert(
      fc.property(items, (list) => assert.deepEqual(plain(decodeList(joinByteList(list), LIMITS)), plain(list))),
    );
  });

  it('have a canonical encoding: any bytes that decode re-encode identically', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
        let list: Uint8Array[];
        try {
          list = decodeList(bytes, LIMITS);
        } catch (error) {
          assert.ok(hasCode(error, 'LIST_MALFORMED'));
          return;
        }
        assert.deepEqual(Buffer.from(joinByteList(list)), Buffer.from(bytes));
      }),
    );
  });

  it('are rejected when empty, truncated, or over a limit', () => {
    const good = joinByteList([Uint8Array.of(1, 2, 3), Uint8Array.of(4)]);
    const bad = [new Uint8Array(0), good.subarray(0, -1), good.subarray(0, 9), joinByteList([new Uint8Array(0)])];
    for (const bytes of bad) assert.throws(() => decodeList(bytes, LIMITS), { code: 'LIST_MALFORMED' });
    assert.throws(() => decodeList(good, { ...LIMITS, maxItems: 1 }), { code: 'LIST_MALFORMED' });
    assert.throws(() => decodeList(good, { ...LIMITS, maxItemBytes: 2 }), { code: 'LIST_MALFORMED' });
  });
});

describe('the send queue', () => {
  const unpack = (outbox: SendQueue): Uint8Array[] => {
    const all: Uint8Array[] = [];
    for (let frame = outbox.nextFrame(); frame !== undefined; frame = outbox.nextFrame()) {
      new FrameReader(10_000_000).push(frame, ({ kind, payload }) => {
        assert.equal(kind, FRAME_MESSAGES);
        all.push(...decodeList(payload, { maxItems: 100_000, maxItemBytes: 10_000_000 }));
      });
    }
    return all;
  };

  it('keeps the newest messages in order within its limits, and counts the dropped ones', async () => {
    await fc.assert(
      fc.property(
        items,
        fc.integer({ min: 1, max: 20 }),
        fc.integer({ min: 1, max: 3_000 }),
        (list, maxMessages, maxBytes) => {
          const outbox = new SendQueue({ maxMessages, maxBytes });
          const dropped = list.reduce((sum, one) => sum + outbox.push(one), 0);
          assert.ok(outbox.size === 1 || (outbox.size <= maxMessages && outbox.bytes <= maxBytes));
          assert.equal(outbox.size + dropped, list.length);
          assert.deepEqual(plain(unpack(outbox)), plain(list.slice(dropped)));
          assert.equal(outbox.bytes, 0);
        },
      ),
    );
  });

  it('packs messages into frames', () => {
    const outbox = new SendQueue({ maxMessages: 10_000, maxBytes: 100_000_000 });
    for (let n = 0; n < 1_000; n++) outbox.push(new Uint8Array(300).fill(n));
    const sizes: number[] = [];
    for (let frame = outbox.nextFrame(); frame !== undefined; frame = outbox.nextFrame()) {
      sizes.push(frame.length);
    }
    assert.equal(sizes.filter((size) => size > FRAME_FILL_BYTES + FRAME_HEADER_BYTES).length, 0);
    assert.equal(sizes.length, Math.ceil((1_000 * 304) / FRAME_FILL_BYTES));
  });
});

describe('a block in the send queue', () => {
  const block = new Uint8Array(4_000_000);
  const limits = { maxMessages: 4_096, maxBytes: 10_000_000 };

  it('is not queued again while queued or in flight, unless the connection is interrupted', () => {
    const outbox = new SendQueue(limits);
    for (let repeat = 0; repeat < 3; repeat++) outbox.push(block);
    assert.equal(outbox.size, 1);
    outbox.nextFrame();
    outbox.push(block);
    const next = new Uint8Array(300);
    outbox.push(next);
    assert.equal(outbox.size, 1);
    outbox.interrupted();
    outbox.push(block);
    assert.equal(outbox.size, 2);
  });
});

describe('a fragmented block', () => {
  it('is interleaved with small messages, and is reassembled', () => {
    const outbox = new SendQueue({ maxMessages: 10, maxBytes: 10_000_000 });
    const block = Uint8Array.from({ length: 300_000 }, (_, at) => at % 251);
    for (const message of [block, Uint8Array.of(1), Uint8Array.of(2)]) outbox.push(message);
    const parts = new MessageReassembler(300_000);
    const kinds: number[] = [];
    let whole: Uint8Array | undefined;
    const reader = new FrameReader(100_000);
    for (let frame = outbox.nextFrame(); frame !== undefined; frame = outbox.nextFrame()) {
      reader.push(frame, ({ kind, payload }) => {
        kinds.push(kind);
        if (kind === FRAME_PART) whole = parts.add(payload);
      });
    }
    assert.deepEqual(kinds, [FRAME_PART, FRAME_MESSAGES, FRAME_PART, FRAME_PART, FRAME_PART, FRAME_PART]);
    assert.deepEqual(whole, block);
  });

  it('is rejected if it exceeds the maximum message size', () => {
    const parts = new MessageReassembler(FRAME_FILL_BYTES);
    const full = new Uint8Array(FRAME_FILL_BYTES - FRAME_HEADER_BYTES).fill(1);
    assert.equal(parts.add(full), undefined);
    assert.throws(() => parts.add(full), { code: 'FRAME_TOO_LARGE' });
  });

  it('is rejected if its fragments have the wrong kind or size, since many small ones would exceed the memory limit', () => {
    for (const payload of [Uint8Array.of(7, 1), Uint8Array.of(1, 1), Uint8Array.of(0)]) {
      assert.throws(() => new MessageReassembler(10).add(payload), { code: 'FRAME_MALFORMED' });
    }
  });
});

describe('the batcher', () => {
  const add = (batcher: Batcher, bytes: Uint8Array, nowMs: number) =>
    batcher.add(joinByteList([bytes]), 0, LENGTH_BYTES + bytes.length, nowMs);

  it('emits every transaction once, in order, in batches that peers accept', async () => {
    const limits = batchLimits(16_384);
    const sizes = fc.array(fc.integer({ min: 1, max: 16_384 }), { maxLength: 60 });
    await fc.assert(
      fc.property(sizes, (lengths) => {
        const batcher = new Batcher();
        const batches = lengths.map((length, n) => add(batcher, new Uint8Array(length).fill(n), n));
        batches.push(batcher.take());
        const got = batches.flatMap((batch) => {
          if (batch === undefined) return [];
          assert.ok(batch.bytes.length <= limits.maxBytes);
          return decodeList(batch.bytes, limits).map((one) => [one.length, one[0]]);
        });
        assert.deepEqual(
          got,
          lengths.map((length, n) => [length, n % 256]),
        );
      }),
      { numRuns: 30 },
    );
  });

  it('has four batches due at once after a pause, and the next one after the batch delay', () => {
    const batcher = new Batcher();
    assert.equal(batcher.dueMs, undefined);
    for (let batch = 0; batch < 3; batch++) {
      add(batcher, Uint8Array.of(1), 100);
      assert.equal(batcher.dueMs, 100);
      batcher.take();
    }
    add(batcher, Uint8Array.of(1), 100);
    add(batcher, Uint8Array.of(2), 101);
    assert.equal(batcher.dueMs, 100);
    assert.equal(batcher.take()?.transactions, 2);
    assert.equal(add(batcher, new Uint8Array(BATCH_BYTES), 200), undefined);
    assert.equal(batcher.dueMs, 100 + BATCH_DELAY_MS);
    assert.equal(add(batcher, Uint8Array.of(1), 201)?.transactions, 1);
  });
});

describe('duplicate connections', () => {
  it('are resolved identically by both ends', async () => {
    const dial = fc.record({ byA: fc.boolean(), gapMs: fc.integer({ min: 1, max: 30_000 }) });
    await fc.assert(
      fc.property(fc.array(dial, { minLength: 1, maxLength: 5 }), fc.boolean(), (dials, aIsSmaller) => {
        const [a, b] = aIsSmaller ? ['p1', 'p2'] : ['p2', 'p1'];
        let now = 0;
        const times = dials.map(({ gapMs }) => (now += gapMs));
        const view = (outbound: (byA: boolean) => boolean): KnownConnection[] =>
          dials.map(({ byA }, n) => ({ id: `c${n}`, outbound: outbound(byA), openedMs: times[n]! }));
        const ofA = chooseConnection(
          a!,
          b!,
          view((byA) => byA),
        );
        const ofB = chooseConnection(b!, a!, view((byA) => !byA).reverse());
        assert.equal(ofA, ofB);
      }),
    );
  });

  it('keep the connection dialled by the smaller peer ID on a simultaneous dial, otherwise the newer one', () => {
    const out = { id: 'out', outbound: true, openedMs: 0 };
    const soon = { id: 'in', outbound: false, openedMs: 500 };
    assert.equal(chooseConnection('a', 'b', [out, soon]), 'out');
    assert.equal(chooseConnection('b', 'a', [out, soon]), 'in');
    assert.equal(chooseConnection('a', 'b', [out, { ...soon, openedMs: 60_000 }]), 'in');
  });
});

describe('peer scores', () => {
  it('ban a peer temporarily after repeated offences', () => {
    const scores = new PeerScores(10);
    assert.ok(!scores.penalize('peer', 'frame_malformed', -1));
    assert.ok(scores.penalize('peer', 'frame_malformed', 0));
    assert.ok(scores.isBanned('peer', 59_999));
    assert.ok(!scores.isBanned('peer', 60_000));
    assert.ok(!scores.isBanned('other', 0));
  });

  it('ban a peer that sends false data twice within a minute, but tolerate an occasional offence', () => {
    for (const betweenMs of [0, 1, 30_000, 60_000]) {
      const scores = new PeerScores(10);
      assert.ok(!scores.penalize('liar', 'sync_lie', 1_000));
      assert.ok(scores.penalize('liar', 'sync_lie', 1_000 + betweenMs), `${betweenMs} ms later`);
    }
    const scores = new PeerScores(10);
    for (let minute = 0; minute < 100; minute += 2) assert.ok(!scores.penalize('other', 'sync_lie', minute * 60_000));
  });

  it('decay over time, never ban for non-malicious faults, and stay bounded', () => {
    const scores = new PeerScores(2);
    for (let minute = 0; minute < 100; minute++) assert.ok(!scores.penalize('slow', 'sync_answer', minute * 60_000));
    for (let n = 0; n < 100; n++) assert.ok(!scores.penalize('congested', 'frame_timeout', n * 20_000));
    for (let n = 0; n < 1_000; n++) assert.ok(!scores.penalize('other', 'wrong_network', 0));
    scores.penalize('a', 'frame_malformed', 0);
    scores.penalize('b', 'frame_malformed', 0);
    scores.penalize('c', 'frame_malformed', 0);
    assert.ok(!scores.penalize('a', 'frame_malformed', 0), 'a was forgotten');
  });
});

describe('handshakes', () => {
  it('round-trip', async () => {
    const certificate = fc.uint8Array({ maxLength: 500 });
    const networkId = fc.stringMatching(/^[!-~]{1,64}$/);
    await fc.assert(
      fc.property(networkId, certificate, (id, bytes) => {
        const hello = decodeHello(encodeHello({ version: P2P_VERSION, networkId: id, certificate: bytes }));
        assert.equal(hello.networkId, id);
        assert.deepEqual([...hello.certificate], [...bytes]);
      }),
    );
    const verdict = { accepted: false, code: 'HELLO_WRONG_NETWORK', reason: 'not ours' };
    assert.deepEqual(decodeVerdict(encodeVerdict(verdict)), verdict);
  });

  it('throw only coded errors on arbitrary bytes', async () => {
    const coded = (run: () => unknown): void => {
      try {
        run();
      } catch (error) {
        assert.match((error as { code: string }).code, /^HELLO_/);
      }
    };
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 100 }), (bytes) => {
        coded(() => decodeHello(bytes));
        coded(() => decodeVerdict(bytes));
      }),
    );
  });
});

describe('a configured address', () => {
  const key = '12D3KooWGC6TvWhfapngX6wvJHMYvKpDMXPb3ZnCZ6dMoaMtimQ5';

  it('is accepted in any dialable form', () => {
    for (const address of [
      '/ip4/203.0.113.7/tcp/42069',
      `/ip6/2001:db8::1/tcp/1/p2p/${key}`,
      `/dns4/node.example.org/tcp/42069/p2p/${key}`,
      '/dns/node.example.org/tcp/42069',
      `/dnsaddr/example.org/p2p/${key}`,
    ]) {
      assert.equal(findAddressProblem(address, 'dial'), undefined, address);
    }
    assert.equal(findAddressProblem('/ip4/127.0.0.1/tcp/0', 'listen'), undefined);
    assert.match(findAddressProblem('/dns4/a\u001b[2J.example.org/tcp/1', 'dial') ?? '', /control character/);
    assert.match(findAddressProblem(`/dns4/${'a'.repeat(600)}/tcp/1`, 'dial') ?? '', /longer than 512/);
  });

  it('is rejected with the reason if it can never be dialled', () => {
    for (const [address, fault] of [
      ['203.0.113.7:42069', /not a multiaddr/],
      ['/ip4/203.0.113.7', /no port/],
      [`/ip4/203.0.113.7/p2p/${key}`, /no port/],
      [`/p2p/${key}`, /does not begin with/],
      ['/ip4/203.0.113.7/tcp/0', /port 0/],
      ['/ip4/203.0.113.7/udp/42069/quic-v1', /TCP, not udp\/quic-v1/],
      ['/ip4/203.0.113.7/tcp/42069/ws', /without ws/],
      [`/ip4/203.0.113.7/tcp/42069/p2p/${key.slice(0, 20)}`, /truncated/],
      ['/ip4/203.0.113.7/tcp/42069/p2p/12D3KooWxxxx', /truncated/],
    ] as const) {
      assert.match(findAddressProblem(address, 'dial') ?? '', fault, address);
    }
  });
});

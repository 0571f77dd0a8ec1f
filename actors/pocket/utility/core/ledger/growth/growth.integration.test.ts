import assert from 'node:assert/strict';
import { test } from 'node:test';
import { create } from '@bufbuild/protobuf';
import { actorMessageOf, stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import {
  changeOf,
  SHORT_SESSIONS,
  sendOf,
  type TestKey,
  testKey,
  upgradeOf,
} from '#actors/pocket/utility/testing/fixtures.ts';
import { approve, policyOf, propose, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import { createClientOf, linkChains, TRUSTING_MS, voucherAt } from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { ALICE, BOB, IbcChain, ibcGenesis, ibcOf, OWNER } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { applyGenerally } from '#actors/pocket/utility/testing/ledger.ts';
import { claimOf } from '#actors/pocket/utility/testing/relays.ts';
import { ServiceChain } from '#actors/pocket/utility/testing/service-chain.ts';
import { APP, GOVERNOR, SERVICERS, STAKE, serviceOf } from '#actors/pocket/utility/testing/service-network.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { MsgRecoverClientSchema } from '#chain/gen/ibc/client_pb.ts';
import { encodeAck } from '#chain/ibc/packet.ts';
import { ACTOR_SERVICER } from '#chain/state/actor.ts';
import { ENTRY_BYTES, stateSpaceOf } from '#chain/state/state-size.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { seededRandom } from '#runtime/random.ts';
import { prepareTransaction } from '../prepared-transaction.ts';
import { feeOf } from '../rules.ts';

const FEE = 10_000n;
const STATE_FULL = 420;
const [SERVICER] = SERVICERS;

let addresses = 0;
function newAddress(): Uint8Array {
  const address = new Uint8Array(20).fill(7);
  new DataView(address.buffer).setUint32(16, ++addresses);
  return address;
}

const sendToNew = (from: { address: Uint8Array }) => sendOf(from, newAddress());

const unanimous = (...keys: TestKey[]) => policyOf(keys, keys.length, 0n, 100n);

function serviceChain(params: Record<string, string> = {}, rest: object = {}): ServiceChain {
  return new ServiceChain({ state_byte_price: '1', ...params }, { protocol_version: 4, ...rest });
}

/** Sets the limit so that this many bytes are free. The block before it creates the proposer's account. */
function leaveFree(chain: ServiceChain | IbcChain, bytes: number, owner: TestKey): void {
  chain.do(sendOf(owner, owner.address));
  chain.do(changeOf('max_state_bytes', chain.stateBytes + bytes, owner));
  assert.equal(chain.rules.space!.freeBytes, bytes);
}

/** Asserts that a block with this message changes what one with a failing transfer of the same fee would. */
function assertRefused(chain: ServiceChain | IbcChain, message: Message): void {
  const transaction = chain.signed(message);
  const { receipts, changes } = chain.execute({ transactions: [transaction] }).result;
  const idle = chain.execute({}).result.changes;
  assert.equal(receipts[0]!.code, STATE_FULL, `${message.type}: ${receipts[0]!.error}`);
  assert.deepEqual({ ...changes, accounts: [], pools: [] }, { ...idle, accounts: [], pools: [] });
  const paid = changes.accounts.filter(({ address }) => !chain.view.validators.has(toHex(address)));
  const left = chain.view.accounts.get(transaction.sender)! - feeOf(chain.rules, transaction);
  assert.deepEqual(
    paid.map(({ address, amount }) => [toHex(address), amount]),
    [[transaction.sender, left]],
  );
}

/** Sends blocks of these messages until one is refused. The state stays within its limit, and no funds are lost. */
function fill(chain: ServiceChain | IbcChain, next: () => Message, perBlock = 3): void {
  const [supply, { maxBytes }, before] = [chain.supply, chain.rules.space!, chain.stateBytes];
  for (let blocks = 0; ; blocks++) {
    assert.ok(blocks < 40, 'the state does not fill up');
    const codes = chain.do(...Array.from({ length: perBlock }, next)).map(String);
    assert.ok(chain.stateBytes <= maxBytes, `${chain.stateBytes} bytes`);
    const failure = codes.find((code) => code !== '0' && code !== 'ok');
    if (failure === undefined) continue;
    assert.match(failure, /^(420|STATE_FULL)$/);
    break;
  }
  assert.ok(chain.stateBytes > before);
  assert.equal(chain.supply, supply);
  assertRefused(chain, next());
}

/** Commits messages of one payer. Returns what they cost it, and their result codes. */
function pay(chain: ServiceChain, payer: TestKey, ...messages: Message[]): [cost: bigint, codes: number[]] {
  const before = chain.balance(payer);
  const codes = chain.do(...messages);
  return [before - chain.balance(payer), codes];
}

test('growth is free up to half of the limit, then doubles with each 1/32, and filling the rest costs 88 million POKT', () => {
  const params = new Map(
    Object.entries({ protocol_version: '4', max_state_bytes: String(2 ** 30), state_byte_price: '40' }),
  );
  const priceAt = (bytes: number): bigint => stateSpaceOf(params, bytes)!.bytePrice;
  const [half, step] = [2 ** 29, 2 ** 25];
  const sizes = [0, half, half + 1, half + step - 1, half + step, 2 ** 30 - 1, 2 ** 31];
  assert.deepEqual(sizes.map(priceAt), [0n, 0n, 40n, 40n, 80n, 40n << 15n, 40n << 15n]);
  const total = Array.from({ length: 16 }, (_, n) => priceAt(half + n * step + 1) * BigInt(step)).reduce(
    (a, b) => a + b,
  );
  assert.equal(Math.round(Number(total) / 1e12), 88);
  assert.equal(stateSpaceOf(new Map(params).set('protocol_version', '3'), half), null);
});

test('a sender pays the price of the parent block for a new account, and nothing for an empty one that exists', () => {
  const chain = serviceChain({ state_byte_price: '40' });
  const emptied = testKey(9);
  chain.do(sendOf(APP, emptied.address, FEE + 1n));
  assert.equal(pay(chain, emptied, sendToNew(emptied))[0], FEE + 1n);
  leaveFree(chain, 4 * ENTRY_BYTES, GOVERNOR);
  const price = chain.rules.space!.bytePrice * BigInt(ENTRY_BYTES);
  assert.ok(price > 0n);
  const twice = newAddress();
  const sends = [sendToNew(APP), sendOf(APP, twice), sendOf(APP, twice), sendOf(APP, emptied.address)];
  assert.deepEqual(pay(chain, APP, ...sends), [4n * (FEE + 1n) + 2n * price, [0, 0, 0, 0]]);
  chain.do(sendOf(APP, emptied.address, 2n * FEE));
  assert.deepEqual(pay(chain, emptied, sendToNew(emptied)), [FEE, [41]]);
});

test('one block cannot pass the limit, even while growth is free', () => {
  const chain = serviceChain();
  const room = 100 * ENTRY_BYTES;
  leaveFree(chain, room, GOVERNOR);
  assert.equal(chain.rules.space!.bytePrice, 0n);
  const codes = chain.do(...Array.from({ length: 102 }, () => sendToNew(APP)));
  assert.deepEqual([codes.indexOf(STATE_FULL), chain.rules.space!.freeBytes], [100, 0]);
});

test('the fast path equals the general ledger while growth is free, has a price and is refused', () => {
  const chain = serviceChain();
  leaveFree(chain, 60_000, GOVERNOR);
  const [random, poor] = [seededRandom(4n), testKey(9)];
  const codes = new Set<number>();
  chain.do(sendOf(APP, poor.address, 400n * FEE));
  for (let blocks = 0; blocks < 30; blocks++) {
    const fresh = Array.from({ length: 30 }, newAddress);
    const transactions = fresh.slice(0, 16).map((_, index) => {
      const from = index === 0 && chain.balance(poor) >= FEE ? poor : APP;
      return chain.signed(sendOf(from, fresh[Math.floor(random.fraction() * fresh.length)]!));
    });
    const { block, result, view } = chain.execute({ transactions });
    assert.deepEqual(result, applyGenerally(view, block, chain.rules));
    for (const { code } of chain.next({ transactions })) codes.add(code);
  }
  assert.deepEqual([...codes].sort(), [0, 41, STATE_FULL]);
});

test('stakes, services, delegations, revenue shares, groups and proposals each fill the state, and no further', () => {
  let count = 0;
  const group = new TestGroup(APP, unanimous(APP, SERVICER));
  const ways: Record<string, () => Message> = {
    accounts: () => sendToNew(APP),
    stakes: () => stakeOf(testKey(100 + ++count), STAKE, { output: APP, signer: APP }),
    services: () => serviceOf(`s${100 + ++count}`, APP),
    delegations: () => ({
      type: 'utility.MessageDelegate',
      application: APP.address,
      gateway: newAddress(),
      signer: APP.address,
    }),
    groups: () => new TestGroup(APP, unanimous(APP), ++count).creation,
    proposals: () => propose(APP, sendToNew(group)),
  };
  for (const next of Object.values(ways)) {
    const chain = serviceChain({ app_max_gateways: '100' });
    chain.do(group.creation);
    leaveFree(chain, 7_000, GOVERNOR);
    fill(chain, next);
  }
});

test('new revenue shares pay for the accounts that settlement will create, so rotating them is no way around the limit', () => {
  const chain = serviceChain();
  const sharesTo = (address: Uint8Array, basisPoints: number): Message => ({
    type: 'utility.MessageRevenueShare',
    servicer: SERVICER.address,
    shares: [{ address, basisPoints }],
    signer: SERVICER.address,
  });
  const first = newAddress();
  chain.do(sharesTo(first, 100));
  leaveFree(chain, 0, GOVERNOR);
  assertRefused(chain, sharesTo(newAddress(), 100));
  assert.deepEqual(chain.do(sharesTo(first, 200)), [0]);
});

test('the terms that a service or an actor keeps for open sessions do not grow the state', () => {
  const chain = serviceChain();
  const methods = Array.from({ length: 20 }, (_, n) => ({ name: `method_${10 + n}`, units: 5n }));
  const priced = (computeUnits: bigint): Message => serviceOf('mine', APP, { computeUnits, methods });
  chain.do(priced(1n));
  leaveFree(chain, 0, GOVERNOR);
  const full = chain.stateBytes;
  for (let session = 1n; session < 6n; session++) {
    const toggle = { ...actorMessageOf(session % 2n ? 'Pause' : 'Unpause', SERVICER), actorType: ACTOR_SERVICER };
    assert.deepEqual(chain.to(10n * session).do(priced(1n + session), toggle), [0, 0]);
  }
  assert.ok(chain.service('mine')!.terms.length > 1);
  assert.equal(chain.stateBytes, full);
});

test('in a full state, claims settle, stakes are paid out, and the owner governs and raises the limit', () => {
  const output = { address: newAddress(), hex: '' } as TestKey;
  const chain = serviceChain({ validator_unstaking_blocks: '8' });
  const leaver = testKey(10);
  chain.do(sendOf(APP, leaver.address, 2n * STAKE));
  chain.do(stakeOf(leaver, STAKE, { output }));
  const served = chain.served(SERVICER, [1_000n]);
  leaveFree(chain, 0, GOVERNOR);
  const treasury = {
    type: 'utility.MessageDaoTreasury',
    action: 'send',
    to: newAddress(),
    amount: 1n,
    signer: GOVERNOR.address,
  } as const;
  const pause = { ...actorMessageOf('Pause', SERVICERS[1]), actorType: ACTOR_SERVICER };
  const existing = sendOf(APP, SERVICER.address);
  const codes = chain.do(actorMessageOf('Unstake', leaver), pause, treasury, existing, sendToNew(APP));
  assert.deepEqual(codes, [0, 0, 0, 0, STATE_FULL]);
  assert.deepEqual(chain.to(10n).do(claimOf(served, SERVICER)), [0]);
  assert.deepEqual(chain.to(16n).do(served.prove(chain.proofSeed(0n), SERVICER)), [0]);
  const unpaid = chain.balance(SERVICER);
  assert.ok(chain.to(21n).balance(SERVICER) > unpaid);
  assert.equal(chain.view.accounts.get(toHex(output.address)), STAKE);
  chain.do(changeOf('max_state_bytes', 1_000_000, GOVERNOR));
  assert.deepEqual(pay(chain, APP, sendToNew(APP)), [FEE + 1n, [0]]);
});

test('a group that owns the limit raises it in a full state, but its other proposals and other groups are refused', () => {
  const chain = serviceChain();
  const policy = unanimous(APP, SERVICER);
  const [owner, other] = [new TestGroup(APP, policy, 0), new TestGroup(APP, policy, 1)];
  chain.do(owner.creation, other.creation);
  leaveFree(chain, 0, GOVERNOR);
  chain.do(changeOf('max_state_bytes_owner', owner.hex, GOVERNOR));
  assertRefused(chain, propose(APP, sendToNew(owner)));
  assertRefused(chain, propose(APP, other.update(policy)));
  const message = changeOf('max_state_bytes', 1_000_000, owner);
  assert.deepEqual(chain.do(propose(APP, message)), [0]);
  assert.deepEqual(chain.do(approve(SERVICER, 1n, message)), [0]);
  assert.equal(chain.rules.space!.maxBytes, 1_000_000);
});

test('in a full state, the group that recovers clients can propose a recovery, and nothing else', () => {
  const [a] = linked();
  const { chain } = a;
  const [council, other] = [0, 1].map((salt) => new TestGroup(ALICE, unanimous(ALICE, BOB), salt));
  chain.do(council!.creation, other!.creation, changeOf('ibc_recovery_address', council!.hex, OWNER));
  chain.clock.nowMs += TRUSTING_MS;
  const creation = createClientOf(a.other.chain.snapshot());
  const recovery = create(MsgRecoverClientSchema, {
    subjectClientId: a.clientId,
    substituteClientId: a.must(creation),
  });
  leaveFree(chain, 0, OWNER);
  const message = { type: 'utility.MessageIbc' as const, messages: [recovery], signer: council!.address };
  assertRefused(chain, propose(ALICE, { ...message, signer: other!.address }));
  assertRefused(chain, propose(ALICE, { ...message, messages: [creation, recovery] }));
  assert.deepEqual(chain.do(propose(ALICE, message), approve(BOB, 1n, message)), ['ok', 'ok']);
  assert.ok(chain.created.includes('execution-1'));
});

test('a transaction that never expires is invalid above half of the limit, because its replay key would stay', () => {
  const chain = serviceChain({}, { allow_v1_transactions: true });
  const unbound = { message: changeOf('state_byte_price', 0, APP), nonce: 'x', networkId: '', validUntilHeight: 0n };
  const transactions = [prepareTransaction(signTransaction(unbound, APP.seed).bytes)];
  assert.equal(chain.execute({ transactions }).result.receipts.length, 1);
  leaveFree(chain, 5_000, GOVERNOR);
  assert.throws(() => chain.execute({ transactions }), { code: 'TX_UNBOUND' });
});

test('the switch to version 4 sets the limit to at least four times the state', () => {
  const chain = new ServiceChain({}, { protocol_version: 3 });
  chain.do(upgradeOf(4, 10n, GOVERNOR));
  assert.equal(chain.to(8n).rules.space, null);
  assert.equal(chain.to(9n).rules.space!.maxBytes, 2 ** 30);
  Object.defineProperty(chain, 'stateBytes', { value: 2 ** 29 });
  assert.equal(chain.to(10n).params.get('max_state_bytes'), String(2 ** 31));
});

function linked() {
  const params = { ...SHORT_SESSIONS, acl_owner: OWNER.hex, state_byte_price: '1' };
  const first = new IbcChain(ibcGenesis('a-1', { protocol_version: 4, params }));
  return linkChains(first, new IbcChain(ibcGenesis('b'), first.clock));
}

test('clients, connections, channels, packets, receipts and vouchers each fill the state, and no further', () => {
  const [a, b] = linked();
  const incoming = Array.from({ length: 12 }, () => b.send());
  a.must(a.update(), a.receive(incoming.pop()!));
  const denom = voucherAt(a);
  const ways: (() => Message)[] = [
    () => ibcOf([createClientOf(a.seen)]),
    () => ibcOf([a.connectionInit()]),
    () => ibcOf([a.channelInit()]),
    () => a.transferOf(),
    () => ibcOf([a.receive(incoming.pop()!)]),
    () => ({ ...sendToNew(BOB), type: 'utility.MessageVoucherSend', denom }),
  ];
  for (const next of ways) {
    leaveFree(a.chain, 2_000, OWNER);
    fill(a.chain, next, 2);
  }
});

test('in a full state, client updates replace consensus states, and open packets are acknowledged, refunded and timed out', () => {
  const [a, b] = linked();
  const denom = voucherAt(a);
  const incoming = b.send({ receiver: ALICE.hex });
  a.must(a.update(), a.receive(incoming));
  const [sent, refused, late] = [a.send(), a.send({ receiver: 'nobody' }), a.send({ denom })];
  b.must(b.update(), b.receive(sent), b.receive(refused));
  leaveFree(a.chain, 0, OWNER);
  const full = a.chain.stateBytes;
  for (let updates = 0; updates < 10; updates++) {
    a.chain.clock.nowMs += TRUSTING_MS / 2n;
    a.sync();
  }
  // The keys of higher heights have more digits.
  assert.ok(a.chain.stateBytes - full < 10);
  a.chain.clock.nowMs += TRUSTING_MS / 2n;
  const { seen } = a;
  leaveFree(a.chain, 0, OWNER);
  assert.equal(a.chain.relay(a.update(), a.connectionInit()), 'STATE_FULL', 'a replaced state leaves no room');
  a.seen = seen;
  a.must(a.update(), a.acknowledge(sent, encodeAck(null)), a.acknowledge(refused, encodeAck('IBC_RECEIVER_INVALID')));
  a.must(a.timeOut(late));
  assert.equal(a.chain.vouchers(ALICE, denom), 100n);
  assert.ok(a.chain.stateBytes < full - 4 * ENTRY_BYTES);
});

test('in a full state, closing a packet makes room for the client update that proves it', () => {
  const [a, b] = linked();
  const denom = voucherAt(a);
  const incoming = b.send({ receiver: ALICE.hex });
  a.must(a.update(), a.receive(incoming));
  // The last one empties a balance of vouchers, so its refund adds an entry.
  const [sent, refused] = [a.send(), a.send({ denom, receiver: 'nobody' })];
  b.must(b.update(), b.receive(sent), b.receive(refused));
  a.sync();
  for (const [packet, error] of [
    [sent, null],
    [refused, 'IBC_RECEIVER_INVALID'],
  ] as const) {
    leaveFree(a.chain, 0, OWNER);
    const full = a.chain.stateBytes;
    a.must(a.update(), a.acknowledge(packet, encodeAck(error)));
    assert.ok(a.chain.stateBytes <= full);
  }
  assert.equal(a.chain.vouchers(ALICE, denom), 100n);
});

test('updates cannot flush the recent consensus states of a client, so they count as growth', () => {
  const [a] = linked();
  const states = () => [...a.chain.values.ibc.keys()].filter((key) => key.includes('consensusStates'));
  const before = states();
  leaveFree(a.chain, 500, OWNER);
  a.sync();
  assertRefused(a.chain, ibcOf([a.update()]));
  assert.deepEqual(states().slice(0, -1), before);
});

test('from version 4 on, a transaction pays for its size, and a transfer for its packet as it is encoded', () => {
  const [a, b] = linked();
  const feeOn = ({ chain }: typeof a, message: Message) => {
    const transaction = chain.signed(message);
    return { fee: feeOf(chain.rules, transaction), bytes: BigInt(transaction.bytes.length) };
  };
  const fields = { receiver: '\x01'.repeat(2_048), memo: '\x01'.repeat(8_192) };
  const [now, before] = [feeOn(a, a.transferOf(fields)), feeOn(b, b.transferOf(fields))];
  assert.equal(before.fee, FEE + before.bytes);
  assert.equal(now.fee, FEE + now.bytes + BigInt(a.send(fields).data.length) + 40n * (now.bytes - 1_024n));
  const padded = feeOn(a, ibcOf([{ ...a.channelTry(), proofInit: new Uint8Array(20_000) }]));
  assert.equal(padded.fee, 10n * FEE + padded.bytes);
});

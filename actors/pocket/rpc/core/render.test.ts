import assert from 'node:assert/strict';
import { test } from 'node:test';
import { create } from '@bufbuild/protobuf';
import { knownMessage } from '#api/routes/transactions/messages.ts';
import { getTx } from '#api/routes/transactions/transactions.ts';
import { MESSAGE_PROPOSE, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { MsgTimeoutSchema } from '#chain/gen/ibc/channel_pb.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { evidenceTransaction, signTransaction } from '#chain/transactions/transaction.ts';
import { toJson } from './json.ts';
import { renderIndexed } from './render.ts';

const bytesOf = (length: number, byte: number) => new Uint8Array(length).fill(byte);
const hex = (length: number, byte: string) => byte.repeat(length);
const common = { actorType: 4, signer: bytesOf(20, 0x33) };
const staked = { ...common, chains: [], amount: 7n, serviceUrl: 'a:1' };
const fees = new Map([
  ['message_stake_validator_fee', 30n],
  ['message_pause_validator_fee', 20n],
  ['message_ibc_fee', 1_000n],
  ['ibc_fee_per_byte', 2n],
]);

function indexed(bytes: Uint8Array, outcome = {}) {
  const row = { height: 5n, index: 0, timestamp_ms: 7n, hash: bytesOf(32, 1), code: 0, error: '', messageType: '' };
  const answer = renderIndexed(
    { ...row, ...outcome, bytes, signer: bytesOf(20, 1), recipient: new Uint8Array() },
    fees,
  );
  const { message: sent } = getTx.response.parse(JSON.parse(toJson(answer))).tx.txMsg;
  knownMessage.parse(sent);
  return answer;
}

const rendered = (bytes: Uint8Array) => indexed(bytes).tx.txMsg;

const signed = (message: Message) =>
  signTransaction({ message, nonce: 'n', networkId: 'testnet', validUntilHeight: 9n }, bytesOf(32, 7)).bytes;

test('validator messages are rendered with the field names of the original Pocket node, and with their own fee', () => {
  const { message, fee } = rendered(
    signed({ type: 'utility.MessageStake', publicKey: bytesOf(32, 0x11), output: bytesOf(20, 0x22), ...staked }),
  );
  assert.deepEqual(message, {
    public_key: hex(32, '11'),
    output_address: hex(20, '22'),
    actor_type: 'validator',
    chains: [],
    service_url: 'a:1',
    signer: hex(20, '33'),
    amount: '7',
    denom: 'upokt',
  });
  assert.equal(fee.amount, '30');
  const edit = rendered(signed({ type: 'utility.MessageEditStake', address: bytesOf(20, 0x44), ...staked }));
  assert.equal((edit.message as { address: string }).address, hex(20, '44'));
  const pause = rendered(signed({ type: 'utility.MessagePause', address: bytesOf(20, 0x44), ...common }));
  assert.deepEqual(pause.message, { actor_type: 'validator', address: hex(20, '44'), signer: hex(20, '33') });
  assert.equal(pause.fee.amount, '20');
});

test('evidence is rendered with the double-signer and its messages, and has no fee', () => {
  const proposal = { type: MESSAGE_PROPOSE, height: 5n, round: 1, step: STEP_PREPARE, justifyHash: new Uint8Array() };
  const statement = (block: number) => ({ ...proposal, blockHash: bytesOf(32, block), signature: bytesOf(64, block) });
  const evidence = { first: statement(1), second: statement(2), address: bytesOf(20, 0x44) };
  const { message, fee, signature } = rendered(evidenceTransaction(evidence, 'testnet', 8n));
  assert.deepEqual(message, {
    address: hex(20, '44'),
    type: 'PROPOSE',
    height: 5n,
    round: 1,
    step: 'HOTSTUFF_STEP_PREPARE',
    first: { block: hex(32, '01'), justify_hash: '', signature: hex(64, '01') },
    second: { block: hex(32, '02'), justify_hash: '', signature: hex(64, '02') },
  });
  assert.equal(fee.amount, '0');
  assert.deepEqual(signature, { public_key: '', signature: '' });
});

test('IBC transactions are rendered with their denom, their fee by size, and the IDs that they created', () => {
  const [from, denom] = [bytesOf(20, 0x33), `ibc/${hex(32, 'AB')}`];
  const send = rendered(signed({ type: 'utility.MessageVoucherSend', from, to: from, amount: 5n, denom }));
  assert.deepEqual(send.message, { from_addr: hex(20, '33'), to_addr: hex(20, '33'), voucher: { denom, amount: '5' } });
  const terms = { channel: 'channel-0', denom, receiver: 'r', memo: '' };
  const transfer = signed({ type: 'utility.MessageTransfer', from, amount: 5n, timeoutNs: 2n ** 63n, ...terms });
  const { error, created, tx } = indexed(transfer, { created: ['channel-0/7'] });
  assert.deepEqual(
    [error, created, indexed(transfer, { code: 261, error: 'IBC_UNKNOWN: no' }).created],
    ['', ['channel-0/7'], undefined],
  );
  assert.deepEqual(tx.txMsg.message, {
    from_addr: hex(20, '33'),
    amount: '5',
    timeout_ns: String(2n ** 63n),
    ...terms,
  });
  const packet = { sequence: 1n, sourcePort: 'p', sourceChannel: 'a', destinationPort: 'p', destinationChannel: 'b' };
  const timeout = create(MsgTimeoutSchema, { packet });
  const bytes = signed({ type: 'utility.MessageIbc', messages: [timeout, timeout], signer: from });
  const inner = {
    type_url: '/ibc.core.channel.v1.MsgTimeout',
    value: '0a0e08011201701a01612201702a0162',
    packet: { sequence: '1', source_channel: 'a', destination_channel: 'b', transfer: null },
  };
  assert.deepEqual(rendered(bytes).message, { messages: [inner, inner], signer: hex(20, '33') });
  assert.equal(rendered(bytes).fee.amount, String(2_000 + 2 * bytes.length));
});

test('a rate limit is rendered with null for a direction without a limit', () => {
  const token = { channel: 'channel-0', denom: 'upokt' };
  const terms = { maxInflow: 0n, maxOutflow: null, windowMs: 60_000n, signer: common.signer };
  assert.deepEqual(rendered(signed({ type: 'utility.MessageRateLimit', ...token, ...terms })).message, {
    ...token,
    max_inflow: '0',
    max_outflow: null,
    window_ms: 60_000,
    signer: hex(20, '33'),
  });
});

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { isSettled } from '#actors/pocket/relay/earnings/earnings.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { readEarnings } from '#cli/relays/earnings-command.ts';
import { createKey } from '#keys/keystore.ts';
import type { Behaviour, Envelope } from '#runtime/actor/actor.ts';
import type { Protocol } from '#runtime/messaging/protocol.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { until } from '#test/support/command.ts';
import { StandInNode } from '#test/support/relays/relay-node.ts';
import { recordsOf, SERVICER } from '#test/support/relays/relay-records.ts';
import { startActor } from '#test/support/start-actor.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import type { MinerStart } from './config.ts';
import miner from './index.ts';
import type { ServedRelays } from './protocol.ts';

/** The session from 20 to 29 is claimed from 31 on, and settled long before this. */
const [CLAIMED, SETTLED] = [31, 500];

const ENVELOPE: Envelope = { from: 'test', trace: '', deadlineMs: Number.POSITIVE_INFINITY };
/** The amount in uPOKT from which a claim always needs a proof. The fake block does not select this claim for one. */
const UNDRAWN = '20000000';

const directory = temporaryDirectory();
await createKey(join(directory, 'keys'), { seed: SERVICER, unencrypted: true });
const node = await StandInNode.start();
after(() => node.stop());

/** The servicer next to the miner, which receives only this request. */
function servicerWith(underWay: () => Promise<{ batches: number }>): { servicer: Behaviour<Protocol> } {
  return { servicer: { tell: {}, ask: { underWay } } as unknown as Behaviour<Protocol> };
}
const IDLE = servicerWith(async () => ({ batches: 0 }));

function startOf(name: string): MinerStart {
  return {
    isBesideNode: false,
    node_url: node.url,
    nodeAddressFile: '',
    password_file: '',
    claim_below_fee: true,
    keys: join(directory, 'keys'),
    logs: join(directory, name),
  };
}

/** Three relays, of six units. */
function served(number: number): ServedRelays {
  const parties = { servicer: addressOf(publicKeyOf(SERVICER)), application: node.application.address };
  const records = recordsOf(3, number, node.sessionId(20));
  return { ...parties, service: '0021', sessionHeight: 20n, records, units: 6n };
}

/** The stored record of a claim that was sent, then settled while the miner was down. */
async function settledAway(name: string, { inBlock, threshold }: { inBlock: boolean; threshold: string }) {
  node.params = new Map([...node.params, ['proof_requirement_threshold', threshold]]);
  node.height = CLAIMED - 1;
  const config = startOf(name);
  const first = await startActor(miner, config, IDLE);
  const sent = node.submitted.length;
  await first.ask.append(served(3), ENVELOPE);
  node.height++;
  await until('the claim', () => node.submitted.length > sent);
  await first.stop();
  if (inBlock) node.committed.add(node.submitted.at(-1)!);
  node.height = SETTLED;
  const second = await startActor(miner, config, IDLE);
  const earning = await until('the settlement', () => readEarnings(config.logs).sessions.find(isSettled));
  await second.stop();
  node.committed.clear();
  return earning;
}

test('a claim waits for in-flight relays', async () => {
  node.height = CLAIMED - 1;
  const sent = node.submitted.length;
  let asked = 0;
  const busyOnce = servicerWith(async () => {
    if (asked++ > 0) return { batches: 0 };
    await mining.ask.append(served(4), ENVELOPE);
    return { batches: 1 };
  });
  const config = startOf('waiting');
  const mining = await startActor(miner, config, busyOnce);
  await mining.ask.append(served(3), ENVELOPE);
  node.height++;
  await until('the first request', () => asked === 1);
  assert.equal(node.submitted.length, sent);
  node.height++;
  await until('the claim', () => node.submitted.length > sent);
  await mining.stop();
  assert.equal(readEarnings(config.logs).sessions[0]!.relays, 6);
});

test('a claim that was paid while the miner was not watching is counted in the earnings', async () => {
  const { state, relays, upokt, reason } = await settledAway('paid', { inBlock: true, threshold: UNDRAWN });
  assert.deepEqual([state, relays, reason], ['paid', 3, '']);
  assert.ok(BigInt(upokt) > 0n);
});

test('a claim that was never included in a block is lost', async () => {
  const { state, reason } = await settledAway('lost', { inBlock: false, threshold: UNDRAWN });
  assert.equal(state, 'lost');
  assert.match(reason, /^the claim was not committed before its window closed/);
});

test('a claim that was selected for proof while the miner was not watching is lost', async () => {
  const { state, reason } = await settledAway('unproved', { inBlock: true, threshold: '1' });
  assert.equal(state, 'lost');
  assert.match(reason, /^the proof was not committed before its window closed/);
});

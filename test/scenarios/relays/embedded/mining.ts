/**
 * Sends ten times `target_num_relays` per session, and checks that few are logged while each stands for the others, also
 * when the price changes. See ../README.md.
 */

import assert from 'node:assert/strict';
import type { Earning } from '#actors/pocket/relay/earnings/earnings.ts';
import { splitPayment } from '#chain/relays/payment.ts';
import { readEarnings } from '#cli/relays/earnings-command.ts';
import { HttpClient } from '#runtime/io/http/client.ts';
import { Client } from '#sdk/client.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { CLAIM_OPEN, type RelayChain, SESSION } from '../relay-chain.ts';
import { FIRST_PRICE_UPOKT, gatewayUrl, MINED_SERVICE, PRICE_PARAMETER, TARGET_RELAYS } from './node.ts';

const RELAYS_PER_SESSION = 10 * TARGET_RELAYS;
/** The target follows the payments for a session, so it applies this many sessions later at the latest. */
const LAG_SESSIONS = 5;
const SECOND_PRICE_UPOKT = 4 * FIRST_PRICE_UPOKT;
/** The chain rounds counts down to whole relays. */
const ROUNDING = 0.02;
/** The local network's fees for a claim and its proof. */
const FEES_UPOKT = 2n;
const PARALLEL = 50;
const CALL = Buffer.from('{"jsonrpc":"2.0","id":1,"method":"eth_blockNumber"}');

const sum = (earnings: readonly Earning[], value: (one: Earning) => number | string): number =>
  earnings.reduce((total, one) => total + Number(value(one)), 0);

/** The relays that a claim stands for. */
const estimateOf = ({ relays, probability }: Earning): number => relays / probability!;

/**
 * The probability of a session, from the rule in docs/protocol/relays.md. At the start of each session, the relays that were paid
 * during the last one enter a moving average, which decides the next one. Their price must make no difference.
 */
function expectedProbability(all: readonly Earning[], sessionHeight: number): number {
  let average = 0;
  for (let start = SESSION; start < sessionHeight; start += SESSION) {
    const isCounted = ({ settle_height }: Earning) =>
      Math.floor(Number(settle_height) / SESSION) === start / SESSION - 1;
    const relays = sum(all.filter(isCounted), estimateOf);
    if (relays > 0 || average > TARGET_RELAYS)
      average = Math.floor(average === 0 ? relays : 0.9 * average + 0.1 * relays);
  }
  return Math.min(1, TARGET_RELAYS / average);
}

/** Sends the relays of one session. All must be answered. */
async function sendTraffic(chain: RelayChain): Promise<void> {
  const gateway = new HttpClient(gatewayUrl(chain), { connections: PARALLEL, maxBytes: 4_096 });
  const call = async (): Promise<void> => {
    const { status } = await gateway.call({
      method: 'POST',
      path: `/v1/${MINED_SERVICE}`,
      // Equal calls would otherwise share a relay.
      headers: ['cache-control', 'no-cache'],
      body: CALL,
      timeoutMs: 60_000,
    });
    assert.equal(status, 200);
  };
  for (let sent = 0; sent < RELAYS_PER_SESSION; sent += PARALLEL)
    await Promise.all(Array.from({ length: PARALLEL }, call));
  await gateway.close();
}

async function readServicerFunds({ network }: RelayChain): Promise<bigint> {
  const client = new Client(network.node(1).rpc_url);
  const balances = await Promise.all(network.status.relays!.servicers.map(({ address }) => client.balance(address)));
  return balances.reduce((total, balance) => total + balance, 0n);
}

function checkClaim(one: Earning, all: readonly Earning[], priceUpokt: number): void {
  const name = `session ${one.session_height}`;
  const expected = expectedProbability(all, Number(one.session_height));
  assert.ok(Math.abs(one.probability! / expected - 1) < ROUNDING, `${name} has ${one.probability}, not ${expected}`);
  const owed = Number(splitPayment(BigInt(Math.floor(estimateOf(one) * priceUpokt))).servicer);
  // Each of the other three shares is rounded too.
  assert.ok(Math.abs(Number(one.upokt) - owed) <= 3, `${name} was paid ${one.upokt} uPOKT, not ${owed}`);
}

export async function checkMining(
  _fixture: Fixture,
  chain: RelayChain,
  { minedSessions }: { readonly minedSessions: number },
): Promise<void> {
  const { network } = chain;
  const fundsBefore = await readServicerFunds(chain);
  const first = await chain.nextSession();
  await sendTraffic(chain);
  // These relays keep their price, and are paid and counted when the new one applies.
  await chain.changeParameter(PRICE_PARAMETER, `${SECOND_PRICE_UPOKT}upokt`);
  // Claims that are committed together enter the average together.
  await chain.commitSubmissions(first + CLAIM_OPEN);
  for (let session = 0; session < minedSessions; session++) {
    await chain.advanceTo(first + (LAG_SESSIONS + session) * SESSION);
    await sendTraffic(chain);
  }
  const { probability: shown } = await network.json('service', 'show', MINED_SERVICE);
  await chain.settle();

  const all = readEarnings(network.home(1).relays).sessions.filter(({ service }) => service === MINED_SERVICE);
  const unproved = all.filter(({ state, proof_needed }) => state !== 'paid' || !proof_needed);
  assert.deepEqual(unproved, [], 'every claim was proved and paid');
  const received = (await readServicerFunds(chain)) - fundsBefore + FEES_UPOKT * BigInt(all.length);
  assert.equal(received, BigInt(sum(all, ({ upokt }) => upokt)), 'the servicers received what their earnings say');
  const mined = all.filter(({ session_height }) => Number(session_height) > first);
  for (const one of all) checkClaim(one, all, mined.includes(one) ? SECOND_PRICE_UPOKT : FIRST_PRICE_UPOKT);

  const [served, logged] = [minedSessions * RELAYS_PER_SESSION, sum(mined, ({ relays }) => relays)];
  console.log(JSON.stringify({ served, logged, paid_for: sum(mined, estimateOf), shown }));
  assert.equal(new Set(mined.map(({ session_height }) => session_height)).size, minedSessions);
  assert.ok(logged < served / 2, 'most relays are not logged');
  const latest = mined.at(-1)!.probability!;
  assert.ok(shown > 0.7 * latest && shown < 1.5 * latest, '`service show` has the probability');
}

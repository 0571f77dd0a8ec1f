import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { SignerProtocol } from '#actors/pocket/signer/protocol.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { CodedError } from '#runtime/errors.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { BeaconProver, type BeaconTerms, PROVE_AHEAD_AFTER_MS } from './beacon-prover.ts';

const TERMS: BeaconTerms = { proposer: new Uint8Array(20), height: 5n, previous: new Uint8Array(32) };

/** A signer whose proof is the number of the request. */
function start() {
  const clock = new VirtualClock();
  const signer = {
    asked: 0,
    fails: '',
    gate: Promise.resolve(),
    async ask() {
      const proof = Uint8Array.of(++signer.asked);
      await signer.gate;
      if (signer.fails !== '') throw new CodedError(signer.fails, 'no proof');
      return { proof };
    },
  };
  const prover = new BeaconProver(signer as unknown as Peer<SignerProtocol>, clock);
  const wait = () => clock.advance(PROVE_AHEAD_AFTER_MS, () => setImmediate());
  const prove = async (terms = TERMS) => (await prover.prove(terms, ''))[0];
  return { signer, prover, wait, prove };
}

test('a waiting leader has its proof before it proposes, and a second proposal gets a new one', async () => {
  const { signer, prover, wait, prove } = start();
  prover.prepare(TERMS, '');
  await wait();
  assert.equal(signer.asked, 1);
  assert.deepEqual([await prove(), await prove()], [1, 2]);
});

test('a leader that proposes at once asks only once', async () => {
  const { signer, prover, wait, prove } = start();
  prover.prepare(TERMS, '');
  await prove();
  await wait();
  assert.equal(signer.asked, 1);
});

test('a proof is not used for another height, parent or key', async () => {
  const changes = [{ height: 6n }, { previous: TERMS.previous.with(31, 1) }, { proposer: TERMS.proposer.with(19, 1) }];
  for (const change of changes) {
    const { prover, wait, prove } = start();
    prover.prepare(TERMS, '');
    await wait();
    assert.equal(await prove({ ...TERMS, ...change }), 2);
  }
});

test('a proof from before a restart of the signer is dropped, also if it arrives afterwards', async () => {
  const { signer, prover, wait, prove } = start();
  let respond = (): void => undefined;
  signer.gate = new Promise((resolve) => {
    respond = resolve;
  });
  prover.prepare(TERMS, '');
  await wait();
  prover.reset();
  prover.prepare(TERMS, '');
  respond();
  await setImmediate();
  assert.equal(await prove(), 2);
});

test('a failure in advance is not remembered, and the proposal reports its own', async () => {
  const { signer, prover, wait, prove } = start();
  signer.fails = 'SIGNER_UNREACHABLE';
  prover.prepare(TERMS, '');
  await wait();
  signer.fails = 'HEADER_MALFORMED';
  await assert.rejects(prove(), { code: 'HEADER_MALFORMED' });
  signer.fails = '';
  assert.equal(await prove(), 3);
});

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { blockHash as blockHashOf, encodeHeader } from '#chain/blocks/block.ts';
import {
  consensusSignBytes,
  encodeQc,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_NEWROUND,
  STEP_PRECOMMIT,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { type Validator, validatorSet, validatorSetHash } from '#chain/consensus/validators.ts';
import { TEST_NETWORK, testHeader, testQc, testValidators } from '#chain/testing/fixtures.ts';
import { createKey } from '#keys/keystore.ts';
import { defineActor, type Peer } from '#runtime/actor/actor.ts';
import { defineProtocol } from '#runtime/messaging/protocol.ts';
import { type HostedActor, SingleThreadHost } from '#runtime/testing/single-thread.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { sign, verify } from '#wasm/ed25519/ed25519.ts';
import type { SignerStart } from './config.ts';
import type { Hold } from './core/guard.ts';
import signer from './index.ts';
import { RecordFile } from './io/record-file.ts';
import { type SignerProtocol, type SignRequest, signerProtocol } from './protocol.ts';

const home = temporaryDirectory();

const validators = testValidators(4);
const blockHash = new Uint8Array(32).fill(9);
const prepare = { height: 5n, round: 0, step: STEP_PREPARE, blockHash };
/** A vote that takes the QC as its highest prepareQC. */
const vote = { type: MESSAGE_VOTE, height: 5n, round: 0, step: STEP_PRECOMMIT, blockHash };

const { path } = await createKey(home, { unencrypted: true, name: 'validator', seed: validators[0]!.seed });

/** The signer actor with a new record. It stops when the test ends. */
async function hosted(t: TestContext, keys: Partial<SignerStart['signer']> = {}) {
  const paths = { key_file: path, record_file: join(temporaryDirectory(), 'record'), password_file: '', ...keys };
  const config: SignerStart = {
    signer: { ...paths, remote: '', remote_key_file: '' },
    networkId: TEST_NETWORK,
    validators,
  };
  let peer: Peer<SignerProtocol> | undefined;
  const probe = defineActor({
    protocol: defineProtocol('probe', {}),
    uses: [signerProtocol],
    listens: [],
    start(context) {
      peer = context.peer(signerProtocol);
      return { tell: {}, ask: {}, stop: () => undefined };
    },
  });
  const actors = [signer, probe].map((definition) => ({ definition, config })) as unknown as HostedActor[];
  const host = new SingleThreadHost(actors, { seed: 1n });
  await host.start();
  t.after(() => host.stop());
  /** Awaits a response while virtual time passes. */
  const answered = async <T>(response: Promise<T>): Promise<T> => {
    response.catch(() => undefined); // awaited below
    await host.advance(10);
    return response;
  };
  const ask: Peer<SignerProtocol>['ask'] = (type, body) => answered(peer!.ask(type, body));
  const witness = (qc: Uint8Array) => ask('witness', { qc });
  return {
    peer: peer!,
    answered,
    ask,
    witness,
    async restart() {
      await host.kill('signer');
      await host.restart('signer');
    },
    /** Votes at PREPARE of a height, as a validator that has been active since the first block. */
    async voteAt(height: bigint) {
      const prepareVote = { ...vote, step: STEP_PREPARE };
      await ask('sign', { ...prepareVote, height: 1n, justify: null });
      await witness(commitQc(1n, { own: false }));
      await ask('sign', { ...prepareVote, height, justify: commitQc(height - 1n, { own: false }) });
    },
  };
}

test('an encrypted key is decrypted with the password file at each start', async (t) => {
  const { seed } = validators[1]!;
  const key = await createKey(join(home, 'encrypted'), { password: 'secret', name: 'validator', seed });
  const passwordFile = join(home, 'password');
  writeFileSync(passwordFile, 'secret\n', { mode: 0o600 });
  const { ask, restart } = await hosted(t, { key_file: key.path, password_file: passwordFile });
  const identity = () => ask('identity', {});
  assert.deepEqual((await identity()).address, validators[1]!.address);
  await restart();
  assert.deepEqual((await identity()).address, validators[1]!.address);
});

test('an invalid QC is rejected and changes nothing; a request with a valid QC is signed', async (t) => {
  const { ask, voteAt } = await hosted(t);
  const sign = (justify: Uint8Array) => ask('sign', { ...vote, justify });
  await voteAt(5n);
  const real = testQc(validators.slice(0, 3), prepare);
  const [one, ...others] = real.signatures;
  const forged = { ...real, signatures: [{ ...one!, signature: new Uint8Array(64) }, ...others] };

  await assert.rejects(sign(encodeQc(forged)), { code: 'QC_SIGNATURE_INVALID' });
  await assert.rejects(sign(encodeQc(testQc(validators.slice(0, 2), prepare))), { code: 'QC_TOO_FEW_SIGNERS' });
  const foreign = testValidators(7).filter(({ seed }) => seed[0]! > validators.length);
  await assert.rejects(sign(encodeQc(testQc(foreign, prepare))), { code: 'QC_UNKNOWN_SIGNER' });

  assert.equal((await ask('record', {})).prepareQc, null);

  const { signature } = await sign(encodeQc(real));
  const signed = consensusSignBytes({ ...vote, justify: null, networkId: TEST_NETWORK });
  assert.ok(verify(validators[0]!.publicKey, signed, signature));
});

/** A commit QC from three of the four validators, with or without the signer's own key. */
function commitQc(height: bigint, options: { own: boolean; round?: number; block?: Uint8Array }): Uint8Array {
  const signers = options.own ? validators.slice(0, 3) : validators.slice(1);
  const { round = 0, block = blockHash } = options;
  return encodeQc(testQc(signers, { height, round, step: STEP_COMMIT, blockHash: block }));
}

test('a vote by its key that is missing from the record halts signing, across restarts, until accepted', async (t) => {
  const { ask, witness, restart, voteAt } = await hosted(t);
  const prepareVote = { ...vote, step: STEP_PREPARE, justify: commitQc(4n, { own: false }) };
  await voteAt(4n);

  assert.deepEqual(await witness(commitQc(3n, { own: true })), { ok: true });
  assert.deepEqual(await witness(commitQc(9n, { own: false })), { ok: true });
  await ask('sign', prepareVote);

  // Listed as a signer, but the signature is not from this key. Anyone can forge that.
  const real = testQc(validators.slice(0, 3), { height: 7n, round: 0, step: STEP_COMMIT, blockHash });
  const own = real.signatures.find(({ address }) => address.every((byte, i) => byte === validators[0]!.address[i]));
  own!.signature = new Uint8Array(64).fill(1);
  assert.deepEqual(await witness(encodeQc(real)), { ok: true });

  assert.deepEqual(await witness(commitQc(7n, { own: true })), { ok: false });
  const refusal = { code: 'SIGNER_RECORD_STALE', message: /height 7.*ends at height 5.*signer import/ };
  await assert.rejects(ask('sign', { ...prepareVote, height: 8n }), refusal);
  await restart();
  await assert.rejects(ask('sign', { ...prepareVote, height: 8n }), refusal);
  assert.deepEqual(await witness(commitQc(3n, { own: false })), { ok: false });
});

test('a commit vote by its key for a block other than the recorded one is detected in the same view', async (t) => {
  const { ask, witness, voteAt } = await hosted(t);
  await voteAt(5n);
  const justify = encodeQc(testQc(validators.slice(0, 3), { ...prepare, step: STEP_PRECOMMIT }));
  await ask('sign', { ...vote, step: STEP_COMMIT, justify });
  assert.deepEqual(await witness(commitQc(5n, { own: true })), { ok: true });
  assert.deepEqual(await witness(commitQc(5n, { own: true, block: new Uint8Array(32).fill(1) })), { ok: false });
});

test('a message by its key that is missing from the record halts signing, whichever node reports it', async (t) => {
  const { ask, voteAt } = await hosted(t);
  await voteAt(5n);
  const recognize = (message: SignRequest, seed = validators[0]!.seed) => {
    const signature = sign(seed, consensusSignBytes({ ...message, networkId: TEST_NETWORK }));
    return ask('recognize', { ...message, signature });
  };
  const newRound = { type: MESSAGE_PROPOSE, height: 6n, round: 0, step: STEP_NEWROUND, blockHash: null };
  const later = { ...newRound, justify: commitQc(5n, { own: false }) };
  assert.deepEqual(
    await recognize({ ...vote, step: STEP_PREPARE, justify: null }),
    { ok: true },
    'it is in the record',
  );
  assert.deepEqual(await recognize({ ...vote, height: 4n, justify: null }), { ok: true }, 'its height is over');
  assert.deepEqual(await recognize(later, validators[1]!.seed), { ok: true }, 'it is of another key');
  await assert.rejects(recognize({ ...later, step: 9 }), { code: 'SIGN_INVALID' });
  assert.deepEqual(await recognize(later), { ok: false });
  await assert.rejects(ask('sign', later), {
    code: 'SIGNER_RECORD_STALE',
    message: /at height 6/,
  });
});

test('a new record on an existing chain skips the height that may be in progress', async (t) => {
  const { ask, witness } = await hosted(t);
  const prepareVote = { ...vote, step: STEP_PREPARE, justify: commitQc(41n, { own: false }) };
  const forged = testQc(validators.slice(1, 3), { height: 90n, round: 0, step: STEP_COMMIT, blockHash });
  await assert.rejects(witness(encodeQc(forged)), { code: 'QC_TOO_FEW_SIGNERS' });
  await assert.rejects(witness(new Uint8Array([1])), { code: 'QC_MALFORMED' });
  assert.deepEqual(await witness(commitQc(40n, { own: false })), { ok: true });
  await assert.rejects(ask('sign', { ...prepareVote, height: 41n }), { code: 'SIGN_BELOW_FLOOR' });
  await ask('sign', { ...prepareVote, height: 42n });
});

/** What consensus does at startup: it shows the tip's certificate, then enters the next height with it. */
function entered(peer: Peer<SignerProtocol>, height: bigint, justify: Uint8Array) {
  const shown = peer.ask('witness', { qc: justify });
  const position = { type: MESSAGE_PROPOSE, height, round: 0, step: STEP_NEWROUND, blockHash: null };
  return { shown, signed: peer.ask('sign', { ...position, justify }) };
}

test('a restored old record is detected before signing above a vote that it lacks, even if requests overtake observations', async (t) => {
  const { peer, answered, voteAt } = await hosted(t);
  await voteAt(5n);
  const { shown, signed } = entered(peer, 9n, commitQc(8n, { own: true }));
  await assert.rejects(answered(signed), { code: 'SIGNER_RECORD_STALE', message: /height 8.*ends at height 5/ });
  assert.deepEqual(await shown, { ok: false });
});

test('a lost record is detected before signing: the height after the tip is skipped', async (t) => {
  const { peer, answered } = await hosted(t);
  const { shown, signed } = entered(peer, 41n, commitQc(40n, { own: false }));
  await assert.rejects(answered(signed), { code: 'SIGN_BELOW_FLOOR' });
  assert.deepEqual(await shown, { ok: true });
  await answered(entered(peer, 42n, commitQc(41n, { own: false })).signed);
});

test('certificates of a new validator set are accepted once the header that created it is seen, also after restarts', async (t) => {
  const { ask, restart, voteAt } = await hosted(t);
  await voteAt(5n);
  const newcomers = testValidators(7).slice(0, 6);
  const hashOf = (list: readonly Validator[]) => validatorSetHash(validatorSet(list));
  const header = { ...testHeader(), height: 4n, valSetHash: hashOf(validators), nextValSetHash: hashOf(newcomers) };
  const decided = { height: 4n, round: 0, step: STEP_COMMIT, blockHash: blockHashOf(header) };
  const change = {
    header: encodeHeader(header),
    commitQc: encodeQc(testQc(validators.slice(1), decided)),
    validators: newcomers.map(({ address, publicKey, power }) => ({ address, publicKey, power })),
  };
  const justify = encodeQc(testQc(newcomers.slice(1), prepare));
  await assert.rejects(ask('sign', { ...vote, justify }), { code: 'QC_UNKNOWN_SIGNER' });
  assert.deepEqual(await ask('voters', {}), { from: 1n });
  assert.deepEqual(await ask('trust', change), { from: 5n });
  await restart();
  assert.deepEqual(await ask('voters', {}), { from: 5n });
  const former = encodeQc(testQc(validators, prepare));
  await assert.rejects(ask('sign', { ...vote, justify: former }), { code: /^QC_/ });
  await ask('sign', { ...vote, justify });
});

function heldRecord(address: Uint8Array, hold: Hold): string {
  const path = join(temporaryDirectory(), 'record');
  const { file } = RecordFile.open(path, { address, networkId: TEST_NETWORK });
  file.hold(hold);
  file.close();
  return path;
}

test('an exported record signs no message', async (t) => {
  const { voteAt } = await hosted(t, { record_file: heldRecord(validators[0]!.address, { reason: 'exported' }) });
  await assert.rejects(voteAt(5n), { code: 'SIGNER_RECORD_EXPORTED' });
});

test('a key that came without its record signs only if it joined the validators after that', async (t) => {
  const all = testValidators(7);
  const newcomer = all.find(({ seed }) => seed[0]! > validators.length)!;
  const next = all.filter((one) => one === newcomer || one.seed[0]! <= validators.length);
  const hashOf = (list: readonly Validator[]) => validatorSetHash(validatorSet(list));
  const header = { ...testHeader(), height: 4n, valSetHash: hashOf(validators), nextValSetHash: hashOf(next) };
  const decided = { height: 4n, round: 0, step: STEP_COMMIT, blockHash: blockHashOf(header) };
  const change = {
    header: encodeHeader(header),
    commitQc: encodeQc(testQc(validators, decided)),
    validators: next.map(({ address, publicKey, power }) => ({ address, publicKey, power })),
  };
  const key = await createKey(temporaryDirectory(), { unencrypted: true, name: 'validator', seed: newcomer.seed });
  const voteWithHoldSince = async (sinceMs: bigint): Promise<unknown> => {
    const record_file = heldRecord(newcomer.address, { reason: 'unrecorded', sinceMs });
    const { ask } = await hosted(t, { key_file: key.path, record_file });
    await ask('trust', change);
    return ask('sign', { ...vote, step: STEP_PREPARE, justify: change.commitQc });
  };
  await assert.rejects(voteWithHoldSince(header.timestamp_ms + 1n), { code: 'SIGNER_RECORD_INCOMPLETE' });
  await voteWithHoldSince(header.timestamp_ms - 1n);
});

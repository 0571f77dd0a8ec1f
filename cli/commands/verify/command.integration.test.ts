import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { blockHash, encodeHeader, type Header } from '#chain/blocks/block.ts';
import { encodeQc, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { validatorSet, validatorSetHash } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { encodeTrieProof } from '#chain/proofs/state-proof.ts';
import { type StateProofJson, stateProofJson } from '#chain/proofs/state-proof-json.ts';
import { encodeAccount } from '#chain/state/account.ts';
import { encodeParam } from '#chain/state/params.ts';
import { stateHashOf } from '#chain/state/state-root.ts';
import {
  TEST_NETWORK,
  type TestValidator,
  testGenesis,
  testHeader,
  testQc,
  testValidators,
} from '#chain/testing/fixtures.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { BIN, type Outcome, runProgram } from '#test/support/command.ts';
import { sha3_256 } from '#wasm/hash/hash.ts';
import { SparseMerkleTrie } from '#wasm/trie/trie.ts';
import { runCommandWith } from '../../testing/in-process.ts';

const address = new Uint8Array(20).fill(5);
const value = encodeAccount({ address, amount: 10n ** 30n });
const accounts = SparseMerkleTrie.empty().update([{ key: address, value }]);
const paramKey = new TextEncoder().encode('blocks_per_session');
const param = encodeParam({ name: 'blocks_per_session', value: '4', height: 1n });
const params = SparseMerkleTrie.empty().update([{ key: sha3_256(paramKey), value: param }]);
const trees = [
  { name: 'account', root: accounts.root },
  { name: 'params', root: params.root },
];

const all = testValidators(6);
const early = all.slice(0, 4);
const late = all.slice(2);
const hashOf = (validators: readonly TestValidator[]) => validatorSetHash(validatorSet(validators));

/** A proof at a height of a chain whose block 4 hands over from the early validators to the late ones. */
function proofAt(height: bigint, key = address, tree: 'account' | 'params' = 'account'): StateProofJson {
  const [trie, found, at] = tree === 'account' ? [accounts, value, key] : [params, param, sha3_256(key)];
  const [own, next] = [height <= 4n ? early : late, height <= 3n ? early : late];
  const header: Header = {
    ...testHeader(),
    height,
    timestamp_ms: 1_000n * height,
    stateHash: stateHashOf(trees),
    stateTreeHashes: trees,
    valSetHash: hashOf(own),
    nextValSetHash: hashOf(next),
  };
  const vote = { height, round: 0, step: STEP_COMMIT, blockHash: blockHash(header) };
  return stateProofJson({
    tree,
    key,
    value: trie.has(at) ? found : null,
    proof: encodeTrieProof(SparseMerkleTrie.compact(trie.prove(at))),
    header: encodeHeader(header),
    commitQc: encodeQc(testQc(own.slice(1), vote)),
    validators: own,
  });
}

const directory = temporaryDirectory();
const save = (name: string, text: string): void => writeFileSync(join(directory, name), text);
save('genesis.json', testGenesis(early));
for (const height of [2n, 4n, 6n]) save(`${height}.json`, JSON.stringify(proofAt(height)));

const verify = (parameters: string[], input = '') =>
  runCommandWith({ cwd: directory, input }, ['verify', ...parameters]);

function refused(outcome: Outcome, code: string, status = 1): void {
  assert.equal(outcome.stderr.split(':')[0], `error ${code}`, outcome.stderr);
  assert.deepEqual([outcome.code, outcome.stdout], [status, '']);
}

describe('potoroo verify', () => {
  it('prints what a proof shows, as text and as one line of JSON', async () => {
    const { code, stdout, stderr } = await verify(['2.json', '--genesis', 'genesis.json']);
    assert.equal(code, 0, stderr);
    assert.match(stdout, new RegExp(`^address +${toHex(address)}$`, 'm'));
    assert.match(stdout, new RegExp(`^amount +${10n ** 30n}$`, 'm'));
    assert.match(stdout, /^verified +the proof is valid$/m);
    const json = await verify(['2.json', '--genesis', 'genesis.json', '--json']);
    const { verified, height, decoded, network_id } = JSON.parse(json.stdout);
    assert.deepEqual([verified, height, network_id], [true, 2, TEST_NETWORK]);
    assert.deepEqual(decoded, { address: toHex(address), amount: String(10n ** 30n) });
    assert.equal(json.stdout.trim().split('\n').length, 1);
  });

  it('prints the height of the header, and the height at which a parameter last changed', async () => {
    const proof = JSON.stringify(proofAt(2n, paramKey, 'params'));
    const command = [process.execPath, BIN, 'verify', '-', '--genesis', 'genesis.json'];
    const { stdout, stderr } = await runProgram(command, { cwd: directory, input: proof });
    assert.match(stdout, /^height +2$/m, stderr);
    assert.match(stdout, /^value height +1$/m);
  });

  it('forwards the error that a node returned instead of a proof', async () => {
    const refusal = JSON.stringify({ code: 'HEIGHT_UNKNOWN', message: 'there is no block 900 yet' });
    const outcome = await verify(['-', '--genesis', 'genesis.json'], refusal);
    refused(outcome, 'HEIGHT_UNKNOWN');
    assert.match(outcome.stderr, /standard input.*there is no block 900 yet/);
  });

  it('reports an invalid proof in JSON too', async () => {
    const { code: status, stdout, stderr } = await verify(['2.json', '--trusted-hash', '00'.repeat(32), '--json']);
    assert.match(stderr, /^error LIGHT_HASH_FOREIGN: /);
    const { verified, code, message } = JSON.parse(stdout);
    assert.deepEqual([status, verified, code, typeof message], [1, false, 'LIGHT_HASH_FOREIGN', 'string']);
  });

  it('reports that a key is absent', async () => {
    save('absent.json', JSON.stringify(proofAt(2n, new Uint8Array(20).fill(6))));
    assert.match((await verify(['absent.json', '--genesis', 'genesis.json'])).stdout, /^value +absent$/m);
    const { stdout } = await verify(['absent.json', '--genesis', 'genesis.json', '--json']);
    assert.equal(JSON.parse(stdout).decoded, null);
  });

  it('reads standard input, and accepts a block hash or a validator set hash', async () => {
    const proof = proofAt(6n);
    const text = JSON.stringify(proof);
    assert.equal((await verify(['-', '--trusted-hash', proof.block_hash.toUpperCase()], text)).code, 0);
    const validators = ['--validators-hash', toHex(hashOf(late))];
    assert.equal((await verify(['-', ...validators], text)).code, 0);
    assert.equal((await verify(['-', ...validators, '--network-id', TEST_NETWORK], text)).code, 0);
    refused(await verify(['-', ...validators, '--network-id', 'other'], text), 'LIGHT_HEADER_INVALID');
    refused(await verify(['-', '--trusted-hash', '00'.repeat(32)], text), 'LIGHT_HASH_FOREIGN');
    refused(await verify(['-', '--validators-hash', toHex(hashOf(early))], text), 'LIGHT_VALIDATORS_UNKNOWN');
  });

  it('follows a validator set change through its header, and reports when that header is missing', async () => {
    const alone = await verify(['6.json', '--genesis', 'genesis.json']);
    refused(alone, 'LIGHT_VALIDATORS_UNKNOWN');
    assert.match(alone.stderr, /genesis file.*--trusted-header.*--trusted-hash/);
    assert.equal((await verify(['4.json', '--genesis', 'genesis.json'])).code, 0);
    assert.equal((await verify(['4.json', '--trusted-header', '2.json'])).code, 0);
    assert.equal((await verify(['6.json', '--trusted-header', '4.json'])).code, 0);
    const skipped = await verify(['6.json', '--trusted-header', '2.json']);
    refused(skipped, 'LIGHT_VALIDATORS_UNKNOWN');
    assert.match(skipped.stderr, /First verify a proof of the height at which it changed/);
    refused(await verify(['2.json', '--trusted-header', '4.json']), 'LIGHT_HEADER_INVALID');
  });

  it('rejects a modified proof', async () => {
    const proof = proofAt(2n);
    const richer = toHex(encodeAccount({ address, amount: 10n ** 31n }));
    const decoded = { address: toHex(address), amount: String(10n ** 31n) };
    const by = ['--genesis', 'genesis.json'];
    refused(await verify(['-', ...by], JSON.stringify({ ...proof, decoded })), 'PROOF_MISMATCH');
    refused(await verify(['-', ...by], JSON.stringify({ ...proof, decoded, value: richer })), 'PROOF_WRONG');
    refused(await verify(['-', ...by], JSON.stringify({ ...proof, decoded: null, value: null })), 'PROOF_WRONG');
    refused(await verify(['-', ...by], JSON.stringify({ ...proof, height: 3 })), 'PROOF_MISMATCH');
    refused(await verify(['-', ...by], JSON.stringify({ ...proof, more: 1 })), 'PROOF_MALFORMED');
    refused(await verify(['-', ...by], 'no JSON'), 'PROOF_MALFORMED');
    refused(await verify(['-', ...by], ' '.repeat(9_000_000)), 'PROOF_TOO_LARGE');
  });

  it('requires exactly one trust anchor, and readable files', async () => {
    refused(await verify(['2.json']), 'USAGE', 2);
    refused(await verify(['2.json', '--genesis', 'genesis.json', '--trusted-header', '4.json']), 'USAGE', 2);
    refused(await verify(['2.json', '--trusted-hash', '1234']), 'USAGE', 2);
    refused(await verify(['2.json', '--genesis', 'genesis.json', '--network-id', 'x']), 'USAGE', 2);
    refused(await verify(['none.json', '--genesis', 'genesis.json']), 'FILE_UNUSABLE');
    refused(await verify(['.', '--genesis', 'genesis.json']), 'FILE_UNUSABLE');
    refused(await verify(['2.json', '--genesis', '2.json']), 'GENESIS_INVALID');
  });
});

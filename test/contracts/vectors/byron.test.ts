import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { decodeBlock } from '#actors/byron/chain/block.ts';
import { splitBlocks } from '#actors/byron/chain/block-stream.ts';
import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { checkBlocks } from '#actors/byron/chain/checked-block.ts';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { digest, hashKey } from '#actors/byron/chain/hashes.ts';
import { signedByWitness } from '#actors/byron/chain/signing.ts';
import { readTransaction } from '#actors/byron/chain/transaction.ts';
import { Ledger } from '#actors/byron/ledger/core/ledger.ts';
import { replay } from '#actors/byron/ledger/core/replay.ts';
import { applyTransaction } from '#actors/byron/ledger/core/transactions.ts';
import { initialUpdateState, registerProposal, registerVote } from '#actors/byron/ledger/core/updates.ts';
import { UtxoDiff } from '#actors/byron/ledger/core/utxo.ts';
import { encodeUpdateState } from '#actors/byron/storage/core/update-state.ts';
import { PUBLIC_DATA } from '#test/support/public-data.ts';
import { toHex } from '#wasm/bytes.ts';
import { verify } from '#wasm/ed25519/ed25519.ts';

/** A directory with mainnet blocks and genesis files, which are not part of the project. */
const { directory, ...options } = PUBLIC_DATA.byron;

const bytesOf = (name: string): Uint8Array => new Uint8Array(readFileSync(join(directory, name)));
const jsonOf = (name: string) => JSON.parse(readFileSync(join(directory, name), 'utf8'));
const genesisOf = (network: string) =>
  readGenesis(readFileSync(join(directory, 'genesis', `${network}-byron-genesis.json`), 'utf8'));

test('the genesis of five networks', options, () => {
  const starts = { mainnet: '5f20df93', testnet: '96fceff9', preprod: 'd4b8de7a', preview: '83de1d73', sanchonet: '' };
  for (const [network, start] of Object.entries(starts)) {
    const { hash, deviation } = genesisOf(network);
    assert(toHex(hash).startsWith(start), network);
    assert.ifError(deviation);
  }
});

test('mainnet: 2,301 objects, the transactions of epoch 0, the head of epoch 1', options, () => {
  const genesis = genesisOf('mainnet');
  const ledger = new Ledger(genesis);
  assert.equal(ledger.state.outputs.size, 14_505);
  assert.equal(ledger.lovelace, 31_112_484_745_000_000n);
  const stored = [...splitBlocks(bytesOf('mainnet/epoch0-first-2300.cbor'), true)];
  assert.equal(replay(ledger, stored), 2301);
  const rows: [number, number, number, number, number, number, number, string][] =
    jsonOf('mainnet/epoch0.index.json').rows;
  const hashes = checkBlocks(stored.map(decodeBlock), genesis.magic).map(({ hash }) => toHex(hash));
  assert.deepEqual(
    hashes,
    rows.map((row) => row[7]),
  );

  const { state } = ledger;
  for (const { epoch, txId, txAuxCbor } of jsonOf('mainnet/epoch0-txs.json')) {
    // The last one is in the first blocks of epoch 1.
    if (epoch > 0) continue;
    const transaction = readTransaction(new CborReader(new Uint8Array(Buffer.from(txAuxCbor, 'hex'))));
    const id = new Uint8Array(Buffer.from(txId, 'hex'));
    const isSigned = transaction.witnesses.every((witness) => {
      const { publicKey, message, signature } = signedByWitness(witness, id, genesis.magic);
      return verify(publicKey, message, signature);
    });
    assert(isSigned, txId);
    const outputs = new UtxoDiff(state.outputs);
    const rules = { parameters: genesis.parameters, addressMagic: undefined, unsigned: new Set<object>() };
    applyTransaction(outputs, transaction, id, rules);
    outputs.commit();
  }
  assert.equal(state.outputs.size, 14_519);
  assert.equal(ledger.lovelace, 31_112_484_741_541_947n);

  const head = [...splitBlocks(bytesOf('mainnet/epoch1-head.cbor'), true)];
  const { previous, number } = decodeBlock(head[0] as Uint8Array);
  const next = new Ledger(genesis, { ...state, tip: { hash: previous, slot: 21_599n, number, isBoundary: false } });
  assert.equal(replay(next, head), 5);
  assert.equal(next.lovelace, 31_112_484_741_371_140n);
});

test('blocks of later epochs match their headers, and are signed', options, () => {
  const files = jsonOf('index.json').files as { file: string }[];
  const names = files.map(({ file }) => file).filter((file) => /^mainnet\/(update-)?blocks\/.*\.cbor$/.test(file));
  assert(names.length > 20);
  const { magic } = genesisOf('mainnet');
  for (const name of names) {
    const [checked] = checkBlocks([decodeBlock(bytesOf(name))], magic);
    assert.equal(checked?.block.deviation, undefined, name);
    assert.equal(checked?.unproven, undefined, name);
    assert.equal(checked?.unsigned.size, 0, name);
  }
});

test('the mainnet proposals are valid in sequence, and four votes confirm each', options, () => {
  const genesis = genesisOf('mainnet');
  const files = jsonOf('index.json').files as { file: string }[];
  const names = files.map(({ file }) => file).filter((file) => file.startsWith('mainnet/update-blocks/'));
  assert.equal(names.length, 10);
  let { parameters } = genesis;
  for (const name of names.sort()) {
    const block = decodeBlock(bytesOf(name));
    assert(block.kind === 'main' && block.proposal, name);
    const { proposal, version, votes } = block;
    // The blocks in between are missing. Assume the header's protocol version, and the previous application version.
    const applications = { [proposal.application]: proposal.applicationVersion - 1 };
    const before = { ...initialUpdateState(parameters), version, applications };
    let updates = registerProposal(before, proposal, digest(proposal.bytes), { slot: 0n, magic: genesis.magic }, true);
    for (const one of votes) updates = registerVote(updates, one, hashKey(one.voter), true, 0n, genesis.keys.length);
    const [pending] = updates.proposals;
    assert.equal(pending?.confirmed, votes.length >= 4 ? 0n : undefined, name);
    parameters = pending?.protocol?.parameters ?? parameters;
  }
  assert.equal(parameters.maxTxSize, 8192n);
  assert.equal(parameters.maxBlockSize, 32_768n);
});

test('the update state is encoded as by the Haskell node', options, () => {
  const changes = {
    slotDuration: 7_000n,
    mpcThd: 10_000_000_000_000n,
    maxTxSize: 8_192n,
    heavyDelThd: 5_000_000_000_000n,
    updateImplicit: 10n,
  };
  const updates = initialUpdateState({ ...genesisOf('mainnet').parameters, ...changes });
  const golden = bytesOf('golden/consensus/byron/QueryVersion3/ByronNodeToClientVersion1/Result.cbor');
  assert.equal(toHex(encodeUpdateState(updates, 0n)), toHex(golden));
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeBlock } from '#actors/byron/chain/block.ts';
import { checkBlocks } from '#actors/byron/chain/checked-block.ts';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { hashKey } from '#actors/byron/chain/hashes.ts';
import { addressOfKey } from '#actors/byron/chain/make-transaction.ts';
import { flatFee } from '#actors/byron/chain/testing/alter.ts';
import {
  addressOf,
  boundaryBlock,
  certificate,
  customProposal,
  type Draft,
  delegateOf,
  type ForgedBlock,
  genesisSigner,
  genesisText,
  genesisWith,
  K,
  MAGIC,
  mainBlock,
  type Payment,
  pay,
  proposal,
  RICH,
  RICH_INPUT,
  signer,
  voteFor,
} from '#actors/byron/chain/testing/fixtures.ts';
import type { CodedError } from '#runtime/errors.ts';
import { toHex } from '#wasm/bytes.ts';
import { issuerOf } from './delegation.ts';
import { Ledger } from './ledger.ts';
import { replay } from './replay.ts';
import { loadState, saveState } from './state-json.ts';

const genesis = readGenesis(genesisText());
const FEE = 200_000n;
const POOR = signer(201);

/** A chain that grows by one block in each slot. */
class Chain {
  readonly ledger = new Ledger(genesis);

  constructor() {
    this.add(boundaryBlock(genesis.hash, 0n, 0n));
  }

  add({ bytes }: ForgedBlock): void {
    replay(this.ledger, [bytes]);
  }

  next(draft: Partial<Draft> = {}): ForgedBlock {
    const { hash, slot, number, isBoundary } = this.ledger.state.tip!;
    return mainBlock({ previous: hash, slot: isBoundary ? slot : slot + 1n, number: number + 1n, ...draft });
  }

  /** Makes blocks up to a slot, with boundary blocks where epochs begin. */
  until(end: bigint, draft: Partial<Draft> = {}): void {
    for (;;) {
      const { hash, slot, number, isBoundary } = this.ledger.state.tip!;
      if (slot >= end) return;
      const next = slot + 1n;
      const slots = BigInt(10 * K);
      if (next % slots === 0n && !isBoundary) this.add(boundaryBlock(hash, next / slots, number));
      this.add(this.next(draft));
    }
  }

  /** Asserts that the block is rejected with this code, and that the state is unchanged. */
  refuses(code: string, made: ForgedBlock | Uint8Array): void {
    const before = saveState(this.ledger);
    const bytes = made instanceof Uint8Array ? made : made.bytes;
    assert.throws(() => replay(this.ledger, [bytes]), { code });
    assert(saveState(this.ledger) === before, 'a refused block changed the ledger');
  }
}

function payment(changes: Partial<Payment> = {}, fee = FEE): Payment {
  const outputs = [
    { address: addressOf(POOR), lovelace: 1_000_000n },
    { address: addressOf(RICH), lovelace: RICH_INPUT.lovelace - 1_000_000n - fee },
  ];
  return { inputs: [RICH_INPUT], outputs, signers: [RICH], ...changes };
}

test('transactions can spend outputs of the same block, and the total balance falls by the fees', () => {
  const chain = new Chain();
  const first = pay(payment());
  const outputs = [{ address: addressOf(RICH), lovelace: 1_000_000n - FEE }];
  const second = pay({ inputs: [{ transaction: first.hash, index: 0 }], outputs, signers: [POOR] });
  chain.refuses('BYRON_TX_INPUT', chain.next({ transactions: [second, first] }));
  chain.add(chain.next({ transactions: [first, second] }));
  assert.equal(chain.ledger.lovelace, RICH_INPUT.lovelace - 2n * FEE);
  assert.equal(chain.ledger.state.outputs.size, 2);
  chain.refuses('BYRON_TX_INPUT', chain.next({ transactions: [first] }));
});

test('an invalid transaction is rejected with the rule that it breaks', () => {
  const chain = new Chain();
  const refuses = (code: string, changes: Partial<Payment>, fee?: bigint): void =>
    chain.refuses(code, chain.next({ transactions: [pay(payment(changes, fee))] }));
  const to = (address: Uint8Array, lovelace: bigint) => ({ outputs: [{ address, lovelace }] });
  refuses('BYRON_TX_INPUT', { inputs: [{ ...RICH_INPUT, index: 1 }] });
  refuses('BYRON_TX_KEY', { signers: [POOR] });
  refuses('BYRON_TX_WITNESS', { signers: [] });
  refuses('BYRON_TX_BALANCE', to(addressOf(POOR), RICH_INPUT.lovelace + 1n));
  refuses('BYRON_TX_FEE', {}, 155_381n);
  refuses('BYRON_TX_MAGIC', to(addressOfKey(POOR.key, MAGIC + 1), 1n));
  refuses('BYRON_TX_MAGIC', to(addressOfKey(POOR.key, undefined), 1n));
  refuses('BYRON_SIZE', { outputs: Array.from({ length: 90 }, () => ({ address: addressOf(POOR), lovelace: 1n })) });
  const good = pay(payment());
  const foreign = pay(payment({}, FEE + 1n));
  chain.refuses('BYRON_TX_SIGNATURE', chain.next({ transactions: [{ ...good, witnesses: foreign.witnesses }] }));
});

test('the minimum fee is accepted, and one lovelace less is rejected', () => {
  const chain = new Chain();
  const { bytes, witnesses } = pay(payment());
  const least = 155_381n + (43_946n * BigInt(1 + bytes.length + witnesses.length) + 999n) / 1000n;
  chain.refuses('BYRON_TX_FEE', chain.next({ transactions: [pay(payment({}, least - 1n))] }));
  chain.add(chain.next({ transactions: [pay(payment({}, least))] }));
});

test('an invalid header is rejected with the rule that it breaks', () => {
  const chain = new Chain();
  chain.refuses('BYRON_BOUNDARY', boundaryBlock(chain.ledger.state.tip!.hash, 0n, 0n));
  chain.add(chain.next());
  chain.refuses('BYRON_PREVIOUS', chain.next({ previous: genesis.hash }));
  chain.refuses('BYRON_SLOT', chain.next({ slot: 0n }));
  chain.refuses('BYRON_BLOCK_NUMBER', chain.next({ number: 3n }));
  chain.refuses('BYRON_DELEGATE', chain.next({ maker: POOR }));
  chain.refuses('BYRON_BLOCK_NUMBER', boundaryBlock(chain.ledger.state.tip!.hash, 1n, 2n));
  assert.throws(
    () => replay(new Ledger(genesis), [mainBlock({ previous: genesis.hash, slot: 0n, number: 1n }).bytes]),
    {
      code: 'BYRON_BOUNDARY',
    },
  );
});

test('a producer that signed too many of the last k blocks is rejected until others have signed', () => {
  const chain = new Chain();
  const most = Math.floor(0.22 * K);
  for (let i = 0; i < most; i++) chain.add(chain.next({ maker: delegateOf(0) }));
  chain.refuses('BYRON_WINDOW', chain.next({ maker: delegateOf(0) }));
  for (let i = 0; i < K - most; i++) chain.add(chain.next({ maker: delegateOf(1 + (i % 6)) }));
  chain.add(chain.next({ maker: delegateOf(0) }));
});

test('changing any byte of a block, except the unused SSC tag, causes that block or its successor to be rejected', () => {
  const chain = new Chain();
  const certificates = [certificate(0, signer(150), 1n)];
  const good = chain.next({ transactions: [pay(payment())], certificates });
  const [checked] = checkBlocks([decodeBlock(good.bytes)], MAGIC);
  const before = saveState(chain.ledger);
  const codes = new Set<string>();
  let ledger = new Ledger(genesis, loadState(before, genesis));
  const tag = Buffer.from(good.bytes).lastIndexOf(Buffer.from('d9010280', 'hex'));
  for (let at = 0; at < good.bytes.length; at++) {
    if (at === tag + 1 || at === tag + 2) continue;
    const bytes = good.bytes.slice();
    bytes[at] = (bytes[at] as number) ^ (1 << (at % 8));
    try {
      replay(ledger, [bytes]);
      // The certificate in a header is not checked again, but the hash of the block covers it.
      assert.notDeepEqual(ledger.state.tip?.hash, checked?.hash, `byte ${at}`);
      ledger = new Ledger(genesis, loadState(before, genesis));
    } catch (error) {
      const { code, data } = error as CodedError;
      assert.equal(data.object, 1, `byte ${at}`);
      assert.match(code, /^BYRON_/, `byte ${at}: ${error}`);
      codes.add(code);
    }
  }
  for (const code of ['BYRON_MALFORMED', 'BYRON_PREVIOUS', 'BYRON_PROOF', 'BYRON_SIGNATURE'])
    assert(codes.has(code), code);
});

test('a delegation certificate takes effect after 2k slots, and the old delegate can no longer produce blocks', () => {
  const chain = new Chain();
  const successor = signer(150);
  chain.refuses('BYRON_DELEGATION', chain.next({ certificates: [certificate(0, successor, 2n)] }));
  const forged = certificate(0, successor, 1n);
  forged[forged.length - 1] = (forged.at(-1) as number) ^ 1;
  chain.refuses('BYRON_DELEGATION', chain.next({ certificates: [forged] }));
  chain.add(chain.next({ certificates: [certificate(0, successor, 1n)] }));
  chain.refuses('BYRON_DELEGATION', chain.next({ certificates: [certificate(0, POOR, 1n)] }));
  chain.until(BigInt(2 * K - 1));
  chain.refuses('BYRON_DELEGATE', chain.next({ maker: delegateOf(0) }));
  chain.add(chain.next({ maker: successor }));
});

test('an update is proposed, voted on, endorsed and adopted at the epoch boundary, also from a restored state', () => {
  const chain = new Chain();
  const update = proposal(delegateOf(0), [0, 1, 0], 8192n);
  chain.refuses('BYRON_PROPOSAL', chain.next({ proposal: proposal(POOR, [0, 1, 0], 8192n).bytes }));
  chain.refuses('BYRON_PROPOSAL', chain.next({ proposal: proposal(delegateOf(0), [0, 2, 0], 8192n).bytes }));
  chain.refuses('BYRON_VOTE', chain.next({ votes: [voteFor(update.hash, delegateOf(1))] }));
  const votes = [1, 2, 3].map((maker) => voteFor(update.hash, delegateOf(maker)));
  chain.add(chain.next({ proposal: update.bytes, votes }));
  chain.refuses('BYRON_VOTE', chain.next({ votes: votes.slice(0, 1) }));
  chain.add(chain.next({ votes: [voteFor(update.hash, delegateOf(4))] }));
  assert.deepEqual(chain.ledger.state.updates.applications, { test: 1 });
  chain.until(BigInt(2 * K + 10), { version: [0, 1, 0] });
  const loaded = new Ledger(genesis, loadState(saveState(chain.ledger), genesis));
  assert.deepEqual(JSON.parse(saveState(loaded)), JSON.parse(saveState(chain.ledger)));
  assert.equal(loaded.state.updates.candidates.length, 1);
  assert.equal(loaded.state.updates.parameters.maxTxSize, 4096n);
  chain.until(BigInt(10 * K), { version: [0, 1, 0] });
  assert.deepEqual(chain.ledger.state.updates.version, [0, 1, 0]);
  assert.equal(chain.ledger.state.updates.parameters.maxTxSize, 8192n);
});

test('RequiresNetworkMagic decides the addresses, and a state saved with the other value is refused', () => {
  const withoutMagic = readGenesis(genesisText(), false);
  assert.equal(withoutMagic.addressMagic, undefined);
  assert.equal(readGenesis(genesisText(764_824_073), true).addressMagic, 764_824_073);
  const saved = saveState(new Ledger(genesis));
  assert.throws(() => loadState(saved, withoutMagic), { code: 'BYRON_STATE', message: /RequiresNetworkMagic/ });
  // Earlier releases saved neither of these fields.
  const released = saved.replace('"requiresMagic":true,', '').replace('"releases":[],', '');
  assert.equal(saveState({ genesis, state: loadState(released, genesis) }).length, saved.length);
});

test('a proposed summand is rounded half to even, also in a state that an earlier release saved', () => {
  const restore = ({ genesis, state }: Ledger) =>
    loadState(saveState({ genesis, state }).replace(/,"baseFee":"\d+"/g, ''), genesis).updates;
  for (const [tenths, fee] of [
    [704n, 70n],
    [705n, 70n],
    [706n, 71n],
    [715n, 72n],
  ] as const) {
    const chain = new Chain();
    const version = [0, 1, 0] as const;
    const { bytes, hash } = customProposal({ version, name: '__proto__', changes: flatFee(tenths * 10n ** 8n) });
    chain.add(chain.next({ proposal: bytes, votes: [0, 1, 2, 3].map((i) => voteFor(hash, delegateOf(i))) }));
    for (let i = 0; i < 4; i++) chain.add(chain.next({ slot: BigInt(2 * K + i), version }));
    assert.deepEqual(restore(chain.ledger), chain.ledger.state.updates);
    const paying = (paid: bigint) => chain.next({ slot: BigInt(10 * K), transactions: [pay(payment({}, paid))] });
    chain.refuses('BYRON_TX_FEE', paying(fee - 1n));
    chain.add(paying(fee));
  }
  const fractional = readGenesis(genesisWith({ txFeePolicy: { summand: '70900000000', multiplier: '0' } }));
  assert.equal(restore(new Ledger(fractional)).parameters.baseFee, 70n);
});

/** A ledger whose genesis key 0 has another certificate, or none. */
function withGenesisCertificate(delegate?: typeof RICH, omega = 0): Ledger {
  const json = JSON.parse(genesisText());
  const name = hashKey(genesisSigner(0).key);
  json.heavyDelegation[name] = delegate && {
    ...json.heavyDelegation[name],
    omega,
    delegatePk: Buffer.from(delegate.key).toString('base64'),
    cert: toHex(certificate(0, delegate, BigInt(omega)).subarray(-64)),
  };
  return new Ledger(readGenesis(JSON.stringify(json)));
}

test('a genesis key signs for itself if it has no certificate, or if a lower key has its delegate', () => {
  const own = hashKey(genesisSigner(0).key);
  assert.equal(issuerOf(withGenesisCertificate().state.delegation, own), own);
  for (let other = 1; other < 7; other++) {
    const { delegation } = withGenesisCertificate(delegateOf(other)).state;
    const keys = [own, hashKey(genesisSigner(other).key)].sort();
    assert.deepEqual([issuerOf(delegation, hashKey(delegateOf(other).key)), issuerOf(delegation, keys[1]!)], keys);
  }
});

test('a genesis file that cardano-ledger refuses can be read, and is reported as a deviation', () => {
  const ledgers = [
    withGenesisCertificate(genesisSigner(1)),
    withGenesisCertificate(delegateOf(0), 2),
    new Ledger(readGenesis(genesisWith({ heavyDelThd: '2000000000000000' }))),
  ];
  for (const ledger of ledgers) assert.throws(() => replay(ledger, []), { code: 'BYRON_GENESIS' });
  assert.equal(withGenesisCertificate(delegateOf(0), 1).genesis.deviation, undefined);
});

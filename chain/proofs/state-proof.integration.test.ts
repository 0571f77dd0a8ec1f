import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { CodedError } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { SparseMerkleTrie } from '#wasm/trie/trie.ts';
import { blockHash, encodeHeader, type Header } from '../blocks/block.ts';
import { trustHeader } from '../blocks/light-client.ts';
import { STEP_PRECOMMIT } from '../consensus/consensus.ts';
import { firstEpoch } from '../consensus/epochs.ts';
import { validatorSet, validatorSetHash } from '../consensus/validators.ts';
import { compareBytes, toHex } from '../encoding/hex.ts';
import { genesisJson } from '../genesis/genesis.ts';
import { parseGenesis } from '../genesis/parse-genesis.ts';
import { encodeAccount } from '../state/account.ts';
import { encodeActor } from '../state/actor.ts';
import { encodeBond } from '../state/bond.ts';
import { encodeDelegator } from '../state/delegation/delegator.ts';
import { encodeProfile } from '../state/delegation/profile.ts';
import { EPOCH_KEY, encodeEpoch } from '../state/epoch.ts';
import { encodeGroup, groupAddress, newGroup } from '../state/groups/group.ts';
import { encodeProposal, proposalKey } from '../state/groups/proposal.ts';
import { encodeParam } from '../state/params.ts';
import {
  encodeReferendumRecord,
  type ReferendumRecord,
  referendumKey,
  referendumRecordKey,
} from '../state/referenda/referendum.ts';
import { claimKey, encodeClaim } from '../state/relays/claim.ts';
import { encodeReport, reportKey } from '../state/relays/report.ts';
import { addToCards, encodeReportCards } from '../state/relays/report-cards.ts';
import { defaultService, encodeService, serviceKey } from '../state/relays/service.ts';
import { encodeSessionStart, sessionKey } from '../state/relays/session-start.ts';
import { stateHashOf } from '../state/state-root.ts';
import { decodeStateValue, PROVABLE_TREES, type ProvableTree, trieKeyOf } from '../state/state-values.ts';
import { TEST_NETWORK, testGenesis, testHeader, testHeaderQc, testValidators } from '../testing/fixtures.ts';
import { parseProofResponse, parseStateProof } from './parse-state-proof.ts';
import { encodeTrieProof, type StateProof, type Trust, trustGenesis, verifyStateProof } from './state-proof.ts';
import { stateProofJson } from './state-proof-json.ts';

const validators = testValidators(4);
const outsiders = testValidators(8).slice(4);
const setHash = validatorSetHash(validatorSet(validators));
const address = (number: number) => new Uint8Array(20).fill(number);
const name = (text: string) => new TextEncoder().encode(text);

const session = {
  height: 60n,
  number: 1n,
  blocks: 60n,
  seed: new Uint8Array(32).fill(1),
  proofSeed: new Uint8Array(),
  params: [],
};
const claim = {
  servicer: address(1),
  application: address(2),
  service: '0001',
  sessionHeight: 60n,
  root: new Uint8Array(48).fill(3),
  amount: 7n,
  proved: true,
  settleHeight: 230n,
};
const report = {
  ...claim,
  fisherman: address(3),
  root: new Uint8Array(32).fill(4),
  samples: 9,
  answered: 8,
  correct: 7,
  latencyP50Ms: 5,
  latencyP90Ms: 6,
};
const policy = {
  members: [address(1), address(2)].sort(compareBytes),
  threshold: 2,
  delayBlocks: 5n,
  votingBlocks: 10n,
};
const group = newGroup(groupAddress(address(1), policy, 0), policy);
const proposal = {
  group: group.address,
  id: 1n,
  proposer: address(1),
  lastHeight: 20n,
  executableHeight: 0n,
  messageType: 'utility.MessageSend',
  message: Uint8Array.of(1),
  approvals: [address(1)],
};
const vote = { id: 1n, option: 'no', yes: 1n, no: 2n, abstain: 3n } as const;
const position = {
  validator: address(1),
  shares: 9n,
  entries: [{ amount: 20n, atRisk: 1n, slashes: 1, release: 30n }],
};
const profile = {
  validator: address(1),
  name: 'Zürich',
  website: '',
  commission: 5,
  pending: { commission: 6, height: 9n },
};
const period = { id: 1n, height: 2n, blocks: 20n, delayBlocks: 3n };
const referenda: ReferendumRecord[] = [
  { kind: 'index', lastId: 1n, open: [period] },
  {
    kind: 'referendum',
    ...period,
    submitter: address(2),
    deposit: 5n,
    title: 'Fees',
    messages: [{ type: 'utility.MessageUpgrade', value: Uint8Array.of(1) }],
    quorum: 40,
    threshold: 50,
    result: { yes: 5n, no: 1n, abstain: 0n, total: 9n },
  },
];

const values: Record<ProvableTree, [Uint8Array, Uint8Array][]> = {
  account: Array.from({ length: 60 }, (_, n) => {
    const account = { address: address(n), amount: BigInt(n) * 10n ** 20n };
    return [account.address, encodeAccount(account)];
  }),
  app: [],
  bond: [
    [
      address(1),
      encodeBond({ validator: address(1), tokens: 7n, shares: 9n, positions: 1, slashes: [5n], votes: [vote] }),
    ],
  ],
  delegator: [[address(2), encodeDelegator({ address: address(2), positions: [position], votes: [vote] })]],
  profile: [[address(1), encodeProfile(profile)]],
  referendum: referenda.map((record) => [referendumRecordKey(record), encodeReferendumRecord(record)]),
  epoch: [[EPOCH_KEY, encodeEpoch(firstEpoch(1n, [{ ...validators[0]!, power: 2n }]))]],
  claim: [[claimKey(claim), encodeClaim(claim)]],
  fish: [],
  gateway: [],
  group: [[group.address, encodeGroup(group)]],
  proposal: [[proposalKey(proposal), encodeProposal(proposal)]],
  card: [[address(1), encodeReportCards(addToCards({ servicer: address(1), cards: [] }, '0001', report))]],
  report: [[reportKey(report), encodeReport(report)]],
  service: [[serviceKey('0001'), encodeService(defaultService('0001'))]],
  servicer: [],
  session: [[sessionKey(session.height), encodeSessionStart(session)]],
  val: validators.map((validator) => [validator.address, encodeActor(validator)]),
  params: ['acl_owner', 'message_send_fee'].map((text) => [
    name(text),
    encodeParam({ name: text, value: '10000', height: 3n }),
  ]),
};
const tries = new Map(
  PROVABLE_TREES.map((tree) => {
    const entries = values[tree].map(([key, value]) => ({ key: trieKeyOf(tree, key), value }));
    return [tree, SparseMerkleTrie.empty().update(entries)];
  }),
);
const treeHashes = [...tries].map(([tree, trie]) => ({ name: tree, root: trie.root }));

function headerAt(height: bigint, change: Partial<Header> = {}): Header {
  return {
    ...testHeader(),
    height,
    timestamp_ms: 1_000n * height,
    stateHash: stateHashOf(treeHashes),
    stateTreeHashes: treeHashes,
    valSetHash: setHash,
    nextValSetHash: setHash,
    ...change,
  };
}

function proofOf(tree: ProvableTree, key: Uint8Array, header = headerAt(7n)): StateProof {
  const trie = tries.get(tree)!;
  return {
    tree,
    key,
    value: values[tree].find((entry) => toHex(entry[0]) === toHex(key))?.[1] ?? null,
    proof: encodeTrieProof(SparseMerkleTrie.compact(trie.prove(trieKeyOf(tree, key)))),
    header: encodeHeader(header),
    commitQc: testHeaderQc(header, validators),
    validators,
  };
}

const trust: Trust = { kind: 'validators', hash: setHash };
const present = proofOf('account', address(5));
const absent = proofOf('account', address(99));
/** Round-trips the document: what is served must be what is parsed. */
const text = (proof: StateProof) => JSON.stringify(stateProofJson(proof));
const check = (document: string, by: Trust = trust) => verifyStateProof(parseStateProof(JSON.parse(document)), by);

describe('a state proof', () => {
  test('proves every kind of value, and absence', () => {
    for (const tree of PROVABLE_TREES) {
      for (const [key, value] of values[tree]) {
        const proven = check(text(proofOf(tree, key)));
        assert.deepEqual(proven.value, decodeStateValue(tree, value));
        assert.equal(proven.header.header.height, 7n);
      }
      const hash = new Uint8Array(32);
      const keys = {
        params: name('no_such_param'),
        epoch: name('other'),
        session: sessionKey(7n),
        claim: hash,
        report: hash,
        service: hash,
        proposal: hash.subarray(4),
        referendum: referendumKey(2n),
      };
      const missing = tree in keys ? keys[tree as keyof typeof keys] : address(200);
      assert.equal(check(text(proofOf(tree, missing))).value, null, tree);
    }
    const { value } = check(text(present));
    assert.deepEqual(value, { tree: 'account', account: { address: address(5), amount: 5n * 10n ** 20n } });
    const [own] = validators;
    const actor = check(text(proofOf('val', own!.address))).value;
    assert.ok(actor !== null && 'actor' in actor);
    assert.equal(actor.actor.stakedAmount, own!.stakedAmount);
    assert.equal(actor.actor.pausedHeight, -1n);
  });

  test('may have unknown fields as a response, but not as a document', () => {
    const grow = (_name: string, json: unknown) => (json?.constructor === Object ? { ...json, later: 1 } : json);
    for (const tree of PROVABLE_TREES) {
      for (const [key] of values[tree]) {
        const document = text(proofOf(tree, key));
        const later = JSON.parse(document, grow);
        assert.deepEqual(parseProofResponse(later), parseStateProof(JSON.parse(document)));
        assert.throws(() => parseStateProof(later), { code: 'PROOF_MALFORMED' });
        assert.throws(() => parseProofResponse({ ...later, height: 8 }), { code: 'PROOF_MISMATCH' });
      }
    }
  });

  test('proves absence in a trie that the header omits because it is empty', () => {
    const others = treeHashes.filter(({ name: tree }) => tree !== 'claim' && tree !== 'session');
    const header = headerAt(7n, { stateTreeHashes: others, stateHash: stateHashOf(others) });
    const proof = encodeTrieProof(SparseMerkleTrie.compact(SparseMerkleTrie.empty().prove(claimKey(claim))));
    const nothing = { ...proofOf('claim', claimKey(claim), header), value: null, proof };
    assert.equal(check(text(nothing)).value, null);
    assert.throws(() => check(text({ ...nothing, value: encodeClaim(claim) })), { code: 'PROOF_WRONG' });
  });

  test('can be verified against a validator set, its block hash or an earlier header', () => {
    const header = headerAt(7n);
    const before = headerAt(4n);
    const anchors: Trust[] = [
      trust,
      { kind: 'validators', hash: setHash, networkId: TEST_NETWORK },
      { kind: 'block', hash: blockHash(header) },
      { kind: 'header', trusted: trustHeader(before) },
      { kind: 'header', trusted: trustHeader(header) },
    ];
    for (const anchor of anchors) assert.equal(check(text(present), anchor).header.header.height, 7n);
    const refused: [Trust, string][] = [
      [{ kind: 'validators', hash: new Uint8Array(32) }, 'LIGHT_VALIDATORS_UNKNOWN'],
      [{ kind: 'validators', hash: setHash, networkId: 'other' }, 'LIGHT_HEADER_INVALID'],
      [{ kind: 'block', hash: blockHash(before) }, 'LIGHT_HASH_FOREIGN'],
      [{ kind: 'header', trusted: trustHeader(headerAt(8n)) }, 'LIGHT_HEADER_INVALID'],
      [
        { kind: 'header', trusted: trustHeader(headerAt(4n, { nextValSetHash: new Uint8Array(32) })) },
        'LIGHT_VALIDATORS_UNKNOWN',
      ],
    ];
    for (const [anchor, code] of refused) assert.throws(() => check(text(present), anchor), { code });
  });

  test('can be verified against the validators of the genesis file', () => {
    const genesis = parseGenesis(testGenesis(validators));
    assert.equal(check(text(present), trustGenesis(genesis)).header.header.height, 7n);
    const weighed = parseGenesis(genesisJson({ ...genesis, voteWeight: 'stake' }));
    assert.throws(() => check(text(present), trustGenesis(weighed)), { code: 'LIGHT_VALIDATORS_UNKNOWN' });
  });

  test('for the genesis block, which has no QC, is trusted only by its hash', () => {
    const genesis = headerAt(0n, { quorumCertificate: new Uint8Array() });
    const proof = { ...proofOf('account', address(5), headerAt(1n)), header: encodeHeader(genesis) };
    const undecided = { ...proof, commitQc: new Uint8Array() };
    assert.equal(check(text(undecided), { kind: 'block', hash: blockHash(genesis) }).header.header.height, 0n);
    assert.throws(() => check(text(undecided)), { code: 'LIGHT_UNDECIDED' });
    const other = { ...undecided, validators: outsiders };
    assert.throws(() => check(text(other), { kind: 'block', hash: blockHash(genesis) }), { code: 'PROOF_MALFORMED' });
  });

  test('is rejected if the header was not committed, or was committed by other validators', () => {
    const header = headerAt(7n);
    const forged: [Partial<StateProof>, string][] = [
      [{ commitQc: testHeaderQc(header, validators.slice(2)) }, 'QC_TOO_FEW_SIGNERS'],
      [{ commitQc: testHeaderQc(header, outsiders) }, 'QC_UNKNOWN_SIGNER'],
      [{ commitQc: testHeaderQc(header, validators, STEP_PRECOMMIT) }, 'LIGHT_QC_FOREIGN'],
      [{ commitQc: testHeaderQc(headerAt(6n), validators) }, 'LIGHT_QC_FOREIGN'],
      [{ commitQc: new Uint8Array() }, 'LIGHT_UNDECIDED'],
      [{ validators: outsiders, commitQc: testHeaderQc(header, outsiders) }, 'LIGHT_VALIDATORS_UNKNOWN'],
      // Replace each validator's key with a key of the forger.
      [
        { validators: validators.map((one, n) => ({ ...one, publicKey: outsiders[n]!.publicKey })) },
        'LIGHT_VALIDATORS_UNKNOWN',
      ],
      [{ validators: validators.map((one) => ({ ...one, power: 2n })) }, 'LIGHT_VALIDATORS_UNKNOWN'],
    ];
    for (const [change, code] of forged) {
      assert.throws(() => check(text({ ...present, ...change })), { code }, code);
    }
  });

  test('is rejected if its tries do not match the state hash', () => {
    const header = headerAt(7n, { stateHash: new Uint8Array(32).fill(1) });
    assert.throws(() => check(text(proofOf('account', address(5), header))), { code: 'PROOF_WRONG' });
    const fewer = headerAt(7n, { stateTreeHashes: treeHashes.filter((tree) => tree.name !== 'account') });
    assert.throws(() => check(text(proofOf('account', address(5), fewer))), { code: 'PROOF_MALFORMED' });
  });

  test('for one value proves neither another value nor its absence', () => {
    const other = proofOf('account', address(6));
    for (const change of [
      { value: other.value },
      { value: null },
      { key: other.key },
      { tree: 'val' as const, value: null },
      { proof: other.proof },
      { proof: absent.proof },
    ]) {
      assert.throws(() => verifyStateProof({ ...present, ...change }, trust), CodedError);
    }
    assert.throws(() => verifyStateProof({ ...absent, value: other.value }, trust), { code: 'PROOF_WRONG' });
    assert.throws(() => verifyStateProof({ ...absent, key: other.key }, trust), CodedError);
  });

  test('is canonical: a second form for the same value is rejected', () => {
    const compact = SparseMerkleTrie.compact(tries.get('account')!.prove(address(5)));
    const padded = Uint8Array.from(compact.bitMask);
    padded[padded.length - 1]! |= 1;
    const proofs = [
      encodeTrieProof({ ...compact, bitMask: padded }),
      encodeTrieProof({ ...compact, nonMembershipLeafData: new Uint8Array(65) }),
      Uint8Array.of(...present.proof, 0x28, 0x01),
    ];
    for (const proof of proofs) {
      assert.throws(() => check(text({ ...present, proof })), CodedError);
    }
  });

  test('is rejected if any bit of any field is flipped', async () => {
    const documents = [present, proofOf('val', validators[0]!.address), proofOf('params', name('acl_owner')), absent];
    for (const proof of documents) {
      const document = JSON.stringify(stateProofJson(proof));
      assert.equal(check(document).header.header.height, 7n);
      for (const [field, value] of Object.entries(stateProofJson(proof))) {
        // An absence proof may also hold for the other key. The result is then true, and reports that absence.
        if (proof.value === null && field === 'key') continue;
        const member = `${JSON.stringify(field)}:${JSON.stringify(value)}`;
        const start = Buffer.byteLength(document.slice(0, document.indexOf(member)));
        await fc.assert(
          fc.property(fc.nat(Buffer.byteLength(member) * 8 - 1), (bit) => {
            const bytes = Buffer.from(document);
            bytes[start + (bit >> 3)]! ^= 1 << (bit & 7);
            assert.throws(() => check(bytes.toString('utf8')), isRefusal, `${field}, bit ${bit}`);
          }),
          { numRuns: 60 },
        );
      }
    }
  });

  test('for an absent key, with another key substituted, proves that key absent or fails', async () => {
    await fc.assert(
      fc.property(fc.nat(159), (bit) => {
        const key = Uint8Array.from(absent.key);
        key[bit >> 3]! ^= 1 << (bit & 7);
        try {
          assert.equal(toHex(verifyStateProof({ ...absent, key }, trust).key), toHex(key));
        } catch (error) {
          assert.ok(error instanceof CodedError);
          return;
        }
        assert.equal(tries.get('account')!.has(key), false);
      }),
    );
  });
});

/** Invalid JSON is rejected by the parser; everything else fails with an error code. */
function isRefusal(error: unknown): boolean {
  return error instanceof SyntaxError || error instanceof CodedError;
}

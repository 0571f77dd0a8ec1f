import assert from 'node:assert/strict';
import { create, fromBinary } from '@bufbuild/protobuf';
import { IbcState } from '#actors/pocket/persistence/core/ibc/ibc-state.ts';
import type { ChangeSet, IbcRequest } from '#actors/pocket/persistence/protocol.ts';
import { RelaySource } from '#actors/pocket/persistence/testing/relay-source.ts';
import { validatorSet } from '#chain/consensus/validators.ts';
import { SignedHeaderSchema, ValidatorSetSchema } from '#chain/gen/ibc/cometbft_pb.ts';
import { type ConsensusState, type Header, HeaderSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import { checkpointOf, checkpointSet, encodeCheckpointSet, encodeSignedHeader } from '#chain/ibc/checkpoint.ts';
import { type IbcChange, type IbcEntry, type IbcTree, ibcTrieKey } from '#chain/ibc/entries.ts';
import type { IbcMessage } from '#chain/ibc/messages.ts';
import { balanceKey } from '#chain/ibc/paths.ts';
import { heightOf, type IbcHeight } from '#chain/ibc/tendermint/height.ts';
import { consensusStateOf } from '#chain/ibc/tendermint/verify-header.ts';
import { provableState } from '#chain/ibc/testing/provable-state.ts';
import { decodeTokenAmount } from '#chain/ibc/values.ts';
import { ibcEntryBytes } from '#chain/state/state-size.ts';
import { testHeader } from '#chain/testing/fixtures.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { sign } from '#wasm/ed25519/ed25519.ts';
import { TestChain } from '../chain.ts';
import { genesisText, SHORT_SESSIONS, type TestKey, testKeys } from '../fixtures.ts';

const KEYS = testKeys(1, 2, 3, 4, 5);
const [VALIDATOR] = KEYS;
export const [, ALICE, BOB, RELAYER, OWNER] = KEYS;
export const FUNDS = 10n ** 12n;

/** A network with IBC on from its genesis. OWNER governs it and recovers its clients. */
export function ibcGenesis(networkId: string, rest: object = {}): string {
  const params = { ...SHORT_SESSIONS, acl_owner: OWNER.hex, ibc_recovery_address: OWNER.hex };
  const settings = { chain_id: networkId, max_block_bytes: 2_000_000, protocol_version: 3, features: ['ibc'], params };
  return genesisText(
    [VALIDATOR],
    KEYS.map((key) => [key, FUNDS]),
    { ...settings, ...rest },
  );
}

/** The time that linked chains share. */
export interface TestClock {
  nowMs: bigint;
}

/** What a dishonest chain changes in a snapshot. */
export interface Forgery {
  /** Values in the trie `ibc`. */
  readonly values?: Readonly<Record<string, Uint8Array>>;
  readonly height?: bigint;
  readonly timeMs?: bigint;
}

/** A chain's state at one height, as a relayer gets it. */
export interface Snapshot {
  readonly chainId: string;
  readonly height: IbcHeight;
  readonly consensusState: ConsensusState;
  /** A client update without its trusted part. */
  readonly header: Header;
  prove(key: string): Uint8Array;
}

/** The IBC state of persistence, without a database. */
export class IbcSource {
  readonly values: Record<IbcTree, Map<string, Uint8Array>> = { ibc: new Map(), token: new Map() };
  readonly #state = new IbcState();

  get stateBytes(): number {
    const entries = [...this.values.ibc, ...this.values.token];
    return entries.reduce((sum, [key, value]) => sum + ibcEntryBytes(key, value), 0);
  }

  answer(request: IbcRequest): IbcEntry[] {
    const digest = (_: string, key: Uint8Array) => this.values.ibc.get(new TextDecoder().decode(key)) ?? null;
    return this.#state.read(request, { digest });
  }

  apply({ ibc = [] }: ChangeSet): void {
    this.#state.apply(ibc);
    for (const change of ibc) this.#write(change);
  }

  #write({ tree, key, value }: IbcChange): void {
    if (value !== null) this.values[tree].set(key, value);
    else if (!this.values[tree].delete(key)) throw new Error(`${key} is deleted, but does not exist`);
  }
}

/** A chain in memory that another one can follow: it has real tries, proofs and signed checkpoints. */
export class IbcChain extends TestChain {
  readonly genesis: string;
  readonly clock: TestClock;
  readonly values: IbcSource['values'];
  readonly blocks: { timestamp_ms: bigint; transactions: Uint8Array[] }[] = [];
  /** The keys that sign its checkpoints. */
  signers = [VALIDATOR];
  /** The IDs in the receipts of the last block. */
  created: string[] = [];

  constructor(genesis: string, clock?: TestClock) {
    const source = new IbcSource();
    super(genesis, new RelaySource(genesis), undefined, source);
    this.genesis = genesis;
    this.clock = clock ?? { nowMs: this.timestamp_ms };
    this.values = source.values;
  }

  override to(height: bigint): this {
    while (this.height < height) this.do();
    return this;
  }

  /** Commits a block with a transaction for each message. Returns `ok` or the error code of each. */
  do(...messages: Message[]): string[] {
    const transactions = messages.map((message) => this.signed(message));
    this.timestamp_ms = this.clock.nowMs;
    const receipts = this.next({ transactions });
    this.clock.nowMs = this.timestamp_ms;
    this.blocks.push({ timestamp_ms: this.timestamp_ms, transactions: transactions.map(({ bytes }) => bytes) });
    this.created = receipts.flatMap(({ code, error }) => (code === 0 && error !== '' ? error.split(' ') : []));
    return receipts.map(({ code, error }) => (code === 0 ? 'ok' : error.split(':')[0]!));
  }

  /** Commits one MessageIbc of RELAYER. */
  relay(...messages: IbcMessage[]): string {
    return this.do(ibcOf(messages))[0]!;
  }

  /** Commits a MessageIbc of RELAYER for each case in one block, and asserts its result. */
  expect(cases: readonly (readonly [result: string, message: IbcMessage])[]): void {
    const expected = cases.map(([result]) => result);
    assert.deepEqual(this.do(...cases.map(([, message]) => ibcOf([message]))), expected);
  }

  vouchers({ hex }: TestKey, denom: string): bigint {
    return this.amountAt(balanceKey(hex, denom));
  }

  amountAt(key: string): bigint {
    return decodeTokenAmount(this.values.token.get(key) ?? null);
  }

  /** Commits an empty block and returns its state. */
  snapshot({ values = {}, ...forged }: Forgery = {}): Snapshot {
    this.do();
    const { height = this.height, timeMs = this.timestamp_ms } = forged;
    const entries = [...new Map([...this.values.ibc, ...Object.entries(values)])];
    const { root, prove } = provableState(entries.map(([key, value]) => ({ key: ibcTrieKey(key), value })));
    const { networkId } = this.rules;
    const set = checkpointSet(validatorSet(this.signers.map((key) => ({ ...key, serviceUrl: '', power: 1n }))));
    const block = { ...testHeader(), networkId, height, timestamp_ms: timeMs, stateHash: root };
    const checkpoint = checkpointOf(block, set, set);
    const signatures = new Map(this.signers.map(({ hex, seed }) => [hex, sign(seed, checkpoint.signBytes)]));
    const header = create(HeaderSchema, {
      signedHeader: fromBinary(SignedHeaderSchema, encodeSignedHeader(checkpoint, signatures)),
      validatorSet: fromBinary(ValidatorSetSchema, encodeCheckpointSet(set)),
    });
    const consensusState = consensusStateOf(checkpoint.header);
    return {
      chainId: networkId,
      height: heightOf(networkId, height),
      consensusState,
      header,
      prove: (key) => prove(ibcTrieKey(key)),
    };
  }
}

export function ibcOf(messages: IbcMessage[], signer = RELAYER): Message {
  return { type: 'utility.MessageIbc', messages, signer: signer.address };
}

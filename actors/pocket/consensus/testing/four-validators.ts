import { UNSIGNED_STATE } from '#actors/pocket/signer/core/rules.ts';
import type { SafetyRecord, SignRequest } from '#actors/pocket/signer/protocol.ts';
import { type Block, blockHash, bodyRoot, encodeBlock } from '#chain/blocks/block.ts';
import {
  type ConsensusMessage,
  consensusSignBytes,
  encodeQc,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_NEWROUND,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { encodeTimeoutCertificate } from '#chain/consensus/timeout-certificate.ts';
import { leaderOf, type Validator, validatorSet } from '#chain/consensus/validators.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { publicKeyOf, sign } from '#wasm/ed25519/ed25519.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { CoreEvent, CoreRequest, Effect } from '../core/effect.ts';
import type { Input } from '../core/input.ts';
import { hotpokt } from '../core/rules.ts';
import type { Settings, State } from '../core/state.ts';
import { begin } from '../core/step.ts';
import { checkedStep } from './checked-step.ts';
import { NETWORK_ID, TEST_SETTINGS } from './settings.ts';

/** Four validators with real keys, one of which runs the core under test. */
export const NOW_MS = 1_000_000;
export const GENESIS = sha256(new TextEncoder().encode('genesis'));
/** By hex address. */
export const seeds = new Map<string, Uint8Array>();
export const set = validatorSet(
  [1, 2, 3, 4].map((number): Validator => {
    const seed = sha256(Uint8Array.of(number));
    const publicKey = publicKeyOf(seed);
    const address = addressOf(publicKey);
    seeds.set(toHex(address), seed);
    return { address, publicKey, serviceUrl: `node${number}:1`, power: 1n };
  }),
);
/** The leaders of rounds 0 and 1 at height 1. */
export const leader = leaderOf(set, 1n, 0).address;
export const next = leaderOf(set, 1n, 1).address;
export const [replica, other] = set.list.map(({ address }) => address).filter((one) => one !== leader && one !== next);

type Draft = Partial<ConsensusMessage> & { from?: Uint8Array; step: number };

export function message({ from = leader, ...draft }: Draft): ConsensusMessage {
  const parts = { blockHash: null, block: null, justify: null, proof: null, timeout: null };
  const unsigned = { type: MESSAGE_PROPOSE, height: 1n, round: 0, ...parts, ...draft, networkId: NETWORK_ID };
  const signature = sign(seeds.get(toHex(from))!, consensusSignBytes(unsigned));
  return { ...unsigned, address: from, signature };
}

export function entered(from: Uint8Array, round = 0, justify: Uint8Array | null = null): ConsensusMessage {
  return message({ from, step: STEP_NEWROUND, round, justify });
}

/** A timeout certificate of all four validators for a round of height 1. */
export function timeoutFor(round: number): Uint8Array {
  const entries = set.list.map(({ address }) => {
    return { address, justifyHash: new Uint8Array(), signature: entered(address, round).signature };
  });
  return encodeTimeoutCertificate({ height: 1n, round, entries });
}

export function vote(from: Uint8Array, at: number, hash: Uint8Array, round = 0): ConsensusMessage {
  return message({ from, type: MESSAGE_VOTE, step: at, blockHash: hash, round });
}

export function certificate(at: number, hash: Uint8Array, round = 0, signers = 3, height = 1n): Uint8Array {
  const signatures = set.list.slice(0, signers).map(({ address }) => {
    const { signature } = message({ from: address, type: MESSAGE_VOTE, height, step: at, blockHash: hash, round });
    return { address, signature };
  });
  return encodeQc({ height, round, step: at, blockHash: hash, signatures });
}

export function block(
  changes: Partial<Block['header']> = {},
  transactions: Uint8Array[] = [],
): { bytes: Uint8Array; hash: Uint8Array } {
  const hash = new Uint8Array(32).fill(7);
  const header = {
    height: 1n,
    networkId: NETWORK_ID,
    stateHash: hash,
    prevStateHash: hash,
    proposerAddress: leader,
    quorumCertificate: new Uint8Array(),
    timestamp_ms: BigInt(NOW_MS),
    stateTreeHashes: [{ name: 'account', root: hash }],
    valSetHash: hash,
    nextValSetHash: hash,
    version: 1,
    parentHash: GENESIS,
    bodyRoot: bodyRoot(transactions),
    ...changes,
  };
  return { bytes: encodeBlock({ header, transactions }), hash: blockHash(header) };
}

/** A core whose requests succeed immediately: everything is signed, executed and committed. */
export class Harness {
  readonly state: State;
  readonly sent: ConsensusMessage[] = [];
  readonly events: CoreEvent[] = [];
  readonly asks: CoreRequest[] = [];
  readonly accused: Uint8Array[] = [];
  readonly forwarded: { message: ConsensusMessage; from: Uint8Array }[] = [];
  /** The block that its ledger builds when it is the leader. */
  proposed = block().bytes;
  refuse: (request: SignRequest) => string | null = () => null;
  execute: () => string | null = () => null;
  /** Requests of these kinds get no response until `respond`. */
  readonly delayed = new Set<CoreRequest['kind']>();
  /** The validators of the next height. */
  nextValidators: Validator[] = [...set.list];

  constructor(self: Uint8Array, record: Partial<SafetyRecord> = {}, hasIbc = false) {
    const settings: Settings = { networkId: NETWORK_ID, self, ...TEST_SETTINGS, maxBlockBytes: 1_000_000 };
    const list = [...set.list];
    const tip = {
      hasIbc,
      height: 0n,
      blockHash: GENESIS,
      stateHash: GENESIS,
      timestamp_ms: 0n,
      commitQc: null,
      voters: list,
      validators: list,
    };
    const safety = { ...UNSIGNED_STATE, ...record };
    const begun = begin({ settings, rules: hotpokt, tip, record: safety, manual: false, mempool: 0 }, NOW_MS);
    this.state = begun.state;
    this.#perform(begun.effects);
  }

  take(...messages: ConsensusMessage[]) {
    for (const one of messages) this.input({ kind: 'message', message: one });
  }

  input(input: Input, nowMs = NOW_MS) {
    this.#perform(checkedStep(this.state, input, nowMs));
  }

  /** Ends the delay of a kind of request, and responds to the pending one. */
  respond(kind: CoreRequest['kind']) {
    this.delayed.delete(kind);
    for (const [id, ask] of [...this.state.asks]) if (ask.kind === kind) this.#answer(id, ask);
  }

  tick() {
    this.input({ kind: 'timer', timer: 'tick', token: this.state.timers.get('tick')!.token });
  }

  votes(at: number): ConsensusMessage[] {
    return this.sent.filter((one) => one.type === MESSAGE_VOTE && one.step === at);
  }

  proposals(at: number): ConsensusMessage[] {
    return this.sent.filter((one) => one.type === MESSAGE_PROPOSE && one.step === at);
  }

  reasons(): string[] {
    return this.events.flatMap((one) => (one.kind === 'rejected' || one.kind === 'drop' ? [one.reason] : []));
  }

  #perform(effects: readonly Effect[]) {
    for (const effect of effects) {
      if (effect.kind === 'event') this.events.push(effect.event);
      else if (effect.kind === 'send' || effect.kind === 'remind' || effect.kind === 'broadcast')
        this.sent.push(effect.message);
      else if (effect.kind === 'forward') this.forwarded.push({ message: effect.message, from: effect.from });
      else if (effect.kind === 'accuse') this.accused.push(effect.address);
      else if (effect.kind === 'ask') this.#request(effect.id, effect.ask);
    }
  }

  #request(id: number, ask: CoreRequest) {
    this.asks.push(ask);
    if (!this.delayed.has(ask.kind)) this.#answer(id, ask);
  }

  #answer(id: number, ask: CoreRequest) {
    if (ask.kind === 'sign') {
      const code = this.refuse(ask.request);
      if (code) return this.input({ kind: 'failed', id, code, message: '' });
      const justify = ask.request.type === MESSAGE_VOTE ? null : ask.request.justify;
      const bytes = consensusSignBytes({ ...ask.request, justify, networkId: NETWORK_ID });
      return this.input({ kind: 'signed', id, signature: sign(seeds.get(this.state.selfHex)!, bytes) });
    }
    if (ask.kind === 'execute') {
      const code = this.execute();
      return this.input(code ? { kind: 'failed', id, code, message: '' } : { kind: 'executed', id });
    }
    if (ask.kind === 'save') return this.input({ kind: 'stored', id });
    if (ask.kind === 'commit') return this.input({ kind: 'committed', id, validators: this.nextValidators });
    if (ask.kind === 'load') return this.input({ kind: 'block', id, block: null });
    if (ask.kind === 'propose') return this.input({ kind: 'proposed', id, block: this.proposed });
  }
}

export function prepare(
  { bytes, hash }: { bytes: Uint8Array; hash: Uint8Array },
  round = 0,
  justify: Uint8Array | null = null,
) {
  const from = leaderOf(set, 1n, round).address;
  const timeout = round > 0 ? timeoutFor(round) : null;
  return message({ from, round, step: STEP_PREPARE, block: bytes, blockHash: hash, justify, timeout });
}

export function certified(at: number, hash: Uint8Array, justify = certificate(at - 1, hash)): ConsensusMessage {
  return message({ step: at, blockHash: hash, justify });
}

import type { Session } from '#actors/pocket/persistence/protocol.ts';
import { seedOf } from '#actors/pocket/persistence/testing/harness.ts';
import {
  genesisText,
  SHORT_SESSIONS,
  sendOf,
  signMessage,
  stakedEntry,
  type TestKey,
  testKey,
} from '#actors/pocket/utility/testing/fixtures.ts';
import { type Served, serve } from '#actors/pocket/utility/testing/relays.ts';
import { STAKE } from '#actors/pocket/utility/testing/service-network.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';

export const SERVICE = '0001';
/** Each of 20 applications has 24 servicers. That is nearly `claims_per_block`. */
export const BLOCK_MESSAGES = 480;
export const BATCH_SENDS = 48;
/** Their messages are cheaper than claims, so one block would be too short to measure. */
const HOLDERS_PER_ROUND = 2 * BLOCK_MESSAGES;
const RELAYS_PER_CLAIM = 8;
const WINDOW_BLOCKS = 1_000;

/** A chain with one validator, the parties of relays, and new token holders for each round. */
export class LedgerWorkload {
  readonly applications = keysFrom(20, 20);
  readonly #validator = testKey(1);
  readonly #servicers = keysFrom(50, 24);
  readonly #holders: TestKey[];
  #nonce = 0;

  constructor(rounds: number) {
    this.#holders = keysFrom(100, rounds * HOLDERS_PER_ROUND);
  }

  genesis(): string {
    const funded = [this.#validator, ...this.#servicers, ...this.#holders];
    return genesisText(
      [this.#validator],
      funded.map((key): [TestKey, bigint] => [key, 100n * STAKE]),
      {
        protocol_version: 5,
        max_block_bytes: 4_000_000,
        tx_window_blocks: WINDOW_BLOCKS,
        applications: this.applications.map((key) => stakedEntry(key, STAKE)),
        servicers: this.#servicers.map((key) => stakedEntry(key, STAKE)),
        params: { ...SHORT_SESSIONS, proof_request_probability_ppm: '1000000' },
      },
    );
  }

  /** Opens the validator to delegations, and a referendum. */
  setup(): Uint8Array[] {
    const signer = this.#validator.address;
    const messages: Message[] = [
      { type: 'utility.MessageValidatorProfile', validator: signer, name: 'one', website: '', commission: 500, signer },
      { type: 'utility.MessageReferendumSubmit', title: 'A poll', messages: [], maxDeposit: STAKE, signer },
    ];
    return messages.map((message) => this.sign(message, this.#validator));
  }

  holdersOf(round: number): TestKey[] {
    return this.#holders.slice(round * HOLDERS_PER_ROUND, (round + 1) * HOLDERS_PER_ROUND);
  }

  delegation(key: TestKey): Uint8Array {
    const validator = this.#validator.address;
    return this.sign({ type: 'utility.MessageStakeDelegate', validator, amount: 1_000_000n, signer: key.address }, key);
  }

  vote(key: TestKey): Uint8Array {
    return this.sign({ type: 'utility.MessageReferendumVote', id: 1n, option: 'yes', signer: key.address }, key);
  }

  transfer(key: TestKey): Uint8Array {
    return this.sign(sendOf(key, this.#nextRecipient()), key);
  }

  batch(key: TestKey): Uint8Array {
    const messages = Array.from({ length: BATCH_SENDS }, () => sendOf(key, this.#nextRecipient()));
    return this.sign({ type: 'utility.MessageBatch', messages, signer: key.address }, key);
  }

  /** The relays of each servicer in an application's session. */
  serve(gateway: TestKey, { id, height, settings: { target } }: Session): [Served, TestKey][] {
    const claimId = { application: gateway.address, service: SERVICE, sessionHeight: height, sessionId: id, target };
    const units = Array<bigint>(RELAYS_PER_CLAIM).fill(1n);
    return this.#servicers.map((servicer) => [serve(claimId, { servicer, gateway }, units), servicer]);
  }

  sign(message: Message, key: TestKey, validUntilHeight = BigInt(WINDOW_BLOCKS)): Uint8Array {
    return signMessage(message, key, { nonce: String(this.#nonce++), validUntilHeight, maxFee: STAKE });
  }

  #nextRecipient(): Uint8Array {
    return this.#holders[this.#nonce++ % this.#holders.length]!.address;
  }
}

function keysFrom(first: number, count: number): TestKey[] {
  return Array.from({ length: count }, (_, n) => {
    const seed = seedOf(first + n);
    const publicKey = publicKeyOf(seed);
    const address = addressOf(publicKey);
    return { seed, publicKey, address, hex: toHex(address) };
  });
}

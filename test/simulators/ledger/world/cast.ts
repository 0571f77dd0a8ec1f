import { type TestKey, testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import { policyOf, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { sha256 } from '#wasm/hash/hash.ts';

/** The participants that every simulated network has. */

/** A key or a group. */
export type Party = Pick<TestKey, 'address' | 'hex'>;

export const POKT = 1_000_000n;
export const MINIMUM_STAKE = 15_000n * POKT;
export const SERVICE = '0001';

/** Honest accounts. The two owners hand the network to each other, and SAVER empties its account. */
export const [OWNER, SUCCESSOR, USER, SAVER, APP, SERVICER] = testKeys(21, 22, 23, 24, 25, 26);
export const DELEGATORS = testKeys(27, 28, 29);

/** The adversary. HOLDER is the output address of its validators. */
export const [HOLDER, ACCOMPLICE, HOSTILE_APP, HOSTILE_SERVICER, HOSTILE_FISHERMAN] = testKeys(31, 32, 33, 34, 35);
export const HOSTILE_KEYS = [HOLDER, ACCOMPLICE, HOSTILE_APP, HOSTILE_SERVICER, HOSTILE_FISHERMAN];
/** More accounts of the adversary. They have funds only in networks with a node. */
export const FLOODERS = Array.from({ length: 12 }, (_, index) => keyNamed(`flooder ${index}`));
export const MEMBERS = [HOLDER, ACCOMPLICE];
/** The first executes a proposal at once, and the second after a delay. */
export const HOSTILE_GROUPS = [0n, 2n].map((delay) => new TestGroup(HOLDER, policyOf(MEMBERS, 1, delay, 200n)));

/** Enough for the largest network. By ascending address, so that a network can place each validator on the ring. */
export const VALIDATOR_KEYS: readonly TestKey[] = Array.from({ length: 200 }, (_, index) =>
  keyNamed(`validator ${index}`),
).sort((a, b) => (a.hex < b.hex ? -1 : 1));
/** The output addresses of honest genesis validators, in the same order. They receive nothing but rewards. */
export const OUTPUT_KEYS: readonly TestKey[] = VALIDATOR_KEYS.map(({ hex }) => keyNamed(hex));

/** By hex address. */
export const KEYS: ReadonlyMap<string, TestKey> = new Map(
  [
    OWNER,
    SUCCESSOR,
    USER,
    SAVER,
    APP,
    SERVICER,
    ...DELEGATORS,
    ...HOSTILE_KEYS,
    ...FLOODERS,
    ...VALIDATOR_KEYS,
    ...OUTPUT_KEYS,
  ].map((key) => [key.hex, key]),
);

/** An address whose key nobody has. */
export function coldAddress(name: string): Uint8Array {
  return addressOf(sha256(Buffer.from(name)));
}

function keyNamed(name: string): TestKey {
  const seed = sha256(Buffer.from(name));
  const publicKey = publicKeyOf(seed);
  const address = addressOf(publicKey);
  return { seed, publicKey, address, hex: toHex(address) };
}

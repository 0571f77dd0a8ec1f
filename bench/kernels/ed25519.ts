import { createPublicKey, type KeyObject, randomBytes, verify } from 'node:crypto';
import { publicKeyOf, sign } from '#wasm/ed25519/ed25519.ts';
import { Ed25519Kernel } from '#wasm/ed25519/kernel.ts';
import type { SignedMessage } from '#wasm/ed25519/verify-format.ts';
import { type Build, bestBuild } from '#wasm/kernel.ts';
import { assertValid, type Candidate, compare, forEachOf } from './compare.ts';
import { libsodiumWrappers, nobleCurves, sodiumNative } from './peers.ts';
import { type Row, rowOf } from './row.ts';

/** Length of a small transaction. */
const MESSAGE_BYTES = 200;
/** Signatures per call for libraries without batch verification. More would only lengthen the run. */
const ONE_BY_ONE = 32;
/** noble takes a millisecond per signature. */
const NOBLE = 4;
const KNOWN_SIGNERS = 16;
/** The kernel caches 4,096 keys. With this many signers, each key is evicted before it is used again. */
const UNCACHED_KEYS = 3 * 4_096;

/** Batch sizes and their targets. */
const SIZES = [
  [8, 2],
  [64, 4.4],
  [1_024, 6.8],
  [4_096, 7.4],
] as const;

interface Signed extends SignedMessage {
  readonly key: KeyObject;
}

function signed(count: number, signers = count): Signed[] {
  const known = Array.from({ length: signers }, () => {
    const seed = new Uint8Array(randomBytes(32));
    const publicKey = publicKeyOf(seed);
    return {
      seed,
      publicKey,
      key: createPublicKey({ key: publicKey, format: 'raw-public', asymmetricKeyType: 'ed25519' }),
    };
  });
  return Array.from({ length: count }, (_, i) => {
    const { seed, publicKey, key } = known[i % signers]!;
    const message = new Uint8Array(randomBytes(MESSAGE_BYTES));
    return { publicKey, message, signature: sign(seed, message), key };
  });
}

/** Each call verifies the next `count` items, wrapping around at the end. */
function batch(name: string, build: Build, items: readonly Signed[], count: number): Candidate {
  const kernel = new Ed25519Kernel(build);
  let next = 0;
  return {
    name,
    operations: count,
    work: () => {
      assertValid(kernel.verifyBatch(items.slice(next, next + count)).every(Boolean));
      next = next + 2 * count > items.length ? 0 : next + count;
    },
  };
}

function oneByOne(name: string, items: readonly Signed[], valid: (item: Signed) => boolean): Candidate {
  return forEachOf(name, items, (item) => assertValid(valid(item)));
}

/** The kernel's builds, best first. */
export function builds(): readonly (readonly [string, Build])[] {
  const all = [
    ['potoroo, relaxed SIMD', 'relaxed'],
    ['potoroo, SIMD', 'simd'],
    ['potoroo, without vectors', 'plain'],
  ] as const;
  const best = bestBuild();
  return all.slice(all.findIndex(([, build]) => build === best));
}

const IDS = [...SIZES.map(([count]) => batchId(count)), 'ed25519-cached-1024', 'ed25519-single', 'ed25519-native-1024'];

function batchId(count: number): string {
  return `ed25519-batch-${count}`;
}

export async function ed25519Rows(wanted: (id: string) => boolean): Promise<Row[]> {
  if (!IDS.some(wanted)) return [];
  const [curves, wrappers, { default: native }] = await Promise.all([
    nobleCurves(),
    libsodiumWrappers(),
    sodiumNative(),
  ]);
  const few = signed(ONE_BY_ONE);
  const peers = [
    oneByOne('crypto.verify', few, ({ message, key, signature }) => verify(null, message, key, signature)),
    oneByOne('sodium-native', few, ({ message, publicKey, signature }) =>
      native.crypto_sign_verify_detached(signature as Buffer, message as Buffer, publicKey as Buffer),
    ),
    oneByOne('libsodium-wrappers', few, ({ message, publicKey, signature }) =>
      wrappers.crypto_sign_verify_detached(signature, message, publicKey),
    ),
    oneByOne('@noble/curves', few.slice(0, NOBLE), ({ message, publicKey, signature }) =>
      curves.ed25519.verify(signature, message, publicKey),
    ),
  ];
  const rows: Row[] = [];
  const row = async (id: string, atLeast: number, work: string, ours: () => Candidate[], against = 'crypto.verify') => {
    if (wanted(id)) rows.push(rowOf({ id, work, at_least: atLeast }, await compare([...ours(), ...peers]), against));
  };
  const uncached = signed(UNCACHED_KEYS);
  const cached = signed(4 * 1_024, KNOWN_SIGNERS);
  const batches = (items: readonly Signed[], count: number): Candidate[] =>
    builds().map(([name, build]) => batch(name, build, items, count));
  for (const [count, atLeast] of SIZES) {
    const work = `${count} signatures of distinct unknown keys, 200-byte messages`;
    await row(batchId(count), atLeast, work, () => batches(uncached, count));
  }
  await row('ed25519-cached-1024', 11, `1,024 signatures of ${KNOWN_SIGNERS} known signers`, () =>
    batches(cached, 1_024),
  );
  await row('ed25519-single', 1.4, 'one signature of an unknown key', () =>
    builds().map(([name, build]) => {
      const kernel = new Ed25519Kernel(build);
      let next = 0;
      const verifyNext = (): boolean => {
        const { publicKey, message, signature } = uncached[next++ % uncached.length]!;
        return kernel.verify(publicKey, message, signature);
      };
      return oneByOne(name, few, verifyNext);
    }),
  );
  const native1024 = '1,024 signatures, against native code one by one';
  await row('ed25519-native-1024', 2.9, native1024, () => batches(uncached, 1_024), 'sodium-native');
  return rows;
}

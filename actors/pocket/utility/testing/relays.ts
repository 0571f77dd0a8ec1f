import { compareBytes } from '#chain/encoding/hex.ts';
import { leafSignature, signBatch } from '#chain/relays/batch-signature.ts';
import { computeDraw, drawnPosition } from '#chain/relays/claim-draw.ts';
import { encodeCountedRelay, relayDigest } from '#chain/relays/counted-relay.ts';
import { encodeRelayMeta, encodeRelayResult } from '#chain/relays/relay.ts';
import { CLAIM_TRIE, readUnitSum, relayAt } from '#chain/relays/relay-path.ts';
import { proveRelaySecret } from '#chain/relays/relay-secret.ts';
import type { ClaimId } from '#chain/state/relays/claim.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { SparseMerkleTrie } from '#wasm/trie/trie.ts';
import type { TestKey } from './fixtures.ts';

/** Signed relays of one session. */
export interface Served {
  readonly claimId: ClaimId;
  readonly root: Uint8Array;
  /** The canonical CountedRelay of each. */
  readonly records: readonly Uint8Array[];
  /** The proof for a claim with this root, given the seed of its draw. */
  prove(proofSeed: Uint8Array, signer: TestKey): Message;
}

/**
 * With a target, each relay is retried with another nonce until it counts.
 * @param units of each relay
 * @param weights their weights in the trie, which a cheat may falsify
 */
export function serve(
  {
    sessionId,
    target = null,
    ...claimId
  }: Omit<ClaimId, 'servicer'> & { sessionId: Uint8Array; target?: Uint8Array | null },
  { servicer, gateway }: { servicer: TestKey; gateway: TestKey },
  units: readonly bigint[],
  weights = units,
): Served {
  const vrf = target === null ? null : proveRelaySecret(servicer.seed, sessionId);
  const secret = vrf?.secret ?? new Uint8Array();
  const metas = units.map((computeUnits, i) => {
    const relay = { sessionId, servicer: servicer.address, signer: gateway.publicKey, computeUnits };
    for (let attempt = 0; ; attempt++) {
      const nonce = new Uint8Array(16).fill(i);
      if (attempt > 0) new DataView(nonce.buffer).setUint32(0, attempt);
      const meta = encodeRelayMeta({ ...relay, payloadHash: sha256(Uint8Array.of(i)), nonce });
      if (target === null || compareBytes(relayDigest(secret, sha256(meta)), target) < 0) return meta;
    }
  });
  const results = metas.map((meta) =>
    encodeRelayResult({ requestHash: sha256(meta), code: 0, payloadHash: new Uint8Array(32) }),
  );
  const request = signBatch('request', gateway.seed, metas);
  const response = signBatch('response', servicer.seed, results);
  const relays = metas.map((meta, i) => ({
    digest: relayDigest(secret, sha256(meta)),
    computeUnits: weights[i]!,
    record: encodeCountedRelay({
      meta,
      result: results[i]!,
      request: leafSignature(request, i),
      response: leafSignature(response, i),
    }),
  }));
  const trie = SparseMerkleTrie.empty(CLAIM_TRIE).update(
    relays.map(({ digest, record, computeUnits }) => ({ key: digest, value: record, weight: computeUnits })),
  );
  const claimed = { ...claimId, servicer: servicer.address };
  const { root } = trie;
  return {
    claimId: claimed,
    root,
    records: relays.map(({ record }) => record),
    prove(proofSeed, signer) {
      const position = drawnPosition(computeDraw({ ...claimed, root }, proofSeed), readUnitSum(root));
      const { digest, record } = relayAt(relays, position)!;
      const { sideNodes, bitMask, numSideNodes } = SparseMerkleTrie.compact(trie.prove(digest), CLAIM_TRIE);
      const path = { sideNodes: [...sideNodes], bitMask, numSideNodes };
      return {
        type: 'utility.MessageProof',
        ...claimed,
        ...(vrf && { vrfProof: vrf.proof }),
        record,
        path,
        signer: signer.address,
      };
    },
  };
}

export function claimOf({ claimId, root }: Served, signer: TestKey): Message {
  return { type: 'utility.MessageClaim', ...claimId, root, signer: signer.address };
}

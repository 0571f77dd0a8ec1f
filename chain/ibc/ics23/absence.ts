import { sha256 } from '#wasm/hash/hash.ts';
import { compareBytes, equalBytes } from '../../encoding/hex.ts';
import type { InnerOp, NonExistenceProof, ProofSpec } from '../../gen/ibc/ics23_pb.ts';
import { isFromLeft, requireProof, rootOfExistence } from './existence.ts';

/**
 * The root of the tree in which `key` is absent: the proof shows two adjacent leaves around it, or one at an edge.
 * @throws IBC_PROOF_INVALID
 */
export function rootOfAbsence(spec: ProofSpec, { left, right }: NonExistenceProof, key: Uint8Array): Uint8Array {
  const [root, otherRoot] = [left, right].flatMap((leaf) => (leaf ? [rootOfExistence(spec, leaf)] : []));
  requireProof(root !== undefined, 'it names no neighbour');
  requireProof(otherRoot === undefined || equalBytes(root, otherRoot), 'the neighbours are in different trees');

  const position = (of: Uint8Array) => (spec.prehashKeyBeforeComparison ? sha256(of) : of);
  requireProof(
    !left || compareBytes(position(left.key), position(key)) < 0,
    'the left neighbour is not before the key',
  );
  requireProof(
    !right || compareBytes(position(key), position(right.key)) < 0,
    'the right neighbour is not after the key',
  );

  const [leftSteps, rightSteps] = left && right ? belowFork(left.path, right.path) : [left?.path, right?.path];
  const { emptyChild } = spec.innerSpec!;
  const isEmpty = (child: Uint8Array) => emptyChild.length > 0 && equalBytes(child, emptyChild);
  const isLast = leftSteps?.every((step) => !isFromLeft(step) || isEmpty(step.suffix)) ?? true;
  const isFirst = rightSteps?.every((step) => isFromLeft(step) || isEmpty(step.prefix.subarray(1))) ?? true;
  requireProof(isLast && isFirst, 'another leaf lies between the key and a neighbour');
  return root;
}

/** The steps of both paths below the node at which they part. */
function belowFork(left: readonly InnerOp[], right: readonly InnerOp[]): [InnerOp[], InnerOp[]] {
  for (let depth = 1; ; depth++) {
    const [a, b] = [left.at(-depth), right.at(-depth)];
    requireProof(a !== undefined && b !== undefined, 'the paths of the neighbours do not part');
    if (equalBytes(a.prefix, b.prefix) && equalBytes(a.suffix, b.suffix)) continue;
    requireProof(isFromLeft(a) && !isFromLeft(b), 'the neighbours are in the wrong order');
    return [left.slice(0, -depth), right.slice(0, -depth)];
  }
}

import { readFileSync, rmSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import * as z from 'zod';
import { type FoundRecord, RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import type { NodeConfig } from '#config/schema.ts';
import { CodedError } from '#runtime/errors.ts';
import { attempt } from '#runtime/util/attempt.ts';
import { writeIfChanged } from './volume-writes.ts';

/** A node's volume names its pod. Nothing else shows that it is a clone, because a clone keeps even inode numbers. */

const OWNER_FILE = 'volume-owner.json';
/** Names the pod from which a validator's volume was moved. A variable, because `env` can set it for any pod. */
export const MOVED_VARIABLE = 'POTOROO_VOLUME_MOVED_FROM';

/** `pod` is NAMESPACE/NAME. */
const ownerSchema = z.object({ version: z.literal(1), pod: z.string(), validator: z.boolean() });

/** The pod that is about to use a volume. */
export interface VolumeUser {
  readonly pod: string;
  readonly isValidator: boolean;
  /** Whether a volume that names no pod, as those of release 0.6.0, counts as another pod's. */
  readonly expectsClone: boolean;
  readonly movedFrom: string | undefined;
}

/** True if a full node has got a clone or copy of a full node's volume. @throws HOME_MISMATCH for a validator's */
export function needsNewIdentity({ home }: HomeLayout, { signer }: NodeConfig, user: VolumeUser): boolean {
  const owner = readOwner(home);
  const refuse = (fix: string): CodedError =>
    new CodedError(
      'HOME_MISMATCH',
      `${home} comes from ${owner?.pod ? `the validator ${owner.pod}` : 'a validator'}, whose key could sign twice. ${fix}`,
      { home, found: owner?.pod ?? '', wanted: user.pod },
    );
  if (user.isValidator) {
    if (!owner?.validator || owner.pod === user.pod || owner.pod === user.movedFrom) return false;
    throw refuse(`If the volume was moved, not cloned, and that pod is gone, set ${MOVED_VARIABLE}=${owner.pod}`);
  }
  const record = readRecord(resolve(home, signer.record_file));
  const isCopy = Boolean(record?.copied);
  const hasSigned = record !== null && record.stored.state.height > 0n;
  const isForeign = owner === null ? user.expectsClone || isCopy : owner.pod !== user.pod;
  if (owner?.validator || (isForeign && hasSigned)) {
    throw refuse(
      "If this is that validator's only volume, run it as a validator again. If it is a clone, delete this pod's claim, and start from a full node's volume or an empty one",
    );
  }
  return isForeign || (isCopy && !hasSigned);
}

/** Deletes a full node's keys, and the locks of the original's process. The chain stays. */
export function removeIdentity({ home, run, validatorKey }: HomeLayout, { p2p, signer }: NodeConfig): void {
  // The record goes last: after an interruption, it may be the only sign of the copy.
  for (const file of [p2p.key_file, validatorKey, run, `${signer.record_file}.lock`, signer.record_file]) {
    const path = resolve(home, file);
    if (path.startsWith(home + sep)) rmSync(path, { recursive: true, force: true });
  }
}

export function writeOwner({ home }: HomeLayout, { pod, isValidator }: VolumeUser): void {
  writeIfChanged(join(home, OWNER_FILE), `${JSON.stringify({ version: 1, pod, validator: isValidator })}\n`);
}

/** A damaged file counts as none, here and below: the pod must start, so that it can be repaired. */
function readOwner(home: string): z.output<typeof ownerSchema> | null {
  return attempt(() => ownerSchema.parse(JSON.parse(readFileSync(join(home, OWNER_FILE), 'utf8')))) ?? null;
}

function readRecord(file: string): FoundRecord | null {
  return attempt(() => RecordFile.inspect(file)) ?? null;
}

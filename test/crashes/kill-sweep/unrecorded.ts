import { RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { hasCode } from '#runtime/errors.ts';
import type { Signed } from './power-loss.ts';
import type { Statement } from './statement.ts';

/** The view of a safety record, and what was signed in it. */
interface RecordedView extends Pick<Signed, 'height' | 'round'> {
  readonly signed: readonly Pick<Signed, 'type' | 'step'>[];
}

/**
 * Rule S4. Finds a released signature that the record does not cover, so that the key could sign that step again. A
 * record covers all views before its own.
 */
export function findUnrecorded(released: readonly Signed[], record: RecordedView | undefined): Signed | undefined {
  return released.find(({ height, round, type, step }) => {
    if (record === undefined) return true;
    if (height !== record.height) return height > record.height;
    if (round !== record.round) return round > record.round;
    return !record.signed.some((one) => one.type === type && one.step === step);
  });
}

/** True if the owner of a record in use has signed the statement, and the record does not cover it. */
export function isMissingFrom(file: string, statement: Statement): boolean {
  const isMissing = (): boolean => {
    try {
      const stored = RecordFile.inspect(file)?.stored;
      if (stored === undefined || toHex(stored.owner.address) !== statement.address) return false;
      return findUnrecorded([statement], stored.state) !== undefined;
    } catch (error) {
      if (hasCode(error, 'SIGNER_RECORD_CORRUPT')) return true;
      throw error;
    }
  };
  // A read that overlaps two writes can find the older slot, or none, so a second one must confirm it.
  return isMissing() && isMissing();
}

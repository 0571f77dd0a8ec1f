import { closeSync, existsSync, fsyncSync, openSync, writeFileSync } from 'node:fs';
import { acceptAtHeight, acceptUnsignedFrom, releaseOnImport } from '#actors/pocket/signer/core/guard.ts';
import { type ExportedRecord, formatExport, parseExport } from '#actors/pocket/signer/core/interchange.ts';
import { mergeRecords } from '#actors/pocket/signer/core/merge.ts';
import { isReplaceable, isSameOwner, type RecordContent, type RecordOwner } from '#actors/pocket/signer/core/record.ts';
import { checkOwner, type FoundRecord, RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { holdNewRecord } from '#config/unrecorded-key.ts';
import { CodedError } from '#runtime/errors.ts';
import { readText } from '#runtime/io/files/file.ts';

/** Room for two hex-encoded certificates of the largest validator set, plus a margin. Larger files are not read. */
const MAX_EXPORT_BYTES = 1_048_576;
const UNRECORDED = 'this home got its key without a record, so it does not show how far the key has signed';

/**
 * Exports the safety record to a new file of mode 0600, and stops its home from signing.
 * @throws SIGNER_RECORD_*, SIGNER_RISK, FILE_UNUSABLE
 */
export function exportRecord(path: string, owner: RecordOwner, out: string): ExportedRecord {
  if (!existsSync(path)) throw missing(path);
  // A copy does not show what the original has signed since, and the export would not reveal that it came from a copy.
  const { file } = RecordFile.open(path, owner);
  try {
    const exported = { owner, state: file.state, guard: file.guard };
    if (file.guard.hold?.reason === 'unrecorded')
      throw risk(`${UNRECORDED}. Run \`potoroo signer accept\` first`, { path });
    // In this order, a bad path changes nothing, and no export exists while the home can still sign.
    const handle = openSync(out, 'wx', 0o600);
    try {
      file.hold({ reason: 'exported' });
      writeFileSync(handle, formatExport(exported));
      fsyncSync(handle);
    } finally {
      closeSync(handle);
    }
    return exported;
  } finally {
    file.close();
  }
}

/** Reads an export of this home's key. @throws SIGNER_EXPORT_INVALID, SIGNER_RECORD_FOREIGN */
export function readExport(name: string, owner: RecordOwner): ExportedRecord {
  const text = readText({ name, code: 'SIGNER_EXPORT_INVALID', maxBytes: MAX_EXPORT_BYTES });
  const exported = parseExport(text, name);
  if (isSameOwner(exported.owner, owner)) return exported;
  const { address, networkId } = exported.owner;
  throw new CodedError(
    'SIGNER_RECORD_FOREIGN',
    `${name} belongs to validator ${toHex(address)} on network ${networkId}, but this home has ${toHex(owner.address)} on ${owner.networkId}. Import it into a home of that network, after you have put that key there: see "Moving a validator" in docs/operate/signer.md`,
    { file: name, address: toHex(address), networkId },
  );
}

/**
 * Merges an export into the safety record, or creates the record from it. The signed position never decreases. The
 * record is bound to this machine and file, and its hold ends. An unused record of another key is replaced.
 * @param soleSigner the operator confirms that there is no other signer, so a copied or stale record is accepted
 * @throws SIGNER_RISK, SIGNER_RECORD_*, SIGNER_RECORDS_CONTRADICT
 */
export function importRecord(
  path: string,
  owner: RecordOwner,
  exported: ExportedRecord,
  soleSigner: boolean,
): RecordContent {
  if (!soleSigner) checkRiskless(path, owner, exported);
  return rewrite(path, owner, (content) => {
    const { state, guard } = mergeRecords(
      { ...content, guard: releaseOnImport(content.guard, exported.state) },
      exported,
    );
    return { state, guard: soleSigner ? acceptAtHeight(guard, 0n) : guard };
  });
}

/** What the operator knows about the last signed height. If both fields are absent, the record itself must show it. */
export interface AcceptOptions {
  /** Height that the network has reached. */
  readonly reached?: bigint;
  /** The key has signed nothing at this height or above. */
  readonly unsignedFrom?: bigint;
}

/**
 * Accepts the record as it is, on the operator's confirmation that there is no other signer.
 * @throws SIGNER_RISK, SIGNER_RECORD_*
 */
export function acceptRecord(path: string, owner: RecordOwner, options: AcceptOptions): RecordContent {
  const { reached, unsignedFrom } = options;
  const found = findOwnRecord(path, owner);
  // A record that was lost is replaced by one that signs only above the network's height, or the given one.
  if (found === null && reached === undefined) {
    if (existsSync(path)) throw heightNeeded(UNRECORDED, path);
    if (unsignedFrom === undefined) throw missing(path);
  }
  if (found !== null) checkHeights(found, options);
  if (unsignedFrom !== undefined) {
    return rewrite(path, owner, ({ state, guard }) => ({
      state,
      guard: acceptUnsignedFrom(guard, state, unsignedFrom),
    }));
  }
  if (reached === undefined && (found?.copied || found?.stored.guard.hold?.reason === 'unrecorded')) {
    const problem = found.copied ? 'the record is a copy, so it does not show how far the key has signed' : UNRECORDED;
    throw heightNeeded(problem, path);
  }
  return rewrite(path, owner, ({ state, guard }) => ({ state, guard: acceptAtHeight(guard, reached ?? 0n) }));
}

/**
 * A mistyped height would irreversibly stop a healthy key from signing up to that height, or let a stale record sign
 * too early.
 */
function checkHeights({ stored, copied }: FoundRecord, { reached, unsignedFrom }: AcceptOptions): void {
  const { height } = stored.state;
  const { fresh, stale, floor, hold } = stored.guard;
  const isDoubtful = copied !== null || stale !== null || hold !== null || fresh;
  if (!isDoubtful && (reached !== undefined || (unsignedFrom !== undefined && floor === 0n))) {
    throw risk(
      'there is nothing to accept: the record is not copied, stale, exported or new, and a height would only delay signing. Start the node',
      { height },
    );
  }
  if (reached !== undefined && reached < height) {
    throw risk(
      `the record shows a signature at height ${height}. Pass --height ${height} or the current height of the network`,
      { height },
    );
  }
}

function risk(message: string, data: Record<string, unknown>): CodedError {
  return new CodedError('SIGNER_RISK', message, data);
}

function heightNeeded(problem: string, path: string): CodedError {
  return risk(`${problem}. Pass --height with the current height of the network (\`potoroo query height\`)`, { path });
}

/** Null if there is no record, or an unused one of another key. @throws SIGNER_RECORD_* */
function findOwnRecord(path: string, owner: RecordOwner): FoundRecord | null {
  const found = RecordFile.inspect(path);
  if (found === null || isReplaceable(found.stored, owner)) return null;
  checkOwner(path, found.stored, owner);
  return found;
}

function rewrite(path: string, owner: RecordOwner, change: (content: RecordContent) => RecordContent): RecordContent {
  // An interruption must not leave an empty record that signs.
  if (!existsSync(path)) holdNewRecord(path, owner);
  const { file } = RecordFile.open(path, owner, 'take');
  try {
    const content = change({ state: file.state, guard: file.guard });
    file.write(content);
    return content;
  } finally {
    file.close();
  }
}

function checkRiskless(path: string, owner: RecordOwner, exported: ExportedRecord): void {
  const found = findOwnRecord(path, owner);
  const stale = (found && releaseOnImport(found.stored.guard, exported.state).stale) ?? exported.guard.stale;
  const reason = found?.copied
    ? 'the local record is a copy'
    : stale
      ? 'the key has a vote that is in neither record'
      : '';
  if (reason === '') return;
  throw risk(
    `${reason}: another signer may be using this key, which can fork the chain. Make sure that none is running, then pass --sole-signer`,
    { path },
  );
}

function missing(path: string): CodedError {
  return new CodedError(
    'SIGNER_RECORD_MISSING',
    `there is no safety record ${path}: nothing was signed from this home`,
    { path },
  );
}

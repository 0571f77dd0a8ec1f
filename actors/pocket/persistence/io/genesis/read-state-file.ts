import { createReadStream } from 'node:fs';
import type { FullGenesis, GenesisLists } from '#chain/genesis/genesis.ts';
import { decodeStateLines, MAX_STATE_LINE_BYTES } from '#chain/genesis/state-file.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { type ContentDigest, checkStream } from '#runtime/io/files/checked-stream.ts';

const NEWLINE = 0x0a;
/** About 3,000 accounts or 1,500 delegators, and under 100 ms of work. */
const PART_BYTES = 2 ** 18;

/** The lists of a genesis file, and then those of its state file. @throws as `readStateFile` */
export async function* readGenesisParts(genesis: FullGenesis, statePath: string): AsyncGenerator<GenesisLists> {
  yield genesis;
  if (genesis.stateFile !== null) yield* readStateFile(statePath, genesis.stateFile);
}

/**
 * Reads the state file of a genesis file in parts. Its hash is verified after the last one, so keep nothing before
 * that.
 * @throws GENESIS_UNREADABLE, GENESIS_INVALID
 */
async function* readStateFile(name: string, expected: ContentDigest): AsyncGenerator<GenesisLists> {
  const file = createReadStream(name, { highWaterMark: PART_BYTES });
  let rest: Buffer = Buffer.alloc(0);
  try {
    for await (const chunk of checkStream(file, expected, { name, code: 'GENESIS_UNREADABLE' })) {
      const bytes = Buffer.concat([rest, chunk]);
      const end = bytes.lastIndexOf(NEWLINE) + 1;
      rest = bytes.subarray(end);
      if (rest.length > MAX_STATE_LINE_BYTES) throw new Error(`a line has more than ${MAX_STATE_LINE_BYTES} bytes`);
      yield decodeStateLines(bytes.toString('utf8', 0, end));
    }
    yield decodeStateLines(rest.toString());
  } catch (cause) {
    if (hasCode(cause, 'GENESIS_UNREADABLE')) throw cause;
    const code = cause instanceof CodedError ? cause.code : 'GENESIS_UNREADABLE';
    const message = `${name} must be the state file that was exported with the genesis file: ${toErrorRecord(cause).message}`;
    throw new CodedError(code, message, { file: name }, { cause });
  }
}

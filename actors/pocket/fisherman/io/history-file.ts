import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as z from 'zod';
import { parseJson } from '#actors/pocket/relay/wire/json-text.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { type History, historySchema, NO_HISTORY } from '../core/history.ts';
import { FISHERMAN_ERRORS } from '../errors.ts';

const NAME = 'history.json';

/** Empty if nothing was ever sampled. @throws FISHERMAN_FILE_INVALID, file system errors */
export function readHistory(directory: string): History {
  try {
    return readJsonFile(join(directory, NAME), historySchema);
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return NO_HISTORY;
    throw error;
  }
}

export function writeHistory(directory: string, history: History): void {
  writeFileAtomically(join(directory, NAME), `${JSON.stringify(history, null, 1)}\n`, 0o600);
}

/** @throws FISHERMAN_FILE_INVALID, file system errors */
export function readJsonFile<T>(file: string, schema: z.ZodType<T>): T {
  const parsed = schema.safeParse(parseJson(readFileSync(file, 'utf8')));
  if (parsed.success) return parsed.data;
  throw new CodedError('FISHERMAN_FILE_INVALID', `${file}: ${FISHERMAN_ERRORS.FISHERMAN_FILE_INVALID}`, { file });
}

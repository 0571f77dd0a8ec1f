/** A file that cannot be read, or that another release wrote, may be sound. No message may advise deleting it. */
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { pino } from 'pino';
import { readHistory as readReports } from '#actors/pocket/fisherman/io/history-file.ts';
import { RuleBook } from '#actors/pocket/p2p/io/connections/rule-book.ts';
import { homeLayout } from '#config/home-layout.ts';
import { readHistory as readLaunches } from '#config/launch-history.ts';
import { localnetLayout, readStatus } from '#local-network/files.ts';
import { readCursor } from '#nodes/extensions/cursor-files.ts';
import { systemClock } from '#runtime/clock.ts';
import { loadNodeKey } from '#runtime/io/libp2p/node-key.ts';
import { prepareDataDirectory } from '#runtime/io/postgres/embedded/data-directory.ts';
import { prepareLocation } from '#runtime/io/postgres/embedded/location.ts';
import { systemRandom } from '#runtime/random.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';

const DELETION = /delete|remove|drop|discard/i;
const log = pino({ level: 'silent' });
const BINARIES = { initdb: '', postgres: '', directory: '', version: 17 };

/** What opens each file of a home. */
const READERS: Readonly<Record<string, (home: string, file: string) => unknown>> = {
  'database/place.json': (home) => prepareLocation(home, undefined, join(home, 'state'), log),
  'data/PG_VERSION': (_, file) => prepareDataDirectory(dirname(file), BINARIES, undefined),
  'launches.json': (home) => readLaunches(homeLayout(home)),
  'localnet.json': (home) => readStatus(localnetLayout(home)),
  'history.json': (home) => readReports(home),
  'cursor.json': (_, file) => readCursor(file),
  'node.key': (_, file) => loadNodeKey(file, systemRandom, 'p2p.key_file'),
  'rules.json': (_, file) => new RuleBook(file, systemClock, log).update((rules) => rules),
};

/** Prepares a file in a new home, and returns the message with which it is refused. */
async function refusal(name: string, prepare: (file: string) => void, read = READERS[name]!): Promise<string> {
  const home = temporaryDirectory();
  const file = join(home, name);
  mkdirSync(dirname(file), { recursive: true });
  prepare(file);
  try {
    await read(home, file);
  } catch (error) {
    return (error as Error).message;
  }
  return assert.fail(`${name} was accepted`);
}

for (const name of Object.keys(READERS)) {
  test(`${name} is kept if it cannot be read, or has an unknown format`, async () => {
    // A directory in its place gives a system error even to root.
    assert.doesNotMatch(await refusal(name, (file) => symlinkSync(dirname(file), file)), DELETION);
    const newer = '{"version": 99, "earlier": 1}';
    assert.doesNotMatch(await refusal(name, (file) => writeFileSync(file, newer)), DELETION);
  });
}

test('a database is kept if it has another version, lacks its volume, or is behind a link', async () => {
  const messages = [
    await refusal('data/PG_VERSION', (file) => writeFileSync(file, '99\n')),
    await refusal('data/PG_VERSION', () => undefined),
    await refusal('database/server', (file) => symlinkSync(temporaryDirectory(), file), READERS['database/place.json']),
  ];
  assert.match(messages.join('\n'), /programs of version 99.*\n.*not mounted.*\n.*is a link/);
  assert.doesNotMatch(messages.join(), DELETION);
});

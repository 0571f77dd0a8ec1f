import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, it } from 'node:test';
import { pino } from 'pino';
import { temporaryDirectory } from '../../../testing/temporary-directory.ts';
import { prepareLocation, recordLocation } from './location.ts';
import { findOrphanedLocations, removeLocation } from './orphans.ts';
import { stopOrphanedServer } from './server.ts';

const directory = realpathSync(temporaryDirectory());

describe('a corrupted database location record', () => {
  let home: string;
  beforeEach(() => {
    home = realpathSync(temporaryDirectory());
  });
  const lines: string[] = [];
  const log = pino({ level: 'warn' }, { write: (line) => lines.push(line) });
  const prepare = () => prepareLocation(home, undefined, join(directory, 'state'), log);
  const damage = () => writeFileSync(join(home, 'database', 'place.json'), '{"version":');

  it('is rewritten and logged if the database can be found without it', () => {
    const location = prepare();
    mkdirSync(location.data);
    recordLocation(location, { url: '', binaries: '' });
    damage();
    assert.deepEqual(prepare(), location);
    assert.match(lines.join(), /damaged/);
  });

  it('is rejected if the database cannot be found, because an empty database would look like data loss', () => {
    prepare();
    damage();
    assert.throws(prepare, { code: 'EMBEDDED_PLACE', message: /place\.json is damaged/ });
  });
});

describe('a path planted by another user where the server can write', () => {
  const log = pino({ level: 'silent' });
  const kept = join(directory, 'kept');
  const file = join(kept, 'file');
  mkdirSync(kept, { mode: 0o755 });
  writeFileSync(file, 'kept');

  it('is not written through', () => {
    const home = join(directory, 'written');
    const location = prepareLocation(home, undefined, join(directory, 'state'), log);
    const record = join(home, 'database', 'place.json');
    symlinkSync(file, `${record}.${process.pid}.new`);
    recordLocation(location, { url: '', binaries: '' });
    assert.ok(lstatSync(record).isFile());
    assert.equal(readFileSync(file, 'utf8'), 'kept');
  });

  it('is not mistaken for a server directory', () => {
    const home = join(directory, 'linked');
    const state = join(directory, 'state');
    const { socket } = prepareLocation(home, undefined, state, log);
    rmSync(socket, { recursive: true });
    symlinkSync(kept, socket);
    assert.throws(() => prepareLocation(home, undefined, state, log), { code: 'EMBEDDED_PLACE' });
    assert.equal(statSync(kept).mode & 0o777, 0o755);
  });

  it('is not mistaken for a file that the server wrote', async () => {
    const home = join(directory, 'listed');
    const location = prepareLocation(home, undefined, join(directory, 'state'), log);
    mkdirSync(location.data);
    const other = join(kept, 'postmaster.pid');
    writeFileSync(other, `${process.pid}\n`);
    symlinkSync(other, join(location.data, 'postmaster.pid'));
    await stopOrphanedServer(location, log);
    assert.equal(readFileSync(other, 'utf8'), `${process.pid}\n`);
  });

  it('is neither waited for nor followed when old databases are removed', () => {
    const state = join(directory, 'planted');
    const orphan = join(state, 'homes', 'abc');
    mkdirSync(orphan, { recursive: true });
    execFileSync('mkfifo', [join(orphan, 'place.json')]);
    assert.deepEqual(findOrphanedLocations(state), []);
    symlinkSync(kept, join(orphan, 'data'));
    removeLocation({ version: 1, home: '', data: join(orphan, 'data'), socket: join(orphan, 'socket') });
    assert.ok(!existsSync(orphan));
    assert.equal(readFileSync(file, 'utf8'), 'kept');
  });
});

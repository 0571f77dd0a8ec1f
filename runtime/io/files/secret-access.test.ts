import assert from 'node:assert/strict';
import { chmodSync, closeSync, mkdirSync, openSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../testing/temporary-directory.ts';
import { classifySecretAccess, protectSecret } from './secret-access.ts';

const NODE = 1000;
const FS_GROUP = 2000;
const PLAIN = { mode: 0o755, uid: 0, gid: 0 };
const VOLUME = { mode: 0o2775, uid: 0, gid: FS_GROUP };

test('group access is accepted only where a platform granted it', () => {
  const cases = [
    ['a private file', 0o600, NODE, NODE, PLAIN, NODE, 'accept'],
    ['a systemd credential', 0o440, 0, 0, PLAIN, NODE, 'accept'],
    ['a Secret', 0o440, 0, FS_GROUP, VOLUME, NODE, 'accept'],
    ['a Secret mounted with subPath', 0o440, 0, FS_GROUP, PLAIN, NODE, 'accept'],
    ['the same in a pod that runs as root', 0o440, 0, FS_GROUP, PLAIN, 0, 'accept'],
    ['a key that an init container copied', 0o660, 0, FS_GROUP, VOLUME, NODE, 'accept'],
    ['a key on a remounted volume', 0o660, NODE, FS_GROUP, VOLUME, NODE, 'restrict'],
    ['a Secret with the default mode', 0o644, 0, FS_GROUP, VOLUME, NODE, 'refuse'],
    ['a world-readable key on a volume', 0o664, NODE, FS_GROUP, VOLUME, NODE, 'refuse'],
    ['a key of another group on a volume', 0o660, NODE, 100, VOLUME, NODE, 'refuse'],
    ['a key of another user on a volume', 0o660, 1001, FS_GROUP, VOLUME, NODE, 'refuse'],
    ['a key that its owner opened to a group', 0o640, NODE, 100, PLAIN, NODE, 'refuse'],
    ['the same for root', 0o640, 0, 100, PLAIN, 0, 'refuse'],
    ['a file of root that a group can write', 0o660, 0, 100, PLAIN, NODE, 'refuse'],
  ] as const;
  for (const [name, mode, uid, gid, directory, user, expected] of cases) {
    assert.equal(classifySecretAccess({ mode, uid, gid }, directory, user), expected, name);
  }
});

test('a file on a remounted volume becomes private again, also through a symbolic link', (context) => {
  const directory = temporaryDirectory();
  const [volume, link] = [join(directory, 'volume'), join(directory, 'link')];
  mkdirSync(volume);
  writeFileSync(join(volume, 'key'), 'secret');
  symlinkSync(join(volume, 'key'), link);
  const fd = openSync(link, 'r');
  context.after(() => {
    closeSync(fd);
  });
  chmodSync(link, 0o777);
  assert.match(protectSecret(fd, link)!.message, /If the mode stays 777.*WSL/);
  chmodSync(link, 0o660);
  assert.match(protectSecret(fd, link)!.message, /is open to other users: chmod 600/);
  assert.equal(statSync(link).mode & 0o777, 0o660);
  chmodSync(volume, 0o2770);
  assert.equal(protectSecret(fd, link), null);
  assert.equal(statSync(link).mode & 0o777, 0o600);
});

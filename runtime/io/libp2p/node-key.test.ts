import assert from 'node:assert/strict';
import { chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { generateKeyPairFromSeed } from '@libp2p/crypto/keys';
import { seededRandom } from '../../random.ts';
import { temporaryDirectory } from '../../testing/temporary-directory.ts';
import { loadNodeKey } from './node-key.ts';

const directory = temporaryDirectory();
const random = seededRandom(1n);

describe('the node key', () => {
  it('is created on first start, is readable only by its owner, and persists', async () => {
    const file = join(directory, 'sub', 'node.key');
    const first = await loadNodeKey(file, random, 'p2p.key_file');
    assert.equal(statSync(file).mode & 0o777, 0o600);
    const again = await loadNodeKey(file, random, 'p2p.key_file');
    assert.ok(again.equals(first));
    const text = readFileSync(file, 'utf8');
    assert.match(text, /^[0-9a-f]{64}\n$/);
    assert.ok(first.equals(await generateKeyPairFromSeed('Ed25519', Buffer.from(text, 'hex'))), 'as libp2p derives it');
    writeFileSync(file, `\ufeff0x${text.trim().toUpperCase()}\r\n`);
    assert.ok((await loadNodeKey(file, random, 'p2p.key_file')).equals(first), 'as an editor saved it');
  });

  it('is rejected when corrupt or exposed, and never replaced', async () => {
    const file = join(directory, 'bad.key');
    writeFileSync(file, 'not a key', { mode: 0o600 });
    await assert.rejects(loadNodeKey(file, random, 'p2p.key_file'), { code: 'NODE_KEY_INVALID' });
    assert.equal(readFileSync(file, 'utf8'), 'not a key');
    chmodSync(file, 0o644);
    await assert.rejects(loadNodeKey(file, random, 'p2p.key_file'), { code: 'NODE_KEY_EXPOSED' });
    await assert.rejects(loadNodeKey(join(file, 'below'), random, 'p2p.key_file'), { code: 'NODE_KEY_UNREADABLE' });
  });
});

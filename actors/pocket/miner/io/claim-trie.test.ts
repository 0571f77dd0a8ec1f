import assert from 'node:assert/strict';
import { appendFileSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { verifyRecord } from '#chain/relays/counted-relay.ts';
import { CLAIM_TRIE, verifyRelayPath } from '#chain/relays/relay-path.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { GATEWAY, recordsOf, SERVICER, SESSION_ID } from '#test/support/relays/relay-records.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { SparseMerkleTrie } from '#wasm/trie/trie.ts';
import { ClaimTrie } from './claim-trie.ts';
import { RelayLog } from './relay-log.ts';

const directory = temporaryDirectory();
const [signer, servicer] = [publicKeyOf(GATEWAY), publicKeyOf(SERVICER)];

test('for any drawn compute unit, the proof reveals its relay and the chain accepts it', async () => {
  const log = RelayLog.create(join(directory, 'whole'));
  for (let number = 0; number < 8; number++) log.append(recordsOf(5, number), 15n);
  // Served twice, because the servicer was killed in between.
  log.append(recordsOf(5, 3), 15n);
  const trie = await ClaimTrie.build(log);
  assert.equal(trie.units, 120n);
  const terms = {
    sessionId: SESSION_ID,
    servicer,
    signers: [addressOf(signer)],
    minUnits: 1n,
    target: null,
    secret: new Uint8Array(),
  };
  const shown = new Set<string>();
  for (let position = 0n; position < trie.units; position += 1n) {
    const { record, path } = await trie.show(position);
    const relay = verifyRecord(record, terms);
    const { sideNodes } = SparseMerkleTrie.expand(
      { ...path, nonMembershipLeafData: null, siblingData: null },
      CLAIM_TRIE,
    );
    assert.ok(verifyRelayPath(trie.root, relay, sha256(record), sideNodes, position), `unit ${position}`);
    shown.add(toHex(relay.digest));
  }
  assert.equal(shown.size, 40);
  trie.release();
  await log.remove();
});

test('written data survives a kill at any byte, and a torn tail is truncated', async () => {
  const path = join(directory, 'torn');
  const log = RelayLog.create(path);
  const sizes: number[] = [0];
  for (let number = 0; number < 3; number++) {
    log.append(recordsOf(1, number), 1n);
    sizes.push(statSync(path).size);
  }
  log.close();
  for (let size = sizes[3]!; size >= 0; size -= 97) {
    truncateSync(path, size);
    const again = await RelayLog.reopen(path);
    const whole = sizes.filter((one) => one <= size).length - 1;
    assert.deepEqual([again.relays, again.units, statSync(path).size], [whole, BigInt(whole), sizes[whole]]);
    again.append(recordsOf(1, 9), 1n);
    again.close();
    truncateSync(path, sizes[whole]!);
    size = Math.min(size, sizes[whole]! + 97);
  }
  appendFileSync(path, Buffer.alloc(700, 7));
  const damaged = await RelayLog.reopen(path);
  assert.equal(damaged.relays, 0);
  damaged.close();
});

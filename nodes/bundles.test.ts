// @built: it reads the bundles
/** Each thread of a node has its own copy of every module of Node.js that it loads. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { BUILT } from '#runtime/built.ts';

const THREADS = new URL('threads/', BUILT);

function readScript(name: string): string {
  const file = readdirSync(THREADS).find((one) => one.startsWith(`${name}-`) && one.endsWith('.cjs'));
  return readFileSync(new URL(file!, THREADS), 'latin1');
}

test('the threads that decode files do not load web streams', () => {
  for (const name of ['main', 'p2p', 'persistence', 'rpc', 'signer']) {
    const script = readScript(name);
    assert.ok(script.includes('TextDecoder'), name);
    assert.ok(!/Text(De|En)coderStream/.test(script), name);
  }
});

test('telemetry does not import node:crypto', () => {
  const script = readScript('telemetry');
  assert.ok(script.includes('require("node:fs")'));
  assert.ok(!script.includes('require("node:crypto")'));
});

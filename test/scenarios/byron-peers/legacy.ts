/** Runs proxies and a node as real processes against python-cardano, with mainnet blocks. See README.md. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { OldNode, offerTransaction, subscribe } from '#actors/byron/legacy/testing/old-node.ts';
import { submitTransaction } from '#actors/byron/network/submit.ts';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo, potorooOrThrow, until } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';
import { RunningCommand, RunningProcess } from '#test/support/running-command.ts';
import { toHex } from '#wasm/bytes.ts';
import { installPythonCardano } from './programs.ts';

const MAGIC = 764_824_073;
const PEER = join(ROOT, 'test/scenarios/byron-peers/python-cardano/peer.py');

const fixtures = process.env.BYRON_FIXTURES;
assert(fixtures, 'Set BYRON_FIXTURES: see test/contracts/vectors/README.md.');
const python = installPythonCardano();
const genesis = join(fixtures, 'genesis', 'mainnet-byron-genesis.json');
const blockFile = join(fixtures, 'mainnet', 'epoch0-first-2300.cbor');
const readJson = (...path: string[]) => JSON.parse(readFileSync(join(...path), 'utf8'));
const hashes: string[] = readJson(fixtures, 'mainnet', 'epoch0.index.json').rows.map((row: unknown[]) => row[7]);

const directory = temporaryDirectory();
const cleanups: (() => unknown)[] = [];
const [oldPort, inboundPort, outboundPort, proxyPort, nodePort] = (await chooseAdditionalPorts([], 5)) as [
  number,
  number,
  number,
  number,
  number,
];
const local = (port: number): string => `127.0.0.1:${port}`;

/** Starts peer.py, and waits until it prints `ready`. */
async function startPython(command: string, port: number, ready: string, ...more: string[]) {
  const peer = new RunningProcess([python, '-u', PEER, command, `${port}`, `${MAGIC}`, ...more], { stdio: 'pipe' });
  const kill = () => peer.end('SIGKILL');
  cleanups.push(kill);
  const lines = (word: string): string[] => peer.output.split('\n').filter((line) => line.startsWith(word));
  await until(ready, () => lines(ready).length > 0).catch(() => assert.fail(peer.output));
  return { kill, lines };
}

function initHome(name: string, port: number, ...peerPorts: number[]): Promise<void> {
  const peers = peerPorts.flatMap((one) => ['--peer', local(one)]);
  const ports = ['--port', `${port}`, '--metrics-port', '0'];
  return potorooOrThrow('byron', 'init', '--home', join(directory, name), '--genesis', genesis, ...ports, ...peers);
}

async function startNode(command: string, name: string, ...options: string[]): Promise<RunningCommand> {
  const home = join(directory, name);
  const node = new RunningCommand('byron', command, '--home', home, '--log-format', 'text', ...options);
  cleanups.push(() => node.end('SIGTERM'));
  await node.waitForOutput(/is up/);
  return node;
}

/** Waits until a node has the first `count` objects, and compares their hashes. */
async function checkChain(name: string, count: number): Promise<void> {
  const range = ['--from', 'origin', '--count', `${count}`, '--json'];
  const socket = join(directory, name, 'node.socket');
  const { stdout, stderr } = await potoroo('byron', 'follow', socket, '--genesis', genesis, ...range);
  const events = stdout.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
  assert.deepEqual(
    events.flatMap(({ hash }) => hash || []),
    hashes.slice(0, count),
    stderr,
  );
}

async function mempoolSize(name: string): Promise<number> {
  const text = await (await fetch(`${readJson(directory, name, 'run', 'node.json').metrics_url}/metrics`)).text();
  return Number(/^\S*txsInMempool\S* (\d+)$/m.exec(text)?.[1]);
}

try {
  await Promise.all([
    initHome('inbound', proxyPort),
    initHome('node', nodePort, proxyPort),
    initHome('outbound', 0, nodePort),
  ]);
  const serve = (count: number) => startPython('serve', oldPort, 'listening', blockFile, `${count}`);
  const startInbound = () =>
    startNode('proxy', 'inbound', '--legacy-listen', local(inboundPort), '--legacy-peer', local(oldPort));

  let old = await serve(1);
  const [proxy] = await Promise.all([startInbound(), startNode('start', 'node')]);
  const subscriber = await startPython('subscribe', inboundPort, 'subscribed');
  await checkChain('node', 1);
  console.log('ok  the first boundary block reached an empty new node');

  await old.kill();
  old = await serve(100);
  await checkChain('node', 100);
  console.log('ok  the proxy dialled again after the old node was killed');
  await until('an announcement', () => subscriber.lines(`announced 1 ${hashes[99]}`).length > 0);
  assert.deepEqual(subscriber.lines('announced 0'), []);
  console.log('ok  the tip was announced, and the boundary block was not');

  await Promise.all([proxy.end('SIGKILL'), old.kill(), subscriber.kill()]);
  await serve(hashes.length);
  await Promise.all([startInbound(), startNode('proxy', 'outbound', '--legacy-listen', local(outboundPort))]);
  await checkChain('node', hashes.length);
  console.log(`ok  ${hashes.length} objects went old → proxy → new, after the proxy was killed`);

  await checkChain('outbound', hashes.length);
  const fetched = await startPython('fetch', outboundPort, 'end', hashes[0]!);
  assert.deepEqual(
    fetched.lines('block'),
    hashes.map((hash) => `block ${hash}`),
  );
  console.log(`ok  ${hashes.length} objects went new → proxy → old`);

  // python-cardano's transport and node modules have no listener for transactions.
  const wallet = new OldNode([], { magic: MAGIC });
  cleanups.push(() => wallet.stop());
  const connection = await wallet.dial(inboundPort);
  subscribe(connection);
  const [first, second] = readJson(fixtures, 'mainnet', 'epoch0-txs.json');
  const id = Buffer.from(first.txId, 'hex');
  assert.equal(await offerTransaction(connection, id, Buffer.from(first.txAuxCbor, 'hex')), 'accepted');
  await until('a transaction in the new node', async () => (await mempoolSize('node')) === 1);
  await submitTransaction(join(directory, 'node', 'node.socket'), MAGIC, Buffer.from(second.txAuxCbor, 'hex'));
  await until('a transaction in the old node', () => wallet.transactions.length > 0);
  assert.deepEqual(wallet.transactions.map(toHex), [second.txAuxCbor]);
  console.log('ok  a transaction crossed each way');
} finally {
  await Promise.all(cleanups.map((cleanup) => cleanup()));
}

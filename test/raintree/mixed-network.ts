import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { choosePorts, type NodePorts } from '../../local-network/ports.ts';
import { BIN, until } from '../support/command.ts';
import { RunningProcess } from '../support/running-command.ts';
import { usesTree } from './tree-metrics.ts';

const VALIDATORS = 7;
/** Indexes of the nodes. The one that joins is not in the genesis. */
const RELEASED = [0, 1];
const LEAVING = 6;
const JOINING = 7;
const STAKE = '15000pokt';
/** Eight nodes and their databases start at once, which can starve a thread for longer than the default allows. */
const SUPERVISION = { stall_timeout_ms: 60_000 };
const LIMIT_MS = 180_000;

interface Member {
  readonly bin: string;
  readonly home: string;
  readonly key: { readonly address: string; readonly public_key: string; readonly path: string };
  readonly ports: NodePorts;
}

/**
 * Runs seven validators on protocol version 1, two of them of an earlier release and the others with `p2p.tree:
 * always`, while an eighth joins and one leaves.
 * @param releasedBin the `bin/potoroo` of that release. It writes the genesis and all homes
 */
export async function checkMixedNetwork(releasedBin: string): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-mixed-'));
  console.log(`homes and logs are in ${directory}`);
  const members = await createHomes(directory, releasedBin);
  const nodes = members.map(
    ({ bin, home }) => new RunningProcess([process.execPath, bin, 'start', '--home', home], { log: `${home}.log` }),
  );
  try {
    await changeValidators(members);
    await checkMembers(members);
  } finally {
    await Promise.all(nodes.map((node) => node.end()));
  }
  rmSync(directory, { recursive: true });
}

async function changeValidators(members: readonly Member[]): Promise<void> {
  const [joining, leaving] = [members[JOINING]!, members[LEAVING]!];
  // Every validator leads once in each phase.
  const runPast = async (height: number, phase: string): Promise<void> => {
    const goal = height + members.length + 1;
    await until(phase, async () => Math.min(...(await Promise.all(members.map(heightOf)))) >= goal, LIMIT_MS);
    console.log(`${phase}: all nodes are at height ${goal}`);
  };
  const send = async (...args: string[]): Promise<number> =>
    Number((await command(BIN, 'validator', ...args, '--node', urlOf(joining), '--wait')).height);
  await runPast(0, 'seven validators');
  await runPast(await send('stake', joining.key.path, STAKE, `127.0.0.1:${joining.ports.p2p}`), 'one has joined');
  await runPast(await send('unstake', leaving.key.path), 'one has left');
}

async function checkMembers(members: readonly Member[]): Promise<void> {
  for (const [index, { bin, ports }] of members.entries()) {
    assert.equal(await usesTree(`http://127.0.0.1:${ports.metrics}`), bin === BIN, `node ${index + 1}`);
  }
}

async function createHomes(directory: string, releasedBin: string): Promise<Member[]> {
  const allPorts = await choosePorts(JOINING + 1, []);
  const members = await Promise.all(
    allPorts.map(async (ports, index): Promise<Member> => {
      const home = join(directory, `node-${index + 1}`);
      const key = await command(releasedBin, 'keys', 'create', '--name', 'validator', '--home', home, '--unencrypted');
      return { bin: RELEASED.includes(index) ? releasedBin : BIN, home, key, ports };
    }),
  );
  const genesis = join(directory, 'genesis.json');
  const entries = members.flatMap(({ key, ports }, index) => [
    `--account=${key.address}=150000pokt`,
    ...(index < VALIDATORS ? [`--validator=${key.public_key}@127.0.0.1:${ports.p2p}`] : []),
  ]);
  await command(releasedBin, 'genesis', genesis, '--chain-id', 'mixed', ...entries);
  const addresses = members.map(({ ports }) => `/ip4/127.0.0.1/tcp/${ports.p2p}`);
  await Promise.all(
    members.map(({ home }) => command(releasedBin, 'init', '--home', home, '--genesis', genesis, '--unencrypted')),
  );
  for (const [index, { bin, home, ports }] of members.entries()) {
    const file = join(home, 'config.json');
    const p2p = {
      listen: [addresses[index]],
      peers: addresses.slice(0, index),
      ...(bin === BIN && { tree: 'always' }),
    };
    const config = { p2p, rpc: { port: ports.rpc }, telemetry: { port: ports.metrics }, supervision: SUPERVISION };
    writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), ...config }));
  }
  return members;
}

async function command(bin: string, ...args: string[]) {
  const { stdout } = await promisify(execFile)(process.execPath, [bin, ...args, '--json'], { timeout: LIMIT_MS });
  return JSON.parse(stdout);
}

function urlOf({ ports }: Member): string {
  return `http://127.0.0.1:${ports.rpc}`;
}

/** Zero while the node does not respond. */
async function heightOf(member: Member): Promise<number> {
  const response = await fetch(`${urlOf(member)}/v1/query/height`).catch(() => undefined);
  return ((await response?.json()) as { height?: number } | undefined)?.height ?? 0;
}

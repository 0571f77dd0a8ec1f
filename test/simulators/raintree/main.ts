/** The scenario `raintree`. See README.md. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { BAD_INPUTS, HEAVY_BAD_INPUTS, sendBadInput } from './faulty-validator.ts';
import { SocketMesh } from './sockets.ts';
import { checkTargets, FAULTS } from './targets.ts';

const USAGE = 'usage: npm run test:e2e -- raintree -- [targets] [sockets] [floods]';
const SEEDS_BY_NODES = [
  [27, 100],
  [100, 100],
  [1_000, 10],
  [10_000, 2],
] as const;
const FLOOD_ROUNDS = 8;
/** A round sends more than 5 MB. */
const MAX_GROWTH_MB = 5;

const CHECKS: Readonly<Record<string, () => void | Promise<void>>> = {
  targets: checkAllTargets,
  sockets: checkSockets,
  floods: checkFloods,
};

const args = process.argv.slice(2);
if (args.length > 0 && args.every((name) => Object.hasOwn(CHECKS, name))) {
  for (const name of args) await CHECKS[name]!();
} else {
  console.error(USAGE);
  process.exitCode = 2;
}

function checkAllTargets(): void {
  for (const [nodes, seeds] of SEEDS_BY_NODES) {
    for (const faults of FAULTS)
      console.log(JSON.stringify({ nodes, ...faults, ...checkTargets(nodes, faults, seeds) }));
  }
}

async function checkSockets(): Promise<void> {
  await using mesh = await SocketMesh.start(16, 'auto');
  const healthy = await mesh.broadcast(500_000);
  console.log(JSON.stringify({ killed: 0, ...healthy }));
  assert.ok(healthy.reached === 15 && healthy.leader_copies <= 8);
  const faulty = await mesh.broadcast(500_000, 5);
  console.log(JSON.stringify({ killed: 5, ...faulty }));
  assert.equal(faulty.reached, 10);
}

/** The sender shares this process, so its memory counts too. */
async function checkFloods(): Promise<void> {
  await using mesh = await SocketMesh.startPair();
  const usedMb: number[] = [];
  for (let round = 1; round <= FLOOD_ROUNDS; round++) {
    for (const input of [...BAD_INPUTS, ...HEAVY_BAD_INPUTS]) await sendBadInput(mesh.hosts[1]!, input);
    assert.equal((await mesh.broadcast(1_000)).reached, 1);
    usedMb.push(await measureMemoryMb());
    console.log(`round ${round}: ${usedMb.at(-1)!.toFixed(1)} MB of heap and buffers`);
  }
  assert.ok(usedMb.at(-1)! - usedMb[1]! < MAX_GROWTH_MB, 'memory grew');
}

async function measureMemoryMb(): Promise<number> {
  // Buffers are freed some time after the collection that finds them.
  for (let pass = 0; pass < 2; pass++) {
    gc!();
    await sleep(200);
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return (heapUsed + arrayBuffers) / 1e6;
}

import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { getHealth } from '#api/routes/node.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import type { NodeConfigInput } from '#config/schema.ts';
import { TransactionSource } from '#load/generator/transactions.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { findContradictions } from '#test/crashes/kill-sweep/checker.ts';
import { SweepNetwork } from '#test/crashes/kill-sweep/network.ts';
import { Follower } from '#test/crashes/kill-sweep/statements.ts';
import { openSql } from '#test/support/checks/chain-audit.ts';
import { loadKeysOf } from '#test/support/checks/load.ts';
import { potoroo, potorooJson, until } from '#test/support/command.ts';
import { createNode, type TestNode } from '#test/support/networks/test-node.ts';

/** The round timeout. Rounds fail until the twins lead one. */
const TIMEOUT_MS = 2_000;
const LIMIT_MS = 120_000;

let stage: SweepNetwork;
/** A second node with the key of node 1. Both start with an empty safety record. */
let twin: TestNode;
let clients: readonly NodeClient[];

// No block is decided before both have proposed. A twin that missed one would stop, because its record would lack a vote.
before(async () => {
  stage = await SweepNetwork.open({ timeoutMs: TIMEOUT_MS, awaitsDoubleSign: true });
  const { network, victim } = stage;
  const home = twinHome('twin');
  // Its operator wrongly confirms that there is no other signer.
  await potorooJson('signer', 'accept', '--home', home, '--sole-signer', '--unsigned-from', '1');
  const status = { ...victim, home, log: join(home, 'node.log') };
  twin = createNode('shared', { status, note: console.error, changed: () => undefined });
  await Promise.all([network.control('start', 1), twin.start()]);
  clients = await Promise.all([victim.home, home].map(inRounds));
});

after(async () => {
  for (const client of clients ?? []) client.close();
  await twin?.stop();
  await stage?.close();
});

/** A client of this home's node, once it takes part in consensus with a quorum. */
async function inRounds(home: string): Promise<NodeClient> {
  const { rpcAddress } = homeLayout(home);
  const url = await until('it serves', () =>
    existsSync(rpcAddress) ? readFileSync(rpcAddress, 'utf8').trim() : undefined,
  );
  const client = new NodeClient(url);
  await until('it takes part', async () => {
    const { sync_state, reasons } = await client.call(getHealth);
    return sync_state === 'pacemaker' && !reasons.some((one) => one.startsWith('validators:'));
  });
  return client;
}

/** Each call submits one transaction to both twins at once. If they lead, each proposes its own block. */
function transactions(): () => Promise<void> {
  const source = new TransactionSource(loadKeysOf(stage.network.layout));
  return async () => {
    const { bytes: rawHexBytes } = source.next(0n);
    await Promise.all(
      clients.map((client) => client.postJson('/v1/client/broadcast_tx_sync', { raw_hex_bytes: rawHexBytes })),
    );
  };
}

/** A second home with the validator's key, its own node key and its own tables, as on another machine. */
function twinHome(name: string, change: NodeConfigInput = {}): string {
  const { victim, network } = stage;
  const original = homeLayout(victim.home);
  const twin = homeLayout(join(network.directory, name));
  mkdirSync(twin.keys, { recursive: true, mode: 0o700 });
  mkdirSync(twin.signer, { mode: 0o700 });
  cpSync(original.validatorKey, twin.validatorKey);
  cpSync(original.genesis, twin.genesis);
  const config = JSON.parse(readFileSync(original.config, 'utf8')) as NodeConfigInput;
  const own: NodeConfigInput = {
    ...config,
    database: { ...config.database, schema: name },
    p2p: { ...config.p2p, listen: ['/ip4/127.0.0.1/tcp/0'] },
    rpc: { port: 0 },
    telemetry: { port: 0 },
    ...change,
  };
  writeFileSync(twin.config, JSON.stringify(own), { mode: 0o600 });
  return twin.home;
}

test('twins with separate safety records cannot be refused: double-signing slashes and pauses the validator', async () => {
  const { network, statements, genesis, victim } = stage;
  const other = network.node(2);
  const { url, schema } = loadConfig(other.home).database;
  const sql = openSql(url);
  const asStaked = async () => {
    const [row] = await sql<{ staked: string; paused: string }[]>`
      select staked_amount::text as staked, paused_height::text as paused
      from ${sql(schema)}.v_actors where address = ${victim.address}`;
    return row!;
  };
  const staked = BigInt((await asStaked()).staked);
  const submit = transactions();
  try {
    const punished = await until(
      'the validator is paused',
      async () => {
        await submit();
        const row = await asStaked();
        return Number(row.paused) >= 0 ? row : undefined;
      },
      LIMIT_MS,
    );
    assert.ok(BigInt(punished.staked) < staked, 'a part of the stake is burned');
    const { contradictions } = await findContradictions(statements, genesis, victim.address);
    assert.ok(contradictions.length > 0);
    for (const { address } of contradictions) assert.equal(address, victim.address);
    // The others are a quorum, and continue without it.
    const follower = new Follower(statements, other.address);
    follower.mark();
    await network.advanceUntil('they vote', () => follower.votesAfter(BigInt(punished.paused) + 2n, 0), { via: 2 });
    follower.close();
  } finally {
    await sql.end();
  }
});

test('a second home that shares the safety record is refused', async () => {
  const home = twinHome('sharing', { signer: { record_file: loadConfig(stage.victim.home).signer.record_file } });
  const { code, stderr } = await potoroo('start', '--home', home);
  assert.equal(code, 1);
  assert.match(stderr, /SIGNER_RECORD_LOCKED/);
});

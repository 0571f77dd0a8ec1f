/** Four founders follow the launch page with the installed package. Their nodes take themselves to be on a large machine. */
import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { suggestedOptions } from '#cli/testing/allowances.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { loadKey } from '#keys/keystore.ts';
import { sumMetric } from '#load/observer/exposition.ts';
import { Client } from '#sdk/client.ts';
import { BATCH_RECIPIENT, BATCH_TRANSFERS, commitBatch } from '#test/support/checks/signature-pool.ts';
import { until } from '#test/support/command.ts';
import { fetchText } from '#test/support/http.ts';
import type { RunningProcess } from '#test/support/running-command.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { awaitReady, NODE_ENVIRONMENT, START_MS } from '../network.ts';
import { BUILD, blockOf, type Founder, fieldOf, prepareFounders } from './page.ts';

const STAKE = 1_000_000_000_000n;
const LOAD_ROUNDS = 2;
const LOG_TAIL_CHARACTERS = 4_000;

interface Node extends Founder {
  readonly command: RunningProcess;
  readonly client: Client;
  readonly rpc_url: string;
  readonly metrics_url: string;
}

export async function checkLaunch(env: NodeJS.ProcessEnv, context: ScenarioContext): Promise<void> {
  const founders = await step('each founder makes a key and an entry', () =>
    prepareFounders(join(context.directory, 'launch'), { ...env, ...NODE_ENVIRONMENT }),
  );
  const hash = await step('each builds the same genesis file', () => build(founders));
  const nodes = await step('their nodes find each other', () => start(founders, hash, context));
  const [acme, ...others] = nodes as [Node, ...Node[]];
  const { client } = others[0]!;
  const variables = { NODE: client.url, VALIDATOR: acme.validator };

  await step('a founder pays, and takes a delegation', async () => {
    await acme.computer.paste(blockOf('Pay and delegate'), variables);
    const { outputAddr, delegatedTokens = 0n, commission } = (await client.actor('validator', acme.validator))!;
    assert.deepEqual([outputAddr, commission], [acme.output, 1_000]);
    assert.ok(delegatedTokens >= 100_000_000n);
  });
  await step('each validator commits transfers, and verifies them on pool threads', () => checkLoad(nodes));
  await step(
    'after the validator key is deleted, the output key edits the profile and gets the stake back',
    async () => {
      await stop(acme);
      rmSync(acme.server.directory, { recursive: true });
      await acme.computer.paste(
        'potoroo validator profile acme --validator $VALIDATOR --commission 5% --node $NODE --wait',
        variables,
      );
      await acme.computer.paste(blockOf('If you lose the server'), variables);
      await until('the stake is returned', async () => (await client.balance(acme.output)) > STAKE, START_MS);
    },
  );
  await step('the others agree, and stop without having restarted an actor', async () => {
    const height = await client.height();
    for (const node of others) {
      await until(`block ${height} on ${node.name}`, async () => (await node.client.height()) >= height);
      assert.deepEqual(await node.client.block({ height }), await client.block({ height }));
    }
    await Promise.all(others.map(stop));
  });
  await step('they launch again, and pay within a short window', () => relaunch(others, context));
}

/** The page's network file, for a launch that begins at once. */
function networkFile(): string {
  return blockOf(BUILD, 'yaml').replace(/genesis_time: \d+/, 'genesis_time: 2020');
}

async function relaunch(stopped: readonly Node[], context: ScenarioContext): Promise<void> {
  const [{ server: first, computer, rpc_url, validator }] = stopped as [Node];
  first.write('network.yaml', `${networkFile().replace('example-1', 'example-2')}tx_window_blocks: 50\n`);
  const HASH = fieldOf(await first.paste(`${blockOf(BUILD).trim()} --out genesis-2.json`), 'genesis_sha256');
  for (const { server } of stopped) {
    server.write('genesis-2.json', readFileSync(join(first.directory, 'genesis-2.json'), 'utf8'));
    await server.paste(blockOf('Launch again'), { HASH, NODE_HOME: '.potoroo' });
  }
  const nodes = stopped.map((node) => ({ ...node, command: startService(node, context) }));
  for (const node of nodes) await awaitReady(node.command, node.rpc_url);
  const paid = await computer.paste(`potoroo account send acme ${validator} 1gem --node ${rpc_url} --wait`);
  assert.match(paid, /committed/);
  const client = new Client(rpc_url);
  assert.deepEqual([(await client.block()).networkId, await client.balance(BATCH_RECIPIENT)], ['example-2', 0n]);
  await Promise.all(nodes.map(stop));
}

/** Runs the command of the systemd unit. */
function startService({ name, server }: Founder, context: ScenarioContext): RunningProcess {
  const command = server.start('potoroo start');
  context.defer(() => command.end());
  context.onFailure(() => `${name}:\n${command.output.slice(-LOG_TAIL_CHARACTERS)}`);
  return command;
}

async function build(founders: readonly Founder[]): Promise<string> {
  const hashes = new Set<string>();
  let options: string | undefined;
  for (const { name, server, output: outputAddress, validator } of founders) {
    server.write('network.yaml', networkFile().replace('14 days', '3 seconds'));
    // The first founder's options work for all.
    options ??= suggestedOptions(await server.paste(`${blockOf(BUILD).trim()} 2>&1 || true`));
    const output = await server.paste(`${blockOf(BUILD).trim()} ${options}`);
    assert.deepEqual(output.match(/(?<=(?:warning|allowed \w+): )\S+/g), [
      'validator_max_evidence_age_in_blocks',
      'validator_unstaking_blocks',
    ]);
    assert.match(output, new RegExp(`^${name} +${validator} .*^${name} [^\\n]* ${outputAddress}$`, 'ms'));
    hashes.add(fieldOf(output, 'genesis_sha256'));
  }
  assert.equal(hashes.size, 1);
  return [...hashes][0]!;
}

async function start(founders: readonly Founder[], hash: string, context: ScenarioContext): Promise<Node[]> {
  const nodes: Node[] = [];
  for (const founder of founders) {
    const output = await founder.server.paste(blockOf('4. Create the home'), { HASH: hash });
    const shown = ['genesis_sha256', 'peers', 'listen'].map((name) => fieldOf(output, name));
    assert.deepEqual(shown, [hash, '3', `/ip4/127.0.0.1/tcp/${founder.port}`]);
    const command = startService(founder, context);
    const rpc_url = fieldOf(output, 'rpc_url');
    const { port } = loadConfig(join(founder.server.directory, '.potoroo')).telemetry;
    nodes.push({ ...founder, command, client: new Client(rpc_url), rpc_url, metrics_url: `http://127.0.0.1:${port}` });
  }
  for (const { command, rpc_url } of nodes) await awaitReady(command, rpc_url);
  return nodes;
}

/** Each validator gets batches of transfers. Its metrics must count at least as many signatures on pool threads. */
async function checkLoad(nodes: readonly Node[]): Promise<void> {
  const { computer, name } = nodes[1]!;
  const { seed } = await loadKey(join(homeLayout(join(computer.directory, '.potoroo')).keys, `${name}.json`));
  let pooled: number[] = [];
  for (let round = 1; round <= LOAD_ROUNDS; round++) {
    pooled = await Promise.all(nodes.map((node) => commitBatch(node, seed, round * BATCH_TRANSFERS)));
  }
  const transfers = BigInt(nodes.length * LOAD_ROUNDS * BATCH_TRANSFERS);
  for (const { client } of nodes) {
    await until(
      `${transfers} transfers on ${client.url}`,
      async () => (await client.balance(BATCH_RECIPIENT)) === transfers,
    );
  }
  console.log(`       ${transfers} transfers; signatures on pool threads: ${pooled.join(', ')}`);
}

async function stop({ command, metrics_url }: Node): Promise<void> {
  assert.equal(sumMetric(await fetchText(`${metrics_url}/metrics`), 'potoroo_actor_restarts_total'), 0);
  assert.doesNotMatch(command.output, /output_addresses/);
  assert.equal(await command.end('SIGINT'), 0, command.output);
}

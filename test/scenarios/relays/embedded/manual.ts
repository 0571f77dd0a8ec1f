/** Sets up a servicer, a gateway and a fisherman with the commands of docs/relays, on the built product. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readHistory } from '#actors/pocket/fisherman/io/history-file.ts';
import { homeLayout } from '#config/home-layout.ts';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { retryUntil } from '#test/support/command.ts';
import { fetchText } from '#test/support/http.ts';
import { STALL_MS } from '#test/support/networks/heights.ts';
import { codeBlocks, PATH_WITH_POTOROO } from '#test/support/pages.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import type { RelayChain } from '../relay-chain.ts';
import { gatewayUrl } from './node.ts';

/** The blocks of a page in docs/relays that set up and start a relay role. */
function readRecipe(page: string, metricsPort: number): { variables: string; commands: string } {
  const blocks = codeBlocks(join('docs', 'relays', page), 'sh');
  const commands = blocks.get('Set up')!.replace('"node_url"', `"metrics_port": ${metricsPort}, $&`);
  return { variables: blocks.get('Before you start')!, commands: commands.replace(/^potoroo \w+ start/m, 'exec $&') };
}

function startShell({ directory, defer }: Fixture, script: string, variables = {}): RunningProcess {
  const env = { ...process.env, ...variables, HOME: directory, PATH: PATH_WITH_POTOROO };
  const shell = new RunningProcess(['sh', '-ec', script], { cwd: directory, env });
  defer(() => shell.end());
  return shell;
}

async function checkServicerAndGateway(fixture: Fixture, chain: RelayChain): Promise<void> {
  const { network } = chain;
  const [servicerPort, gatewayPort, ...metricsPorts] = await chooseAdditionalPorts([], 4);
  const shells = ['servicer.md', 'gateway.md'].map((page, i) => {
    const { variables, commands } = readRecipe(page, metricsPorts[i]!);
    // No other servicer has this service.
    const script = `${variables}SERVICE=0021\n${commands}`
      .replaceAll(/\b8900\b/g, `${servicerPort}`)
      .replaceAll(/\b8800\b/g, `${gatewayPort}`);
    return startShell(fixture, script);
  });
  for (const [i, role] of ['servicer', 'gateway'].entries()) {
    const hasMetrics = async () =>
      (await fetchText(`http://127.0.0.1:${metricsPorts[i]}/metrics`)).includes(`potoroo_${role}_`);
    await retryUntil(`the ${role}'s metrics`, hasMetrics, STALL_MS, () => shells[i]!.assertRunning());
  }
  await chain.nextSession();
  const url = `http://127.0.0.1:${gatewayPort}/v1/0021/v1/query/height`;
  const isServed = async () => /"height"/.test(await fetchText(url));
  await network.until('a relay through the new gateway', isServed);

  const gatewayShell = shells[1]!;
  const file = join(fixture.directory, 'gateway', 'config.json');
  const { gateway } = JSON.parse(readFileSync(file, 'utf8'));
  writeFileSync(file, JSON.stringify({ gateway: { ...gateway, cors_origins: 5 } }));
  gatewayShell.child.kill('SIGHUP');
  await gatewayShell.waitForOutput(/gateway.cors_origins is 5.*keeping the previous/);
  assert.ok(await isServed());
  const examples = codeBlocks('docs/relays/gateway.md', 'json');
  const application = { ...JSON.parse(examples.get('Add API keys')!), ...gateway.applications[0] };
  writeFileSync(file, JSON.stringify({ gateway: { ...gateway, applications: [application] } }));
  gatewayShell.child.kill('SIGHUP');
  await network.until('the reload', async () => (await fetch(url)).status === 401);
  const isServedWithKey = async () => (await fetch(url, { headers: { 'x-api-key': application.api_keys[0] } })).ok;
  await network.until('a relay with the API key', isServedWithKey);
  await Promise.all(shells.map((shell) => shell.end()));
}

async function checkFisherman(fixture: Fixture, chain: RelayChain): Promise<void> {
  const { relays, governance, nodes } = chain.network.status;
  const [metricsPort] = await chooseAdditionalPorts([], 1);
  const shell = startShell(fixture, readRecipe('fisherman.md', metricsPort!).commands, {
    NODE: nodes[0]!.rpc_url,
    OWNER: governance!.owner,
    APPLICATION: relays!.gateway.address,
    GATEWAY: gatewayUrl(chain),
  });
  const { home, reports } = homeLayout(join(fixture.directory, 'fisherman'));
  const readUrl = (): string => readFileSync(join(home, 'run', 'fisherman-metrics.url'), 'utf8').trim();
  const isReady = async () => (await fetch(`${readUrl()}/health?ready`)).ok;
  await retryUntil("the fisherman's readiness probe", isReady, STALL_MS, () => shell.assertRunning());
  assert.equal(readUrl(), `http://127.0.0.1:${metricsPort}`);
  await chain.nextSession();
  await chain.advanceUntil('samples of the new fisherman', () => {
    shell.assertRunning();
    return readHistory(reports).open.some(({ correct }) => correct > 0);
  });
  await shell.end();
}

export async function checkManual(fixture: Fixture, chain: RelayChain): Promise<void> {
  await checkServicerAndGateway(fixture, chain);
  await checkFisherman(fixture, chain);
}

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { genesisText } from '#actors/byron/chain/testing/fixtures.ts';
import { readTopology } from '#actors/byron/network/core/topology.ts';
import { loadByronConfig } from '#config/byron.ts';
import { homeLayout } from '#config/home-layout.ts';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { outputOf, potoroo } from '#test/support/command.ts';
import { codeBlocks, PATH_WITH_POTOROO } from '#test/support/pages.ts';

/** Three nodes start, which takes tens of seconds on a loaded machine. */
const LIMIT_MS = 200_000;

const directory = temporaryDirectory();

it('the proxy of docs/byron.md works as printed, apart from a free port in place of 13000', async () => {
  const [port] = await chooseAdditionalPorts([], 1);
  const commands = codeBlocks('docs/byron.md', 'sh').get('Run a proxy')!.replaceAll(':13000', `:${port}`);
  const script = `set -eu
trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT
${commands}
wait`;
  const env = { ...process.env, PATH: PATH_WITH_POTOROO };
  const stdout = await outputOf(['bash', '-c', script], { cwd: directory, env, timeout: LIMIT_MS });
  assert.match(stdout, /^block {2}block 4 /m);
});

it('byron init writes a home that the node reads, and never overwrites one', async () => {
  const [home, genesis] = [join(directory, 'home'), join(directory, 'genesis.json')];
  writeFileSync(genesis, genesisText());
  const init = (...more: string[]) => potoroo('byron', 'init', '--home', home, '--genesis', genesis, ...more);
  const invalid = await init('--peer', '127.0.0.1');
  assert.equal(invalid.code, 2);
  assert.match(invalid.stderr, /HOST:PORT/);

  const peers = ['LocalHost:1', '[::1]:2', 'localhost:1'].flatMap((peer) => ['--peer', peer]);
  const made = await init(...peers, '--port', '7', '--json');
  assert.equal(made.code, 0, made.stderr);
  const { genesis_hash, signatureShare, network } = loadByronConfig(homeLayout(home));
  assert.deepEqual([genesis_hash, signatureShare, network.port], [JSON.parse(made.stdout).genesis_hash, 0.22, 7]);
  assert.deepEqual(readTopology(readFileSync(network.topology_file, 'utf8')).local[0]?.accessPoints, [
    { address: 'localhost', port: 1 },
    { address: '::1', port: 2 },
  ]);
  assert.match((await init()).stderr, /HOME_EXISTS/);
});

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { it } from 'node:test';
import { delegateOf, genesisText } from '#actors/byron/chain/testing/fixtures.ts';
import { cardanoCliKey } from '#actors/byron/forge/testing/cardano-cli-key.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { BIN, until } from '#test/support/command.ts';
import { commandLines } from '#test/support/pages.ts';
import { RunningProcess } from '#test/support/running-command.ts';

const CONFIGURATION = `ByronGenesisFile: genesis.json
Protocol: RealPBFT
RequiresNetworkMagic: RequiresMagic
hasPrometheus: 0
hasEKG: 0
TraceChainDb: True
`;

it("a Byron node forges with cardano-node's files and flags, as the manual shows", { timeout: 120_000 }, async () => {
  const directory = temporaryDirectory();
  const genesis = JSON.parse(genesisText());
  genesis.startTime = Math.floor(Date.now() / 1_000);
  genesis.blockVersionData.slotDuration = '100';
  const files = {
    'configuration.yaml': CONFIGURATION,
    'genesis.json': JSON.stringify(genesis),
    'topology.json': '{"Producers": []}',
    'delegate-keys.000.key': cardanoCliKey(delegateOf(0)),
    'delegation-cert.000.json': JSON.stringify(Object.values(genesis.heavyDelegation)[0]),
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(directory, name), content, { mode: 0o600 });
  const command = commandLines('docs/byron.md').find((line) => line.includes('--signing-key'))!;
  const parameters = [BIN, ...command.split(/\s+/).slice(1), '--port', '0'];
  const node = new RunningProcess([process.execPath, ...parameters], { cwd: directory });
  try {
    await node.waitForOutput(/"forged a block"/);
    await node.waitForOutput(/"trace":"ChainDB"/);
    const nodeFile = join(directory, 'db.potoroo/run/node.json');
    await until('the addresses', async () => existsSync(nodeFile));
    const { address, metrics_url, ekg_url } = JSON.parse(readFileSync(nodeFile, 'utf8'));

    const metrics = await (await fetch(`${metrics_url}/metrics`)).text();
    for (const name of ['ChainDB_metrics_blockNum_int', 'metrics_blockNum_int', 'metrics_Forge_adopted_counter'])
      assert.match(metrics, new RegExp(`^cardano_node_${name}\\{.*\\} [1-9]`, 'm'));
    const ekg = JSON.parse(await (await fetch(ekg_url)).text()).cardano.node.metrics;
    assert(ekg.blockNum.int.val > 0 && ekg.Forge['node-is-leader'].int.val > 0);
    assert.deepEqual(await (await fetch(`${ekg_url}/cardano/node/metrics/txsInMempool/int`)).json(), {
      type: 'g',
      val: 0,
    });
    assert.equal((await fetch(`${ekg_url}/constructor`)).status, 404);

    // An invalid topology is not applied, and a valid one keeps the port that was picked.
    writeFileSync(join(directory, 'topology.json'), '{"peers": []}');
    node.child.kill('SIGHUP');
    await node.waitForOutput(/none of the keys/);
    writeFileSync(join(directory, 'topology.json'), '{}');
    node.child.kill('SIGHUP');
    await node.waitForOutput(new RegExp(`("address":"${address}".*){2}`, 's'));
    const socket = connect(Number(address.split(':')[1]), '127.0.0.1');
    await once(socket, 'connect');
    socket.destroy();
  } finally {
    await node.end('SIGINT');
  }
});

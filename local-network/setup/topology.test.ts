import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { readGenesis } from '#config/genesis-file.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { type LocalnetStatus, localnetLayout } from '../files.ts';
import { prepareNetwork } from './network.ts';
import { formatTopology } from './topology.ts';

/** For each node, the numbers of the nodes in that setting. */
function dialled({ nodes }: LocalnetStatus, setting: 'peers' | 'sentries'): string[] {
  const numberOf = (address: string) => nodes.find((node) => address.startsWith(`${node.p2p_address}/p2p/`))?.number;
  return nodes.map(({ home }) => loadConfig(home).p2p[setting].map(numberOf).join(' '));
}

test('a hidden validator dials only its sentries, and no other file has its address', async () => {
  const layout = localnetLayout(temporaryDirectory());
  const status = await prepareNetwork(layout, { validators: 3, sentries: true, fullNodes: 1 });
  const { nodes } = status;
  assert.deepEqual(
    nodes.map(({ role }) => role),
    ['validator', 'validator', 'hidden-validator', 'sentry', 'sentry', 'full-node'],
  );
  assert.equal(formatTopology(nodes), '3 validators, 2 sentries and 1 full node');
  assert.deepEqual(dialled(status, 'peers'), ['2 4 5', '1 4 5', '', '1 2 5', '1 2 4', '1 2 4 5']);
  assert.deepEqual(dialled(status, 'sentries'), ['', '', '4 5', '', '', '']);
  const hidden = nodes[2]!;
  assert.deepEqual(
    nodes.map(({ home }) => loadConfig(home).p2p.private_peers),
    [[], [], [], [hidden.address], [hidden.address], []],
  );
  const { validators } = readGenesis(homeLayout(hidden.home).genesis).genesis;
  assert.deepEqual(
    validators.map(({ serviceUrl }) => serviceUrl).sort(),
    [0, 1, 3].map((index) => `127.0.0.1:${nodes[index]!.ports.p2p}`).sort(),
  );
  assert.deepEqual(await prepareNetwork(layout, {}), status);
  assert.deepEqual(await prepareNetwork(layout, { sentries: true, fullNodes: 1 }), status);
  await assert.rejects(prepareNetwork(layout, { fullNodes: 0 }), /created with --full-nodes 1\./);
});

test('the only validator of a network can be hidden', async () => {
  const status = await prepareNetwork(localnetLayout(temporaryDirectory()), { validators: 1, sentries: true });
  assert.deepEqual(dialled(status, 'peers'), ['', '3', '2']);
  assert.deepEqual(dialled(status, 'sentries'), ['2 3', '', '']);
});

test('a network of public validators keeps the files of earlier releases, and gains no nodes', async () => {
  const layout = localnetLayout(temporaryDirectory());
  await prepareNetwork(layout, { validators: 2, fullNodes: 0 });
  assert.doesNotMatch(readFileSync(layout.status, 'utf8'), /"role"/);
  assert.doesNotMatch(readFileSync(homeLayout(layout.home(2)).config, 'utf8'), /"sentries"|"private_peers"/);
  const code = 'LOCALNET_MISMATCH';
  await assert.rejects(prepareNetwork(layout, { fullNodes: 1 }), { code, message: /--full-nodes 0\./ });
  await assert.rejects(prepareNetwork(layout, { sentries: true }), { code, message: /not with --sentries/ });
});

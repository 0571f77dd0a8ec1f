import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { PORTS } from '../core/names.ts';
import type { Pod } from '../core/observation.ts';
import type { Network } from '../core/resource.ts';
import { Chain } from './chain.ts';

/** The port is fixed, so the node has a loopback address of its own. Only Linux has those. */
const POD_IP = '127.39.0.1';

test("the chain is read only from a node with the network's genesis file", {
  skip: process.platform !== 'linux',
}, async (t) => {
  const paths = new Set<string | undefined>();
  const health = {
    live: true,
    ready: true,
    degraded: false,
    reasons: [],
    height: 1_000_000,
    peers: 1,
    syncing: false,
    sync_state: 'synced',
    block_time: '',
    network_id: 'test',
    address_prefix: 'poto',
  };
  const node = createServer(({ url }, response) => {
    paths.add(url);
    response.writeHead(200, { etag: '"ours"' }).end(JSON.stringify(health));
  });
  await once(node.listen(PORTS.rpc, POD_IP), 'listening');
  t.after(() => node.close().closeAllConnections());
  const objects = new Map([[1, { pod: { ip: POD_IP, isTerminating: false } as Pod }]]);
  for (const genesisHash of ['theirs', 'ours']) {
    const network = {
      metadata: { name: 'ours' },
      spec: { genesis: {} },
      status: { journal: { members: [{ id: 1 }], height: 0n, genesisHash } },
    } as Network;
    await new Chain(network, objects, '00'.repeat(32), new Map()).observe();
    assert.equal(paths.has('/v1/query/blocks'), genesisHash === 'ours');
  }
});

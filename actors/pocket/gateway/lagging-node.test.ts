import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '#test/support/command.ts';
import { LaggingBalancer } from '#test/support/relays/lagging-balancer.ts';
import { StandInNode } from '#test/support/relays/relay-node.ts';
import { RelayWorld } from '#test/support/relays/relay-world.ts';
import { readReadiness } from './testing/three-servicers.ts';

test('a gateway and a servicer use the current session, although one node is a session behind', async (t) => {
  const [world, lagging] = [await RelayWorld.start(t), await StandInNode.start()];
  Object.assign(lagging, { height: 12, ageMs: 7_200_000 });
  const start = async (): Promise<string> => {
    const balancer = await LaggingBalancer.start(world.node.url, lagging.url);
    // A servicer and its miner poll in turn.
    balancer.syncedRepeats = 2;
    world.defer(() => balancer.stop());
    return balancer.url;
  };
  world.defer(() => lagging.stop());
  const backend = await world.backend((_request, response) => response.end('served'));
  const servicer = await world.servicer(1, backend, { node_url: await start() });
  await until('the servicer', async () => (await fetch(`${servicer.url}/v1/ready`)).ok);
  const gateway = await world.gateway({ node_url: await start() });
  await until('the height', async () => (await readReadiness(gateway, '/0099')).node.height === world.node.height);

  const response = await fetch(`${gateway}/v1/0021/`);
  assert.deepEqual([response.status, await response.text()], [200, 'served']);
  assert.equal(lagging.queries.get('/v1/client/get_session'), 2, 'each role first reached the node that is behind');
});

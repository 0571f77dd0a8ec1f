import assert from 'node:assert/strict';
import { setMaxListeners } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { PeerList } from '#actors/pocket/p2p/core/peer-control.ts';
import { getBlock } from '#api/routes/blocks.ts';
import { sumMetric } from '#load/observer/exposition.ts';
import { AdminClient } from '#nodes/admin.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo, potorooJson } from '#test/support/command.ts';
import { floodWithGossip } from '#test/support/faults/gossip-flood.ts';
import { fetchText } from '#test/support/http.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { FaultyValidator, PACED_BLOCKS } from './missed-blocks.ts';

/** Commands that affect a whole network of four validators and a full node. It must restart no actor and lose nothing. */

const LIMIT_MS = 600_000;
/** To each port of a flooded node. */
const IDLE_CONNECTIONS = 200;

let network: TestNetwork;
let faulty: FaultyValidator | undefined;
/** The addresses of two funded accounts. */
let sender: string;
let recipient: string;

before(async () => {
  network = await TestNetwork.start(temporaryDirectory(), { validators: 4, fullNodes: 1, ...PACED_BLOCKS });
  [sender, recipient] = network.accounts as [string, string];
});

after(async () => {
  try {
    await network.assertAgreement();
    const actors = await Promise.all(network.nodes.map(({ home }) => new AdminClient(home).status()));
    const restarted = actors.flat().filter(({ restarts }) => restarts > 0);
    assert.deepEqual(restarted, []);
  } finally {
    await network?.stop();
    await faulty?.close();
  }
});

async function metric(number: number, name: string): Promise<number> {
  return sumMetric(await fetchText(`${network.node(number).metrics_url}/metrics`), name);
}

const run = (...parameters: string[]) => potoroo(...parameters, '--dir', network.directory);

/** Runs a command that sends a transaction, and waits for its commit. */
function commit(...parameters: string[]): Promise<{ hash: string; height: number; fee: string }> {
  return network.json(...parameters, '--wait');
}

describe('transactions', { timeout: LIMIT_MS, concurrency: true }, () => {
  it('a transfer is shown by all nodes, and one that is too large is rejected', async () => {
    const { hash, height } = await commit('account', 'send', sender, recipient, '4321upokt');
    await network.reaches(height);
    for (const number of network.numbers)
      assert.equal((await network.client(number).transaction(hash))?.height, BigInt(height));
    assert.match((await run('query', 'tx', hash)).stdout, new RegExp(`height +${height}`));
    const balance = async (at: number): Promise<bigint> =>
      BigInt(/\d+/.exec((await run('query', 'balance', recipient, '--height', `${at}`)).stdout)![0]);
    assert.equal((await balance(height)) - (await balance(height - 1)), 4_321n);
    const poor = await run('account', 'send', sender, recipient, `1${'0'.repeat(30)}upokt`);
    assert.equal(poor.code, 1);
    assert.match(poor.stderr, /TX_REFUSED.*INSUFFICIENT_FUNDS/);
  });

  it('a validator pauses, leaves the set at the next height, and unpauses', async () => {
    const [{ address }, key] = [network.node(3), network.home(3).validatorKey];
    const status = async () => {
      const list: { address: string; status: string }[] = await network.json('validator', 'list');
      return list.find((one) => one.address === address)?.status;
    };
    const header = async (height: number) => (await network.client(1).call(getBlock, { height })).block.block_header;
    await commit('account', 'send', sender, address, '1pokt', '--allow', 'ADDRESS_OF_VALIDATOR');
    const { stderr, code } = await run('validator', 'unpause', key, '--wait');
    assert.equal(code, 1);
    assert.match(stderr, /TX_REFUSED.*code 67: ACTOR_NOT_PAUSED/);

    const { height, fee } = await commit('validator', 'pause', key);
    assert.equal(fee, '10000');
    assert.equal(await status(), `paused at ${height}`);
    await network.reaches(await network.advanceTo(height + 4));
    const { val_set_hash, next_val_set_hash } = await header(height);
    assert.notEqual(val_set_hash, next_val_set_hash);
    assert.equal((await header(height + 1)).val_set_hash, next_val_set_hash);
    await commit('validator', 'unpause', key);
    assert.equal(await status(), 'active');
  });
});

describe('peers', { timeout: LIMIT_MS }, () => {
  it('a banned validator stays disconnected, and the chain continues', async () => {
    const peer = (...parameters: string[]) => potorooJson('peer', ...parameters, '--home', network.node(1).home);
    const { address } = network.node(2);
    const { until } = await peer('ban', address.toUpperCase());
    assert.equal(Math.round((Date.parse(until) - Date.now()) / 3_600_000), 24);
    assert.match(readFileSync(join(network.node(1).home, 'peer-rules.json'), 'utf8'), new RegExp(address));
    await network.reaches(await network.advance(4));
    const { peers, bans } = (await peer('list')) as PeerList;
    assert.deepEqual(bans, [{ peer: address, until, by: 'operator' }]);
    assert.ok(peers.every((one) => one.address !== address));
    await peer('unban', address);
    await network.until('the connection', async () => (await metric(1, 'potoroo_p2p_validators_proven')) === 3);
  });

  it('a validator that is flooded with invalid gossip and idle connections keeps committing', async (t) => {
    const { p2p_address, ports } = network.node(1);
    const [stop, violations] = [new AbortController(), await metric(1, 'potoroo_p2p_violations_total')];
    setMaxListeners(0, stop.signal);
    const flood = floodWithGossip(p2p_address, network.status.network_id, stop.signal);
    t.after(() => {
      stop.abort();
      return flood;
    });
    await network.until('the flood', async () => (await metric(1, 'potoroo_p2p_violations_total')) > violations);
    await network.reaches(await network.advance(4, { via: 1 }));
    for (let count = 0; count < IDLE_CONNECTIONS; count++) {
      for (const port of [ports.p2p, ports.rpc]) {
        connect({ port, host: '127.0.0.1', signal: stop.signal }).on('error', () => undefined);
      }
    }
    await network.reaches(await network.advance(4, { via: 1 }));
  });
});

describe('missed blocks', { timeout: LIMIT_MS }, () => {
  it('a validator reports each with its cause', async (t) => {
    faulty = await FaultyValidator.setUp(network);
    await faulty.test(t);
  });
});

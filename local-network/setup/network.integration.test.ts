import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { editConfig } from '#test/support/edit-config.ts';
import { localnetLayout, readStatus } from '../files.ts';
import { scaledTimeouts, slowdownOf } from './crowding.ts';
import { prepareNetwork } from './network.ts';

const newLayout = () => localnetLayout(temporaryDirectory());

/** Removes the peer id that each address must end in. */
function unpinned(addresses: readonly string[]): (string | undefined)[] {
  return addresses.map((address) => /^(.*)\/p2p\/12D3KooW\w+$/.exec(address)?.[1]);
}

test('a network is made on first use and kept afterwards', async () => {
  const layout = newLayout();
  const made = await prepareNetwork(layout, { validators: 3 });
  assert.equal(made.nodes.length, 3);
  const genesis = parseGenesis(readFileSync(join(layout.home(1), 'genesis.json'), 'utf8'));
  assert.equal(genesis.validators.length, 3);
  assert.ok(genesis.accounts.length > 100);
  const config = loadConfig(layout.home(2));
  assert.equal(config.rpc.port, made.nodes[1]!.ports.rpc);
  assert.deepEqual(
    unpinned(config.p2p.peers),
    [0, 2].map((index) => made.nodes[index]!.p2p_address),
  );
  assert.equal(statSync(layout.status).mode & 0o777, 0o600);
  const again = await prepareNetwork(layout, {});
  assert.deepEqual(again, made);
  for (const other of [{ validators: 4 }, { relays: false }]) {
    await assert.rejects(prepareNetwork(layout, other), { code: 'LOCALNET_MISMATCH' });
  }
  assert.throws(() => readStatus(newLayout()), { code: 'LOCALNET_MISSING' });
});

test('a network has a fisherman from protocol version 2, which samples other services only on request', async () => {
  const options = { validators: 1, services: { '0021': 'http://127.0.0.1:1' } };
  const [current, old] = [newLayout(), newLayout()];
  const sampled = () => Object.keys(loadConfig(current.home(1)).fisherman.services);
  await prepareNetwork(current, options);
  assert.deepEqual(sampled(), ['0001']);
  await prepareNetwork(current, { ...options, sampled: ['0021'] });
  assert.deepEqual(sampled().sort(), ['0001', '0021']);
  await assert.rejects(prepareNetwork(current, { ...options, sampled: ['0022'] }), { code: 'USAGE' });
  await prepareNetwork(old, { ...options, protocolVersion: 1 });
  assert.equal(loadConfig(old.home(1)).fisherman.enabled, false);
});

test('a network has only validators when relays are disabled, and stays that way', async () => {
  const layout = newLayout();
  const made = await prepareNetwork(layout, { validators: 2, relays: false });
  assert.equal(made.relays, undefined);
  const genesis = parseGenesis(readFileSync(join(layout.home(1), 'genesis.json'), 'utf8'));
  assert.deepEqual([genesis.servicers, genesis.applications], [[], []]);
  assert.equal(loadConfig(layout.home(1)).servicer.enabled, false);
  assert.deepEqual(await prepareNetwork(layout, {}), made);
});

test('a start replaces a port that is now in use, in every configuration', async () => {
  const layout = newLayout();
  const made = await prepareNetwork(layout, { validators: 2 });
  const taken = createServer().listen(made.nodes[0]!.ports.p2p, '127.0.0.1');
  await once(taken, 'listening');
  const again = await prepareNetwork(layout, {});
  taken.close();
  assert.notEqual(again.nodes[0]!.ports.p2p, made.nodes[0]!.ports.p2p);
  assert.deepEqual(unpinned(loadConfig(layout.home(2)).p2p.peers), [again.nodes[0]!.p2p_address]);
});

test('a start keeps configuration edits, except for the ports, peers and databases that it manages', async () => {
  const layout = newLayout();
  const made = await prepareNetwork(layout, { validators: 2 });
  const home = homeLayout(layout.home(1));
  const remote = `/ip4/127.0.0.1/tcp/1/p2p/12D3KooWK99VoVxNE7XzyBwXEzW7xhK7Gpv85r9F3V3fyKSUKPH5`;
  editConfig(home, (config) => ({
    ...config,
    signer: { remote },
    rpc: { ...config.rpc, port: 1, host: '0.0.0.0' },
    p2p: { ...config.p2p, peers: [] },
  }));
  await prepareNetwork(layout, {});
  const { signer, rpc, p2p } = loadConfig(layout.home(1));
  assert.deepEqual([signer.remote, rpc.host], [remote, '0.0.0.0']);
  assert.deepEqual([rpc.port, unpinned(p2p.peers)], [made.nodes[0]!.ports.rpc, [made.nodes[1]!.p2p_address]]);
  writeFileSync(home.config, '{"version": 1,');
  await assert.rejects(prepareNetwork(layout, {}), { code: 'CONFIG_UNREADABLE' });
  assert.equal(readFileSync(home.config, 'utf8'), '{"version": 1,', 'it is left for repair');
});

test('a start gives every node its own schema on one server', async () => {
  const layout = newLayout();
  await prepareNetwork(layout, { validators: 2, databaseUrl: 'postgresql://u:p@127.0.0.1/d' });
  const schemas = [1, 2].map((number) => loadConfig(layout.home(number)).database.schema);
  assert.equal(new Set(schemas).size, 2);
});

test('the database password appears only in owner-only files, and in no message', async () => {
  const layout = newLayout();
  const databaseUrl = 'POSTGRES://me:pa@ssword@127.0.0.1:1/chain';
  await prepareNetwork(layout, { validators: 1, databaseUrl });
  const { config, genesis } = homeLayout(layout.home(1));
  for (const file of [config, layout.status]) {
    assert.ok(readFileSync(file, 'utf8').includes(databaseUrl));
    assert.equal(statSync(file).mode & 0o777, 0o600, file);
  }
  assert.ok(!readFileSync(genesis, 'utf8').includes('ssword'));
  await assert.rejects(prepareNetwork(layout, { databaseUrl: 'postgres://other' }), {
    code: 'LOCALNET_MISMATCH',
    message: /^(?!.*ssword).*postgres:\/\/me@127\.0\.0\.1:1\/chain/,
  });
});

test('genesis entries of a new network are read as editors save them, and an error names their file', async () => {
  const layout = newLayout();
  const genesis = join(temporaryDirectory(), 'entries.json');
  const prepare = (entries: string | Buffer) => {
    writeFileSync(genesis, entries);
    return prepareNetwork(layout, { validators: 1, genesis });
  };
  for (const [entries, code, problem] of [
    ['{"vote_weight": stake}', 'LOCALNET_GENESIS', ': line 1, column 17'],
    ['[]', 'LOCALNET_GENESIS', ' is not a JSON object'],
    ['{"chain_id": "mine"}', 'LOCALNET_GENESIS', ' sets chain_id'],
    ['{"vote_weight": "much"}', 'GENESIS_INVALID', ': vote_weight is "much"'],
    ['{"leader_election": "dice"}', 'GENESIS_INVALID', ': leader_election is "dice"'],
  ] as const) {
    await assert.rejects(prepare(entries), { code, message: new RegExp(`^${genesis}${problem}`) });
    assert.ok(!existsSync(layout.status));
  }
  await prepare(Buffer.from('\ufeff{"leader_election": "sortition", "vote_weight": "stake"}\r\n', 'utf16le'));
  const made = parseGenesis(readFileSync(homeLayout(layout.home(1)).genesis, 'utf8'));
  assert.deepEqual([made.leaderElection, made.voteWeight], ['sortition', 'stake']);
  await assert.rejects(prepare('{}'), { code: 'LOCALNET_MISMATCH' });
});

test('only a network with more than four nodes per core gets longer timeouts', () => {
  assert.deepEqual(scaledTimeouts(slowdownOf(8, 2)), {});
  assert.deepEqual(scaledTimeouts(slowdownOf(16, 2)), {
    consensus: { timeout_ms: 8_000, resend_ms: 2_000 },
    supervision: { stall_timeout_ms: 20_000 },
  });
});

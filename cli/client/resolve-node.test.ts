// @own-process: it changes the environment.
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, it } from 'node:test';
import { homeLayout } from '#config/home-layout.ts';
import { createKey } from '#keys/keystore.ts';
import { nameAccounts } from '#local-network/account-names.ts';
import { localnetLayout, type NodeStatus, readStatus, writeStatus } from '#local-network/files.ts';
import { CodedError } from '#runtime/errors.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { withoutName } from './address.ts';
import { findKey, findNamedKey, keysDirectory, listNamedKeys } from './find-key.ts';
import { resolveHome, resolveNode, resolveNodeUrl, suggestLocalnet, type TargetFlags } from './resolve-node.ts';

describe('resolving the target node of a command', () => {
  /** A local network of two nodes, of which the second runs. */
  const dir = temporaryDirectory();
  /** The default home. */
  let own: string;

  beforeEach(() => {
    own = join(temporaryDirectory(), 'own');
    process.env.POTOROO_HOME = own;
    process.chdir(temporaryDirectory());
    const network = localnetLayout(dir);
    const node = (number: number, state: NodeStatus['state']): NodeStatus => {
      makeHome(network.home(number));
      const addresses = { rpc_url: `http://127.0.0.1:2000${number}`, metrics_url: '', p2p_address: '' };
      const rest = { pid: null, psql_url: null, log: '', ports: { rpc: 1, metrics: 1, p2p: 1 } };
      return { number, address: '', home: network.home(number), state, ...addresses, ...rest };
    };
    writeStatus(network, {
      version: 1,
      network_id: 'test',
      validators: 2,
      database_url: '',
      pid: null,
      control: null,
      nodes: [node(1, 'stopped'), node(2, 'running')],
    });
    publish(network.home(2), 'http://127.0.0.1:20002');
  });

  const makeHome = (home: string, config: object = {}): void => {
    mkdirSync(homeLayout(home).run, { recursive: true });
    writeFileSync(homeLayout(home).config, JSON.stringify(config));
  };
  const publish = (home: string, url: string): void => writeFileSync(homeLayout(home).rpcAddress, `${url}\n`);
  const refused = (flags: TargetFlags, code: string): void => assert.throws(() => resolveHome(flags), { code });

  it('defaults to the standard port when there is no home', () => {
    assert.deepEqual(resolveNode({}), { url: 'http://127.0.0.1:50832', home: null });
    refused({}, 'HOME_MISSING');
  });

  it('does not report an inaccessible home as missing', () => {
    // Permissions do not stop root, but a loop of links does.
    symlinkSync(own, own);
    refused({ home: own }, 'ELOOP');
  });

  it('uses the node of the home, at its published or configured address', () => {
    makeHome(own, { rpc: { port: 4711 } });
    assert.equal(resolveHome({}).home, own);
    assert.equal(resolveNodeUrl({}), 'http://127.0.0.1:4711');
    publish(own, 'http://127.0.0.1:4712');
    assert.equal(resolveNodeUrl({}), 'http://127.0.0.1:4712');
    assert.equal(resolveNodeUrl({ home: localnetLayout(dir).home(2) }), 'http://127.0.0.1:20002');
  });

  it('accepts a URL or a node number, for both the home and the API', () => {
    const { home } = localnetLayout(dir);
    makeHome(own);
    publish(own, 'http://127.0.0.1:4712');
    assert.equal(resolveNodeUrl({ node: '1', dir }), 'http://127.0.0.1:20001');
    assert.equal(resolveNodeUrl({ node: 'https://rpc.example.org/pocket' }), 'https://rpc.example.org/pocket');
    assert.equal(resolveHome({ node: '1', dir }).home, home(1));
    assert.equal(resolveHome({ node: 'http://localhost:20002/', dir }).home, home(2));
    assert.equal(resolveHome({ node: 'http://127.0.0.1:4712', dir }).home, own);
    refused({ node: 'http://127.0.0.1:1', dir }, 'HOME_MISSING');
    refused({ node: '3', dir }, 'NODE_NUMBER');
    refused({ node: '127.0.0.1:4712' }, 'USAGE');
    refused({ node: '1', home: own }, 'USAGE');
  });

  it('picks a running node when only a local network is given', () => {
    assert.equal(resolveNodeUrl({ dir }), 'http://127.0.0.1:20002');
    assert.equal(resolveHome({ dir }).home, localnetLayout(dir).home(2));
    makeHome(own, { rpc: { port: 4712 } });
    assert.equal(resolveNodeUrl({ dir, home: own }), 'http://127.0.0.1:4712');
  });

  it("knows a local network's names only on that network", async () => {
    const network = localnetLayout(dir);
    const { address, path } = await createKey(network.accounts, { unencrypted: true });
    await nameAccounts(network);
    const alice = async (flags: TargetFlags): Promise<string | undefined> => {
      const found = (await findNamedKey('alice', flags))?.address;
      assert.equal((await listNamedKeys(flags)).findLast(({ name }) => name === 'alice')?.address, found);
      return found;
    };
    symlinkSync(dir, 'localnet');
    assert.equal(await alice({}), undefined, 'the network is stopped');
    writeStatus(network, { ...readStatus(network), pid: process.pid });
    const [local, other] = ['http://127.0.0.1:20002', 'https://rpc.example.org'];
    assert.equal(resolveNodeUrl({}), local);
    assert.equal((await findKey('alice', { dir })).path, path);
    for (const flags of [{}, { dir }, { node: '1' }, { node: local }]) assert.equal(await alice(flags), address);
    for (const flags of [{ node: other }, { node: `${local},${other}` }, { home: own }, { networkId: 'main' }])
      assert.deepEqual([await alice(flags), await alice({ ...flags, dir })], [undefined, undefined]);
    makeHome(own);
    assert.equal(await alice({}), undefined, 'a home selects its own network');
    const mine = await createKey(join(own, 'keys'), { name: 'alice', unencrypted: true });
    assert.deepEqual([await alice({ node: local }), await alice({ dir })], [mine.address, address]);
    await createKey(join(own, 'keys'), { name: address, unencrypted: true });
    assert.equal(await withoutName(address, {}), address, 'a name cannot hide an address');
  });

  it('suggests a running rehearsal in place of the default node only', () => {
    const advice = (url: string) =>
      suggestLocalnet(new CodedError('NODE_UNREACHABLE', `cannot connect to ${url}`)).message;
    const network = localnetLayout(dir);
    symlinkSync(dir, 'rehearsal');
    assert.doesNotMatch(advice(resolveNodeUrl({})), /--dir/);
    writeStatus(network, { ...readStatus(network), pid: process.pid });
    assert.match(advice(resolveNodeUrl({})), /--dir rehearsal$/);
    assert.doesNotMatch(advice('https://rpc.example.org'), /--dir/);
  });

  it('finds keys in the home, or with the accounts of the local network', async () => {
    assert.equal(keysDirectory({}), join(own, 'keys'));
    assert.equal(keysDirectory({ home: '/other' }), '/other/keys');
    assert.equal(keysDirectory({ dir, home: own }), localnetLayout(dir).accounts);
    const { address } = await createKey(join(own, 'keys'), { name: 'alice', unencrypted: true });
    for (const wanted of ['alice', address, `0x${address.toUpperCase()}`]) {
      assert.equal((await findKey(wanted, {})).address, address);
    }
  });
});

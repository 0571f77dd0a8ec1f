import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { COMPLETE } from '#actors/pocket/signer/core/guard.ts';
import type { RecordContent, RecordOwner } from '#actors/pocket/signer/core/record.ts';
import { UNSIGNED_STATE } from '#actors/pocket/signer/core/rules.ts';
import { RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { MESSAGE_VOTE, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { createKey } from '#keys/keystore.ts';
import { localnetLayout } from '#local-network/files.ts';
import { prepareNetwork } from '#local-network/setup/network.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo } from '#test/support/command.ts';
import { setConfig } from '#test/support/edit-config.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { runCommand } from '../../testing/in-process.ts';
import { signerHome } from './home.ts';
import { holdUnrecordedKey } from './unrecorded-key.ts';

const directory = temporaryDirectory();
const { nodes, network_id } = await prepareNetwork(localnetLayout(join(directory, 'network')), { validators: 1 });
const original = homeLayout(nodes[0]!.home);
const owner: RecordOwner = { address: fromHex(nodes[0]!.address), networkId: network_id };

const signer = (...parameters: string[]) => runCommand('signer', ...parameters);
const accept = ({ home }: HomeLayout, ...flags: string[]) =>
  signer('accept', '--home', home, '--sole-signer', ...flags);

async function statusOf(home: HomeLayout, run = runCommand) {
  const { code, stdout, stderr } = await run('signer', 'status', '--home', home.home, '--json');
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout);
}

const recordIn = (home: HomeLayout): string => join(home.signer, 'record');

/** A home of the same key, whose record has voted at a height. */
function homeAt(name: string, height: bigint, change: Partial<RecordContent> = {}, signedBy = owner): HomeLayout {
  const home = homeLayout(join(directory, name));
  cpSync(original.home, home.home, { recursive: true });
  if (height === 0n) return home;
  const vote = { type: MESSAGE_VOTE, step: STEP_PREPARE, digest: new Uint8Array(32), signature: new Uint8Array(64) };
  const state = { height, round: 0, step: STEP_PREPARE, prepareQc: null, lockedQc: null, signed: [vote] };
  const { file } = RecordFile.open(recordIn(home), signedBy);
  file.write({ state, guard: COMPLETE, ...change });
  file.close();
  return home;
}

const otherKey: RecordOwner = { ...owner, address: new Uint8Array(20).fill(9) };

/** A full node that has just been given the validator's key. Its record is still that of its own key. */
const fullNode = (name: string, guard = COMPLETE): HomeLayout =>
  homeAt(name, 1n, { state: UNSIGNED_STATE, guard }, otherKey);

describe('potoroo signer', () => {
  it('shows what was signed, even while the safety record is in use', async () => {
    const empty = homeAt('empty', 0n);
    assert.equal(await statusOf(empty), null);
    const home = homeAt('used', 12n);
    const { file } = RecordFile.open(recordIn(home), owner);
    const status = await statusOf(home, potoroo);
    assert.equal(status.verdict, 'ready');
    assert.equal(status.height, 12);
    assert.equal(status.used_by, process.pid);
    const refused = await potoroo('signer', 'export', '--home', home.home, '--out', join(directory, 'never'));
    assert.equal(refused.code, 1);
    assert.match(
      refused.stderr,
      new RegExp(`error SIGNER_RECORD_LOCKED: Process ${process.pid} .*Stop that node first`),
    );
    file.close();
    assert.match((await signer('status', '--home', home.home)).stdout, /last signed +height 12, round 0, PREPARE/);
  });

  it('moves a safety record to another home, which then knows everything that the old one signed', async () => {
    const old = homeAt('old', 20n);
    const out = join(directory, 'export.json');
    assert.equal((await signer('export', '--home', old.home, '--out', out)).code, 0);
    assert.equal(statSync(out).mode & 0o777, 0o600);
    const seed = JSON.parse(readFileSync(old.validatorKey, 'utf8')).seed as string;
    assert.ok(seed.length === 64 && !readFileSync(out, 'utf8').includes(seed), 'the key stays where it is');
    assert.match((await signer('export', '--home', old.home, '--out', out)).stderr, /error FILE_UNUSABLE/);

    const fresh = homeAt('new', 0n);
    assert.match(
      (await signer('import', out, '--home', fresh.home)).stderr,
      /error USAGE: there is no terminal.*--yes/,
    );
    assert.equal((await signer('import', out, '--home', fresh.home, '--yes')).code, 0);
    const { verdict, height } = await statusOf(fresh);
    assert.deepEqual({ verdict, height }, { verdict: 'ready', height: 20 });

    const bare = homeAt('bare', 0n);
    rmSync(bare.signer, { recursive: true });
    const imported = await signer('import', out, '--home', bare.home, '--yes');
    assert.equal(imported.code, 0, imported.stderr);
    assert.equal((await statusOf(bare)).height, 20, 'the new home needs no more than configuration, genesis and key');

    const ahead = homeAt('ahead', 30n);
    assert.equal((await signer('import', out, '--home', ahead.home, '--yes')).code, 0);
    assert.equal((await statusOf(ahead)).height, 30, 'nothing is lowered');
  });

  it("replaces a full node's unused record, and inherits neither its floor nor its hold", async () => {
    const out = join(directory, 'takeover.json');
    await signer('export', '--home', homeAt('taken-over', 20n).home, '--out', out);
    const synced = fullNode('synced', { ...COMPLETE, floor: 99n, hold: { reason: 'unrecorded', sinceMs: 1n } });
    const cloned = homeLayout(join(directory, 'cloned'));
    cpSync(synced.home, cloned.home, { recursive: true });
    for (const { home } of [synced, cloned]) {
      const imported = await signer('import', out, '--home', home, '--yes', '--json');
      const { verdict, height, floor } = JSON.parse(imported.stdout);
      assert.deepEqual({ verdict, height, floor }, { verdict: 'ready', height: 20, floor: 0 });
    }
  });

  it('lets a full node take over without an export only above the height of the network', async () => {
    const home = fullNode('heir');
    assert.match((await accept(home)).stderr, /error SIGNER_RISK.*--height/);
    assert.match((await accept(home, '--unsigned-from', '5')).stderr, /error SIGNER_RISK.*--height/);
    assert.equal((await statusOf(home)).verdict, 'foreign');
    const { verdict, floor } = JSON.parse((await accept(home, '--height', '50', '--json')).stdout);
    assert.deepEqual({ verdict, floor }, { verdict: 'ready', floor: 51 });
  });

  it('keeps the record of another key that has signed, or of another network, and names the way', async () => {
    const out = join(directory, 'unwelcome.json');
    await signer('export', '--home', homeAt('unwelcome', 20n).home, '--out', out);
    const refusals = [
      [homeAt('signed', 1n, {}, otherKey), /signer\.record_file/],
      [fullNode('seen', { ...COMPLETE, stale: { height: 5n, round: 0 } }), /signer\.record_file/],
      [homeAt('abroad', 1n, { state: UNSIGNED_STATE }, { ...otherKey, networkId: 'other' }), /genesis relaunch/],
    ] as const;
    for (const [home, way] of refusals) {
      const before = readFileSync(recordIn(home));
      for (const command of [
        ['import', out, '--yes'],
        ['import', out, '--yes', '--sole-signer'],
        ['accept', '--sole-signer', '--height', '50'],
      ]) {
        const { stderr } = await signer(...command, '--home', home.home);
        assert.match(stderr, /error SIGNER_RECORD_FOREIGN/);
        assert.match(stderr, way);
      }
      assert.ok(readFileSync(recordIn(home)).equals(before));
    }
  });

  it('stops the home of an exported record, until an import or an acceptance', async () => {
    const home = homeAt('exported', 20n);
    const exportTo = (name: string) => signer('export', '--home', home.home, '--out', join(directory, name));
    assert.equal((await exportTo('no/such/directory')).code, 1);
    assert.equal((await statusOf(home)).verdict, 'ready');
    const undoings = [
      () => signer('import', join(directory, 'undo-0'), '--home', home.home, '--yes'),
      () => accept(home),
      () => accept(home, '--height', '30'),
      () => accept(home, '--unsigned-from', '40'),
    ];
    for (const [index, undo] of undoings.entries()) {
      assert.equal((await exportTo(`undo-${index}`)).code, 0);
      assert.equal((await statusOf(home)).verdict, 'exported');
      assert.equal((await undo()).code, 0);
      assert.equal((await statusOf(home)).verdict, 'ready');
    }
  });

  it('moves a validator back only with an export that has the votes which its old home saw', async () => {
    const guard = { ...COMPLETE, stale: { height: 65n, round: 0 }, hold: { reason: 'exported' } } as const;
    const old = homeAt('returned-to', 60n, { guard });
    for (const [height, verdict] of [
      [64n, 'exported'],
      [65n, 'ready'],
    ] as const) {
      const out = join(directory, `successor-${height}.json`);
      await signer('export', '--home', homeAt(`successor-${height}`, height).home, '--out', out);
      await signer('import', out, '--home', old.home, '--yes');
      assert.equal((await statusOf(old)).verdict, verdict);
    }
  });

  it('needs a height or an export for a key that came without its record', async () => {
    const home = homeAt('unrecorded', 0n);
    await holdUnrecordedKey(signerHome({ home: home.home }));
    assert.equal((await statusOf(home)).verdict, 'incomplete');
    const out = join(directory, 'unrecorded.json');
    assert.match((await signer('export', '--home', home.home, '--out', out)).stderr, /error SIGNER_RISK/);
    assert.match((await accept(home)).stderr, /error SIGNER_RISK.*--height/);
    assert.equal((await accept(home, '--height', '50')).code, 0);
    await holdUnrecordedKey(signerHome({ home: home.home }));
    const { verdict, floor } = await statusOf(home);
    assert.deepEqual({ verdict, floor }, { verdict: 'ready', floor: 51 });
  });

  it('accepts a copied safety record only with --sole-signer, and above the height of the network', async () => {
    const source = homeAt('source', 40n);
    const copied = homeLayout(join(directory, 'copied'));
    cpSync(source.home, copied.home, { recursive: true });
    assert.equal((await statusOf(copied)).verdict, 'copied');
    const out = join(directory, 'of-a-copy.json');
    assert.match((await signer('export', '--home', copied.home, '--out', out)).stderr, /error SIGNER_RECORD_COPIED/);
    assert.equal(existsSync(out), false, 'an import could not tell that it came from a copy');
    assert.match((await signer('accept', '--home', copied.home)).stderr, /error USAGE: pass --sole-signer/);
    assert.match((await accept(copied)).stderr, /error SIGNER_RISK.*--height/);
    const tooLow = await accept(copied, '--height', '39');
    assert.match(tooLow.stderr, /error SIGNER_RISK.*signature at height 40/);
    const tooEarly = await accept(copied, '--unsigned-from', '40');
    assert.match(tooEarly.stderr, /error SIGNER_RISK.*signed at height 40.*at least 41/);
    const accepted = await accept(copied, '--height', '50', '--json');
    assert.equal(accepted.code, 0, accepted.stderr);
    const { verdict, floor } = JSON.parse(accepted.stdout);
    assert.deepEqual({ verdict, floor }, { verdict: 'ready', floor: 51 });
  });

  it('rejects a height for a healthy safety record: a typo would stop its key from signing permanently', async () => {
    const home = homeAt('sound', 40n);
    assert.match((await accept(home, '--height', '812500')).stderr, /error SIGNER_RISK.*nothing to accept/);
    assert.match((await accept(home, '--unsigned-from', '812500')).stderr, /error SIGNER_RISK.*nothing to accept/);
    assert.equal((await statusOf(home)).floor, 0);
    const waiting = homeAt('waiting', 40n, { guard: { ...COMPLETE, floor: 66n } });
    assert.match((await accept(waiting, '--height', '99')).stderr, /error SIGNER_RISK.*nothing to accept/);
    assert.equal((await accept(waiting, '--unsigned-from', '66')).code, 0);
    assert.equal((await statusOf(waiting)).floor, 65);
  });

  it('signs at the height that the network waits for with --unsigned-from, which is rejected if that height was signed', async () => {
    const home = homeAt('waited-for', 40n, { guard: { ...COMPLETE, stale: { height: 65n, round: 0 } } });
    assert.match((await accept(home, '--unsigned-from', '0')).stderr, /first height is 1/);
    assert.match((await accept(home, '--unsigned-from', '66', '--height', '65')).stderr, /cannot be used with/);
    assert.match((await accept(home, '--unsigned-from', '65')).stderr, /error SIGNER_RISK.*65.*at least 66/);
    assert.equal((await statusOf(home)).verdict, 'stale');
    const { verdict, floor } = JSON.parse((await accept(home, '--unsigned-from', '66', '--json')).stdout);
    assert.deepEqual({ verdict, floor }, { verdict: 'ready', floor: 65 });
  });

  it('clears a stale safety record by importing the newer one, only with --sole-signer', async () => {
    const newer = homeAt('newer', 70n);
    const out = join(directory, 'newer.json');
    assert.equal((await signer('export', '--home', newer.home, '--out', out)).code, 0);
    const stale = homeAt('stale', 60n, { guard: { ...COMPLETE, stale: { height: 65n, round: 0 } } });
    assert.match((await signer('import', out, '--home', stale.home, '--yes')).stderr, /error SIGNER_RISK/);
    assert.equal((await statusOf(stale)).verdict, 'stale');
    assert.equal((await signer('import', out, '--home', stale.home, '--yes', '--sole-signer')).code, 0);
    const { verdict, height, floor } = await statusOf(stale);
    assert.deepEqual({ verdict, height, floor }, { verdict: 'ready', height: 70, floor: 66 });
  });

  it('reports a missing password for an encrypted key, and where to put it, before a database is created', async () => {
    const home = homeAt('encrypted', 0n);
    rmSync(home.validatorKey);
    await createKey(home.keys, { name: 'validator', password: 'secret' });
    const start = await potoroo('start', '--home', home.home);
    assert.equal(start.code, 1);
    assert.match(start.stderr, /error KEY_PASSWORD_MISSING: .*password_file.*signer serve/);
    assert.equal(existsSync(join(home.home, 'database')), false);
  });

  it('prints the peer ID of a home that has neither run nor been given a remote signer, and keeps it', async () => {
    const home = homeAt('identified', 0n);
    const { stdout } = await signer('id', '--home', home.home);
    setConfig(home, { signer: { remote: `/ip4/127.0.0.1/tcp/1/p2p/${stdout.trim()}` } });
    assert.equal(`${(await statusOf(home)).peer_id}\n`, stdout);
  });

  it('refuses a peer with a guessable key on both sides of the connection', async () => {
    const home = homeAt('guessable', 0n);
    const idOf = async (seed: string): Promise<string> => {
      writeFileSync(join(home.keys, 'signer-link.key'), seed, { mode: 0o600 });
      return (await signer('id', '--home', home.home)).stdout.trim();
    };
    const sound = await idOf(toHex(sha256(Uint8Array.of(1))));
    for (const seed of ['1'.padStart(64, '0'), 'ff'.padEnd(64, '0'), '07'.repeat(32)]) {
      const id = await idOf(seed);
      const { stderr } = await signer('serve', '--home', home.home, '--allow', `${sound},${id}`);
      assert.match(stderr, new RegExp(`^error SIGNER_PEER_GUESSABLE: --allow has the peer ID ${id},.*signer id`));
      setConfig(home, { signer: { remote: `/ip4/127.0.0.1/tcp/1/p2p/${id}` } });
    }
    assert.match((await potoroo('start', '--home', home.home)).stderr, /error SIGNER_PEER_GUESSABLE: signer\.remote/);
  });

  it('rejects a file that is not an export, or is for another key or network', async () => {
    const home = homeAt('strict', 0n);
    const file = join(directory, 'bad.json');
    writeFileSync(file, '{"format":"something"}');
    assert.match((await signer('import', file, '--home', home.home, '--yes')).stderr, /error SIGNER_EXPORT_INVALID/);
    const out = join(directory, 'good.json');
    assert.equal((await signer('export', '--home', homeAt('good', 20n).home, '--out', out)).code, 0);
    const good = JSON.parse(readFileSync(out, 'utf8'));
    writeFileSync(file, JSON.stringify({ ...good, network: 'other' }));
    assert.match((await signer('import', file, '--home', home.home, '--yes')).stderr, /error SIGNER_RECORD_FOREIGN/);
    assert.equal(await statusOf(home), null, 'no record was made');
    assert.match((await signer('export', '--home', home.home, '--out', file)).stderr, /error SIGNER_RECORD_MISSING/);
    assert.match((await signer('status', '--home', home.home, '--node', '1')).stderr, /error USAGE/);
  });
});

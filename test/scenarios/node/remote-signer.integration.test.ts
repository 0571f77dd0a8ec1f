/**
 * A validator whose signer is another process. It is the only validator, so its blocks show whether the signer signs.
 * cluster.integration.test.ts covers one among others, which follows their chain while its signer is down.
 */

import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Health } from '#api/routes/node.ts';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { localnetLayout } from '#local-network/files.ts';
import { prepareNetwork } from '#local-network/setup/network.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ONE_THREAD_BIN, potorooJson, until } from '#test/support/command.ts';
import { editGenesis, setConfig } from '#test/support/edit-config.ts';
import { MovedSigner } from '#test/support/faults/moved-signer.ts';
import { fetchJson, fetchText } from '#test/support/http.ts';
import { RunningCommand, RunningProcess } from '#test/support/running-command.ts';

const BLOCK_MS = 250;
/** Long enough to tell that a chain has halted. */
const WATCH_MS = 4 * BLOCK_MS;

const directory = temporaryDirectory();
let node: HomeLayout;
let signer: MovedSigner;
let validator: RunningCommand;

function urlOf(route: string): string {
  return readFileSync(node.rpcAddress, 'utf8').trim() + route;
}

async function startValidator(): Promise<void> {
  validator = new RunningCommand('start', '--home', node.home);
  await validator.waitForOutput(/node .*: rpc http/);
}

/** Resolves when the health route's reason about the signer matches. It is empty if there is none. */
async function waitForSignerReason(expected: RegExp): Promise<void> {
  await until(`signer: ${expected}`, async () => {
    const { ready, reasons } = await fetchJson<Health>(urlOf('/v1/health'));
    const reason = reasons.find((one) => one.startsWith('signer: ')) ?? '';
    return ready && expected.test(reason);
  });
}

/** Retries, because the API starts before the database has a block. */
function height(): Promise<number> {
  return until('the height', async () => (await fetchJson<{ height?: number }>(urlOf('/v1/query/height'))).height);
}

/** Resolves once the node has committed more blocks. */
async function commits(blocks: number): Promise<void> {
  const goal = (await height()) + blocks;
  await until(`height ${goal}`, async () => (await height()) >= goal);
}

before(async () => {
  const { nodes } = await prepareNetwork(localnetLayout(directory), {
    validators: 1,
    databaseUrl: undefined,
    relays: false,
  });
  node = homeLayout(nodes[0]!.home);
  editGenesis(node, { block_interval_ms: BLOCK_MS, empty_block_interval_ms: BLOCK_MS });
  signer = await MovedSigner.from(node, join(directory, 'signer'));
  await startValidator();
  await commits(2);
});
after(async () => {
  await validator?.end('SIGTERM');
  await signer?.process.end('SIGTERM');
});

describe('a validator with a remote signer', () => {
  it('commits blocks while the node has neither the key nor the safety record', () => {
    assert.equal(existsSync(node.validatorKey), false);
    assert.equal(existsSync(join(node.signer, 'record')), false);
  });

  it('has a signer that answers probes and counts its signatures', async () => {
    const [, url] = await signer.process.waitForOutput(/metrics at (\S+)\/metrics/);
    assert.equal((await fetch(`${url}/health?ready`)).status, 200);
    assert.match(await fetchText(`${url}/metrics`), /^potoroo_signer_signatures_total\S* [1-9]/m);
  });

  it('halts when its signer is killed, and resumes when the signer restarts', async () => {
    await signer.process.end('SIGKILL');
    await validator.waitForOutput(/remote signer is unreachable/);
    await waitForSignerReason(/^signer: SIGNER_UNREACHABLE: /);
    const stopped = await height();
    await sleep(WATCH_MS);
    assert.ok((await height()) <= stopped + 1, 'nothing is decided without signatures');
    signer.serve();
    await commits(3);
    await waitForSignerReason(/^$/);
    const { verdict, height: signed } = await signer.status();
    assert.equal(verdict, 'ready');
    assert.ok(signed > stopped);
  });

  it('reports what it waits for when it starts and has never reached its signer', async () => {
    assert.equal(await validator.end('SIGTERM'), 0, 'the node shuts down gracefully');
    await signer.process.end('SIGTERM');
    rmSync(join(node.keys, 'signer-link.key.met'));
    await startValidator();
    await until('it has tried its signer', async () => {
      const answer = await fetch(urlOf('/v1/consensus/state'));
      assert.equal(answer.status, 503);
      const { code, message } = (await answer.json()) as { code: string; message: string };
      return code === 'CONSENSUS_STARTING' && message.includes('SIGNER_UNREACHABLE');
    });
    signer.serve();
    await commits(2);
    assert.equal((await fetch(urlOf('/v1/consensus/state'))).status, 200);
  });

  it('is refused by a signer that does not allow it, until it does', async () => {
    assert.equal(await signer.process.end('SIGINT'), 0, 'Ctrl-C shuts it down gracefully');
    const { peer_id: another } = await potorooJson('signer', 'id', '--home', signer.home.home);
    await signer.serve(another).waitForOutput(/refused a node that is not listed in --allow/);
    const before = await height();
    await sleep(WATCH_MS);
    assert.equal(await height(), before);
    await signer.process.end('SIGINT');
    signer.serve();
    await commits(2);
  });

  it('does not sign with a safety record that was restored from a copy', async () => {
    await signer.process.end('SIGTERM');
    const record = join(signer.home.signer, 'record');
    cpSync(record, join(directory, 'backup'));
    renameSync(record, join(directory, 'original'));
    cpSync(join(directory, 'backup'), record);
    assert.equal(await signer.serve().exit, 1);
    assert.match(signer.process.output, /error SIGNER_RECORD_COPIED: .*potoroo signer accept/);
    renameSync(join(directory, 'original'), record);
    signer.serve();
    await commits(1);
  });

  it('hands over to a standby, which hands back', async (t) => {
    const home = join(directory, 'standby');
    const { remote, peer_id: ownId } = await potorooJson('signer', 'status', '--home', node.home);
    await potorooJson('init', '--home', home, '--join', urlOf(''), '--unencrypted');
    const { peer_id: standbyId } = await potorooJson('signer', 'id', '--home', home);
    setConfig(homeLayout(home), { signer: { remote } });
    await signer.process.end();
    signer.serve(`${ownId},${standbyId}`);
    await commits(2);
    const standby = new RunningProcess([process.execPath, ONE_THREAD_BIN, 'start', '--home', home]);
    t.after(() => standby.end());
    const roleIs = (state: string) => async () =>
      (await fetchJson<Health>(urlOf('/v1/health'))).signer_role?.state === state;

    await until(
      'a ready standby',
      async () => (await fetchJson<Health>(urlOf('/v1/health'))).signer_role?.nodes.ready === 1,
    );
    await potorooJson('signer', 'handover', '--home', node.home, '--wait');
    await standby.waitForOutput(/this node is now active/);
    await commits(3);
    await until('this node is a standby', roleIs('ready'));

    await potorooJson('signer', 'handover', '--home', home, '--wait');
    await commits(2);
    await until('this node is active', roleIs('active'));
    assert.equal(await standby.end(), 0);
    await commits(2);
  });
});

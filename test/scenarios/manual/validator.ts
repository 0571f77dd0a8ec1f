import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { retryUntil } from '#test/support/command.ts';
import { STALL_MS } from '#test/support/networks/heights.ts';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { RunningCommand } from '#test/support/running-command.ts';
import { moveValidator } from './move-validator.ts';
import { Reader } from './reader.ts';

const MINIMUM_PAUSE_BLOCKS = 4;

/** A fifth validator joins, stakes, takes a profile, pauses, returns, moves to another node and leaves. */
export async function addValidator(network: LocalNetwork): Promise<void> {
  const variables = { HASH: hash('sha256', readFileSync(network.home(1).genesis)) };
  const reader = new Reader(network, 'operator', 'docs/operate/validator.md', variables);
  // Without a public address, the node listens on the loopback interface.
  await reader.paste(reader.code('Join a network').replace('--announce node.example.org', ''));
  await using node = new RunningCommand('start', '--home', reader.home);
  const ownHeight = async () => Number(await reader.paste('potoroo query height --field height'));
  const reaches = (goal: number) =>
    retryUntil(`height ${goal} on the new node`, async () => (await ownHeight()) >= goal, STALL_MS);
  await reader.paste(`potoroo keys create --name acme --unencrypted
potoroo account send alice acme 20001pokt --dir localnet --wait`);
  await reaches(await network.height(1));
  assert.match(await reader.follow('Stake'), /active/);
  await reader.follow('Accept delegations');
  await reader.follow('Pause for maintenance');
  assert.match(await reader.paste('potoroo validator list'), /paused.* 10% +"Acme"$/m);
  await reaches((await ownHeight()) + MINIMUM_PAUSE_BLOCKS);
  await reader.follow('Return');
  await moveValidator(network, reader, node, async (home) => {
    const moved = `cp "$POTOROO_HOME/keys/acme.json" "${home}/keys"; export POTOROO_HOME="${home}"`;
    assert.match(await reader.paste(`${moved}\n${reader.code('Leave')}`), /committed at height/);
  });
}

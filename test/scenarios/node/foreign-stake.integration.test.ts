import assert from 'node:assert/strict';
import { chmodSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { genesisText, stakedEntry, type TestKey, testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { createHome } from '#config/home.ts';
import { createKey } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo, potorooOrThrow } from '#test/support/command.ts';
import { interceptBroadcast } from '#test/support/faults/intercepted-sender.ts';
import { startHome } from './start-home.ts';

const STAKE = 20_000_000_000n;
const [VALIDATOR, SERVICER, OPERATOR, OUTSIDER, CONTESTED] = testKeys(1, 2, 3, 4, 5);
const GENESIS = genesisText(
  [],
  [SERVICER, OPERATOR, OUTSIDER].map((key): [TestKey, bigint] => [key, 2n * STAKE]),
  {
    protocol_version: LATEST_VERSION,
    tx_window_blocks: 1_000,
    validators: [{ ...stakedEntry(VALIDATOR, STAKE), chains: [], output: OUTSIDER.hex }],
    servicers: [{ ...stakedEntry(SERVICER, STAKE), output: OUTSIDER.hex }],
  },
);

test('the log, status and the staking commands tell an operator that an outsider has staked its keys', async (t) => {
  const config = {
    output_addresses: [OPERATOR.hex],
    servicer: { enabled: true, host: '127.0.0.1', port: 0 },
  };
  const layout = createHome(temporaryDirectory(), { config, genesis: GENESIS });
  // The embedded database may run as another user.
  chmodSync(layout.home, 0o755);
  const save = (name: string, { seed }: TestKey, directory = layout.keys) =>
    createKey(directory, { name, seed, unencrypted: true });
  await save('validator', VALIDATOR);
  const servicer = await save('servicer', SERVICER, layout.servicerKeys);
  const [operator, outsider, contested] = await Promise.all([
    save('operator', OPERATOR),
    save('outsider', OUTSIDER),
    save('contested', CONTESTED),
  ]);
  const network = await startHome(layout);
  t.after(() => network.stop());
  const { log, rpc_url } = network.node(1);
  for (const role of ['validator', 'servicer']) {
    const warning = `${role}'s output address is not in output_addresses`;
    await network.until(warning, () => readFileSync(log, 'utf8').includes(warning));
  }
  const { stdout } = await potoroo('status', '--home', layout.home);
  assert.match(stdout, new RegExp(`problem +validator: FOREIGN_OUTPUT ${OUTSIDER.hex}.*\n.*unstake`));
  assert.match(stdout, new RegExp(`problem +servicer: KEY_FOREIGN_OUTPUT: ${SERVICER.hex}\n.*unstake`));

  const flags = ['--home', layout.home, '--wait'];
  const late = await potoroo('validator', 'stake', operator.path, `${STAKE}upokt`, '127.0.0.1:1', ...flags);
  assert.match(
    late.stderr,
    new RegExp(`ACTOR_EXISTS: .* output address ${toBech32(OUTSIDER.hex, 'poto')}.*validator unstake`),
  );
  assert.deepEqual([late.code, late.stdout], [1, ''], 'nothing is sent');

  const terms = [`${STAKE + 1n}upokt`, '0001', 'http://127.0.0.1:1', ...flags];
  const stakeBy = (key: string) => ['servicer', 'stake', key, ...terms, '--operator', contested.publicKey];
  const overtake = () => potorooOrThrow(...stakeBy(outsider.path));
  const overtaken = await interceptBroadcast(rpc_url, stakeBy(operator.path), overtake);
  assert.equal(await overtaken.exit, 1);
  assert.match(overtaken.output.replace(overtaken.stdout, ''), /someone else has staked your key/);

  // The outsider's key is in the key directory, and would make the output address one of the user's own.
  const edit = await potoroo('servicer', 'edit', servicer.path, ...terms, '--keys-dir', temporaryDirectory());
  assert.match(edit.stderr, /^error OUTPUT_NOT_OWN: /);
  await potorooOrThrow('servicer', 'unstake', servicer.path, ...flags);
});

/** The sentries of docs/operate/validator.md. No quorum is possible without the hidden validator, so it must vote. */

import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import { listBlocks } from '#api/routes/blocks.ts';
import type { Health } from '#api/routes/node.ts';
import { editConfig, setConfig } from '#test/support/edit-config.ts';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { pasteIntoShell, readPage } from '#test/support/pages.ts';

const PAGE = 'docs/operate/validator.md';
const [OPEN, HIDDEN, SENTRY_A, SENTRY_B] = [1, 2, 3, 4];

/** The blocks of the numbered steps, which are indented. */
function blocksOf(language: string): string[] {
  return [...readPage(PAGE).matchAll(/^ +```(\w+)\n(.*?)^ +```$/gms)].flatMap(([, kind, code]) =>
    kind === language ? code! : [],
  );
}

/** A new validator joins behind a new sentry, and is unstaked again. */
export async function joinBehindSentry(network: LocalNetwork): Promise<void> {
  const directory = dirname(network.directory);
  // The new validator has over a third of the stake, so a transfer is committed only with its votes. It must run
  // until the others have its unstaking, which the last transfer shows.
  const script = `trap 'kill $(jobs -p); wait' EXIT
ACCOUNT=$(potoroo keys list --dir localnet --field 0.path)
SENTRY=$(potoroo init --home sentry --join 1 --unencrypted --field listen)
VALIDATOR=$(potoroo init --home hidden --join 1 --unencrypted --field validator)
POTOROO_P2P__PRIVATE_PEERS=$VALIDATOR potoroo start --home sentry > sentry.log 2>&1 &
until potoroo status --home sentry > /dev/null 2>&1; do sleep 2; done
POTOROO_P2P__SENTRIES=$SENTRY potoroo start --home hidden > hidden.log 2>&1 &
POTOROO_P2P__SENTRIES=$SENTRY potoroo validator stake "$ACCOUNT" 20000pokt --home hidden --wait
potoroo account send "$ACCOUNT" bob 1upokt --dir localnet --wait
until potoroo status --home hidden > /dev/null; do sleep 0.5; done
potoroo status --home hidden
potoroo peer list --node 1
potoroo validator unstake "$ACCOUNT" --home hidden --wait
potoroo account send "$ACCOUNT" bob 1upokt --dir localnet --wait`;
  const output = await pasteIntoShell(directory, script);
  assert.match(output, /^state +voting.*\npeers +1$/m);
  assert.match(output, /is a sentry of/);
}

/** A running validator is hidden, and votes while a sentry is frozen. */
export async function hideValidator(network: LocalNetwork): Promise<void> {
  const directory = dirname(network.directory);
  const paste = (number: number, commands: string): Promise<string> =>
    pasteIntoShell(directory, commands, { POTOROO_HOME: network.node(number).home });
  const configure = (number: number, text: string): void =>
    editConfig(network.home(number), (config) => ({
      ...config,
      p2p: { ...config.p2p, ...JSON.parse(text).p2p },
    }));
  const reasons = async () => (await network.query<Health>(HIDDEN, '/v1/health')).reasons.join();
  const makesBlocks = () => network.advances(6, [OPEN, HIDDEN]);

  // These two are paused, and so are full nodes. Without relays, no late claim shows up in the validator's status.
  setConfig(network.home(SENTRY_A), { gateway: { enabled: false } });
  await network.control('start', SENTRY_A, SENTRY_B);
  await network.advances(1);

  const [printPeerId, reload, check] = blocksOf('sh');
  const [sentryConfig, validatorConfig] = blocksOf('json');
  const validatorId = (await paste(HIDDEN, printPeerId!)).trim();
  const addresses: string[] = [];
  for (const sentry of [SENTRY_A, SENTRY_B]) {
    addresses.push((await paste(sentry, 'potoroo peer list --field self.multiaddrs.0')).trim());
    configure(sentry, sentryConfig!.replace('VALIDATOR_PEER_ID', validatorId));
  }
  configure(
    HIDDEN,
    validatorConfig!.replace(/\/ip4\/[^"]+SENTRY_(A|B)_PEER_ID/g, (_, which) => addresses[which === 'A' ? 0 : 1]!),
  );
  for (const number of [SENTRY_A, SENTRY_B, HIDDEN]) await paste(number, reload!);
  await network.until('both sentries carry the validator', async () => {
    return (await paste(OPEN, 'potoroo peer list')).match(/is a sentry of/g)?.length === 2;
  });
  await network.until('a status without problems', async () => /problem +none/.test(await paste(HIDDEN, check!)));
  await makesBlocks();
  const { blocks } = await network.client(OPEN).call(listBlocks, { per_page: 1 });
  assert.deepEqual(new Set(blocks[0]!.signers), new Set([OPEN, HIDDEN].map((number) => network.node(number).address)));
  for (const number of [OPEN, SENTRY_A, SENTRY_B]) {
    const { peers } = await network.query<{ peers: { connected: boolean }[] }>(number, '/v1/p2p/peers');
    // The other validator still dials the address from the time when this one was public.
    const shown = peers.filter(({ connected }) => connected || number !== OPEN);
    assert.ok(!JSON.stringify(shown).includes(validatorId), `node ${number} shows the validator`);
  }

  // Unlike the sentries that `generations` kills, a frozen one keeps its connections open.
  const frozen = network.node(SENTRY_A).pid!;
  process.kill(frozen, 'SIGSTOP');
  await makesBlocks().finally(() => process.kill(frozen, 'SIGCONT'));
  await network.until('the sentry is back', async () => (await reasons()) === '');
}

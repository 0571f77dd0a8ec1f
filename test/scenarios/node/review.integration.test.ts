/** Every hazard with every way of sending it, and every command that can sign, on one node. */

import assert from 'node:assert/strict';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { ed25519 } from '@noble/curves/ed25519.js';
import { stakedEntry, testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import { A, ALICE, B, BOB, holderGenesis, OWNER, POKT, REFERENDUM } from '#actors/pocket/utility/testing/holders.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { ALLOWED_CODES } from '#cli/client/review/options.ts';
import { program } from '#cli/program.ts';
import { suggestedOptions } from '#cli/testing/allowances.ts';
import { runCommandWith } from '#cli/testing/in-process.ts';
import { createHome } from '#config/home.ts';
import { createKey } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { titleOf, withDescendants } from '#scripts/docs/cli.ts';
import {
  Client,
  type HazardOptions,
  messages,
  parseTransactionFile,
  reviewMessage,
  type Signer,
  signerFromKey,
  signTransaction,
  type UnsignedTransaction,
} from '#sdk/client.ts';
import { startRewritingProxy } from '#test/support/faults/rewriting-proxy.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { startHome } from './start-home.ts';

const [CAROL, DAVE, ERIN] = testKeys(6, 7, 8);
const profile = (name: string) => ({ name, commission: 0 });
/** A runs, and B is paused. OWNER is someone else, whose key the user lacks. */
const GENESIS = holderGenesis(
  { acl_owner: REFERENDUM.hex, referendum_blocks: '120' },
  {
    tx_window_blocks: 1_000,
    features: ['ibc'],
    max_block_bytes: 2_000_000,
    validators: [
      { ...stakedEntry(A, 30_000n * POKT), chains: [], profile: profile('Acme') },
      { ...stakedEntry(B, 20_000n * POKT), output: OWNER.hex, chains: [], profile: profile('Idle'), paused_height: 0 },
    ],
    accounts: [A, B, ALICE, BOB, CAROL, OWNER].map(({ hex }) => ({ address: hex, amount: String(500_000n * POKT) })),
  },
);

const layout = createHome(temporaryDirectory(), { config: {}, genesis: GENESIS });
const GROUP_TERMS = { members: [ALICE.hex, BOB.hex, CAROL.hex], threshold: 2, delayBlocks: 0n, signer: ALICE.hex };
const GROUP = messages.groupAddress(GROUP_TERMS);
const NEW = 'a1b2'.repeat(10);
const URL = 'https://relays.example.org:443';
let network: TestNetwork;
let client: Client;
let proxy: Awaited<ReturnType<typeof startRewritingProxy>>;
let broadcasts = 0;
/** Changes the node's forecasts. */
let forecastPatch: object = {};
let files = 0;

before(async () => {
  chmodSync(layout.home, 0o755);
  for (const [name, { seed }] of Object.entries({ validator: A, alice: ALICE, bob: BOB, carol: CAROL }))
    await createKey(layout.keys, { name, seed, unencrypted: true });
  network = await startHome(layout);
  client = new Client(network.node(1).rpc_url);
  proxy = await startRewritingProxy(client.url, (body, path) => {
    if (path.includes('broadcast')) broadcasts++;
    return path.endsWith('dry_run') ? JSON.stringify({ ...JSON.parse(body), ...forecastPatch }) : body;
  });
  const [alice, validator] = [signerFromKey(ALICE.seed), signerFromKey(A.seed)];
  await client.send(alice, messages.createGroup(GROUP_TERMS));
  await client.send(alice, messages.send({ from: ALICE.hex, to: GROUP, amount: 100_000n * POKT }));
  for (const { hex, seed } of [ALICE, BOB])
    await client.send(
      signerFromKey(seed),
      messages.delegateStake({ signer: hex, validator: A.hex, amount: 9n * POKT }),
    );
  const stake = { actorType: 'servicer', amount: 15_000n * POKT, chains: ['0001'], serviceUrl: URL } as const;
  await client.send(
    // `signerFromKey` would make the account one of this program's own.
    { publicKey: OWNER.publicKey, sign: (bytes) => ed25519.sign(bytes, OWNER.seed) },
    messages.stake({ ...stake, publicKey: CAROL.publicKey, signer: OWNER.hex, output: OWNER.hex }),
  );
  // Referenda 1 and 2 pass, and set the same parameter.
  for (const id of [1n, 2n]) {
    const change = messages.changeParameter({
      name: 'message_send_fee',
      value: `${10_000n + id}`,
      signer: REFERENDUM.hex,
    });
    await client.send(
      alice,
      messages.submitReferendum({ signer: ALICE.hex, title: 'Fee', messages: [change], maxDeposit: 9n * POKT }),
    );
    await client.send(validator, messages.voteOnReferendum({ signer: A.hex, id, option: 'yes', validator: A.hex }));
  }
  await network.advanceTo(Number((await client.referendum(2))!.executableHeight));
});
after(async () => {
  proxy?.close();
  await network?.stop();
});

/** @param line without spaces in its arguments @param typed an answer, which makes the input a terminal */
function run(line: string, typed?: string) {
  const target = line.startsWith('tx sign') ? [] : ['--node', proxy.url];
  const keys = line.startsWith('tx broadcast') ? [] : ['--keys-dir', layout.keys];
  const options = typed === undefined ? {} : { input: `${typed}\n`, isTerminal: true };
  return runCommandWith(options, [...line.split(' '), ...target, ...keys]);
}

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await run(line);
  assert.equal(code, 0, `${line}\n${stderr}`);
  return stdout;
}

function save(text: string, extension = 'json'): string {
  const path = join(layout.home, `file-${files++}.${extension}`);
  writeFileSync(path, text);
  return path;
}

/** Adds the options that the command suggests, if it stops. */
async function allowing(line: string): Promise<string> {
  const { code, stdout, stderr } = await run(line);
  return code === 0 ? stdout : succeed(`${line} ${suggestedOptions(stderr)}`);
}

/** Several ways of sending take the same file. */
const generated = new Map<string, string>();
async function generate(line: string): Promise<string> {
  if (!generated.has(line)) generated.set(line, save(await allowing(`${line} --generate-only --allow-failure`)));
  return generated.get(line)!;
}

const sendMany = (row: string) =>
  `account send-many alice ${save(`to,amount\n${row}`, 'csv')} --yes --journal ${layout.home}/payments`;

async function assertRefused(hazard: string, line: string, typed?: string): Promise<void> {
  const before = broadcasts;
  const { code, stdout, stderr } = await run(line, typed);
  assert.match(stderr, new RegExp(`^(?:error|hazard) ${hazard}: `, 'm'), line);
  assert.deepEqual([code, broadcasts], [1, before], line);
  if (!line.includes('--dry-run')) assert.equal(stdout, '', line);
}

/** A code alone does not allow what the command line does not show, unless the hazard has no subject. */
const alone = (hazard: string): string => (/^TX_REFUSED|_NOT_EXECUTABLE/.test(hazard) ? '' : ` --allow ${hazard}`);

/** The library refuses the message of a command, and gets as far as the signer with the allowances of its error. */
async function assertLibraryRefuses(
  hazard: string,
  line: string,
  sign: (transaction: UnsignedTransaction, signer: Signer, options: HazardOptions) => Promise<unknown>,
): Promise<void> {
  const file = JSON.parse(readFileSync(await generate(line), 'utf8'));
  const { publicKey } = [ALICE, BOB, CAROL].find(({ hex }) => hex === file.signer)!;
  const signer = { publicKey, sign: () => Promise.reject(new Error('signed')) };
  const attempt = (options: HazardOptions) =>
    sign(parseTransactionFile(file), signer, options).then(assert.fail as never, (error) => error);
  const { data } = await attempt({});
  assert.ok(
    data?.hazards.some(({ code }: { code: string }) => code === hazard),
    line,
  );
  const allowed = await attempt({ allow: data.allow });
  // `prepare` names no failure.
  assert.equal(
    (allowed.data ? await attempt({ allow: [...data.allow, 'TX_REFUSED'] }) : allowed).message,
    'signed',
    line,
  );
}

const FORMS = ['', ' --wait', ' --json', ' --field hash', ' --generate-only', ' --allow PAYMENTS_REPEATED'];
const WAYS = {
  async command(hazard: string, line: string) {
    for (const form of FORMS) await assertRefused(hazard, line + form);
  },
  dryRun: (hazard: string, line: string) => assertRefused(hazard, `${line} --dry-run`),
  async list(hazard: string, line: string) {
    const [to, amount] = line.split(' ').slice(3);
    for (const form of ['', ' --json', ' --dry-run', alone(hazard)])
      await assertRefused(hazard, sendMany(`${to},${amount}`) + form);
  },
  referendum: (hazard: string, line: string) => assertRefused(hazard, `${line} --referendum Title`),
  proposal: (hazard: string, line: string) => assertRefused(hazard, `${line} --group ${GROUP}`),
  async referendumFile(hazard: string, line: string) {
    await assertRefused(hazard, `referendum submit alice Title ${await generate(line)} --yes${alone(hazard)}`);
  },
  async batch(hazard: string, line: string) {
    const other = await generate(`account send ${line.split(' ')[2]} bob 1upokt`);
    await assertRefused(hazard, `tx batch ${other} ${await generate(line)} --yes${alone(hazard)}`);
  },
  async offline(hazard: string, line: string) {
    await assertRefused(hazard, `tx sign ${await generate(line)} --yes${alone(hazard)}`);
    await assertLibraryRefuses(hazard, line, (transaction, signer, options) =>
      signTransaction(transaction, signer, undefined, options),
    );
  },
  async broadcast(hazard: string, line: string) {
    const signed = await allowing(`tx sign ${await generate(line)} --yes`);
    await assertRefused(hazard, `tx broadcast ${save(signed)}${alone(hazard)}`);
    await assertLibraryRefuses(hazard, line, ({ message }, signer, options) => client.send(signer, message, options));
    await assertLibraryRefuses(hazard, line, ({ message }, signer, options) => client.sign(signer, message, options));
    await assertLibraryRefuses(hazard, line, async ({ message }, signer, options) =>
      signTransaction(await client.prepare(message, options), signer),
    );
  },
  async approval(hazard: string, line: string) {
    const id = (await allowing(`${line} --group ${GROUP} --wait --field proposal`)).trim();
    await assertRefused(hazard, `group approve bob ${GROUP} ${id} --yes${alone(hazard)}`);
    await succeed(`group revoke alice ${GROUP} ${id} --wait`);
  },
};

const TYPED = 'command dryRun proposal';
const STORED = `${TYPED} broadcast approval`;
/** A group is no owner here, so a node rejects its proposal before anyone can approve it. */
const GOVERNED = 'referendum referendumFile command proposal broadcast';
const DEAD = 'dead'.padStart(40, '0');

/** A command, and the ways of sending in which its hazard can be seen. A file keeps no spelling and no name. */
const CASES: readonly (readonly [hazard: string, line: string, ways: string])[] = [
  ['ADDRESS_UNSPENDABLE', `account send alice ${toBech32(DEAD, 'poto')} 1pokt`, `${STORED} list batch offline`],
  [
    'ADDRESS_UNSPENDABLE',
    `account send alice ${toHex(Buffer.from('Group:')).padEnd(40, '1')} 1pokt`,
    `${STORED} list batch`,
  ],
  ['ADDRESS_UNSPENDABLE', `account send alice 0x${NEW} 1pokt`, `${TYPED} list`],
  [
    'ADDRESS_UNSPENDABLE',
    'governance dao-send alice db5783e932e6e610053b96488707701820bcaca5 1pokt',
    `${GOVERNED} offline`,
  ],
  [
    'ADDRESS_UNSPENDABLE',
    `ibc transfer alice channel-0 ${toBech32(NEW, 'cosmos')}q 1pokt --allow-failure`,
    'command proposal offline',
  ],
  ['ADDRESS_UNKNOWN', `account send alice ${NEW} 1pokt`, `${TYPED} list`],
  ['ADDRESS_UNKNOWN', `governance dao-send alice ${NEW} 1pokt`, 'command referendum proposal'],
  ['ADDRESS_UNKNOWN', `governance change-parameter alice message_send_fee_owner ${NEW}`, 'command referendum proposal'],
  ['ADDRESS_UNKNOWN', `group create alice 1 bob ${NEW}`, 'command dryRun'],
  ['ADDRESS_UNKNOWN', `servicer revenue-share alice ${NEW}=25% --allow-failure`, 'command proposal'],
  ['ADDRESS_UNKNOWN', `ibc transfer alice channel-0 ${NEW} 1pokt --allow-failure`, 'command proposal'],
  ['ADDRESS_OF_VALIDATOR', `account send alice ${B.hex} 1pokt`, `${STORED} list batch`],
  [
    'OUTPUT_NOT_OWN',
    `servicer stake alice 15000pokt 0001 ${URL} --output ${OWNER.hex}`,
    'command dryRun broadcast batch offline',
  ],
  ['OUTPUT_NOT_OWN', `servicer edit carol 16000pokt 0001 ${URL}`, 'command dryRun broadcast batch'],
  ['VALIDATOR_BY_NAME', 'stake delegate alice acme 1pokt', TYPED],
  ['VALIDATOR_BY_NAME', `stake redelegate alice ${A.hex} Idle 2pokt --allow-failure`, TYPED],
  ['VALIDATOR_UNPROFITABLE', `stake delegate alice ${B.hex} 1pokt`, `${STORED} batch`],
  [
    'VALIDATOR_COULD_HALT',
    `validator stake alice 15000pokt a.example.org:1 --operator ${toHex(DAVE.publicKey)}`,
    `${STORED} batch`,
  ],
  [
    'VALIDATOR_COULD_HALT',
    `validator unpause alice --validator ${B.hex} --allow-failure`,
    'command proposal broadcast',
  ],
  ['DELEGATOR_STRANDED', 'account send bob alice all', 'command dryRun broadcast'],
  ['OWNER_CHANGE', 'governance set-owners alice bob', `${GOVERNED} offline`],
  ['OWNER_CHANGE', 'governance change-parameter alice acl_owner bob', `${GOVERNED} offline`],
  ['PARAM_RISK', 'governance change-parameter alice missed_blocks_burn_percentage 100%', `${GOVERNED} offline`],
  ['PARAM_RISK', 'governance change-parameter alice message_send_fee 100pokt', `${GOVERNED} offline`],
  ['PARAM_RISK', 'governance change-parameter alice referendum_blocks 1h', GOVERNED],
  ['ACTIVATION_UNSUPPORTED', 'governance feature alice burn_fee on 1010', GOVERNED],
  ['REFERENDUM_CONFLICT', 'referendum execute alice 2', STORED],
  ['REFERENDUM_NOT_EXECUTABLE', 'governance dao-burn alice 900000pokt', 'referendum referendumFile'],
  ['REFERENDUM_NOT_EXECUTABLE', 'governance dao-burn alice 900000pokt --referendum Title', STORED],
  ['TX_REFUSED', 'stake undelegate alice validator 900pokt', 'command dryRun broadcast batch'],
];

test('each hazard stops each way of sending it, until an option names it', async (t) => {
  for (const [hazard, line, ways] of CASES) {
    await t.test(`${hazard}: ${line}`, async () => {
      for (const way of ways.split(' ')) await WAYS[way as keyof typeof WAYS](hazard, line);
      const form = ways.includes('command') ? '' : ' --referendum Title';
      const isAllowedBy = async (options: string): Promise<boolean> =>
        new RegExp(`^allowed ${hazard}: `, 'm').test((await run(`${line}${form} --generate-only ${options}`)).stderr);
      assert.ok(await isAllowedBy(suggestedOptions((await run(`${line}${form} --generate-only`)).stderr)));
      const isUnseen = /^PARAM_RISK|BY_NAME|_CONFLICT/.test(hazard) || line.startsWith('servicer edit');
      assert.equal(await isAllowedBy(`--allow ${hazard}`), !isUnseen);
    });
  }
  // These need a second chain, or a voter who has left: see sdk/client/review/. Those of lists are tested with `send-many`.
  const untested = ALLOWED_CODES.filter((code) => !CASES.some(([hazard]) => hazard === code));
  assert.deepEqual(
    untested.filter((code) => !/^PAYMENTS_|^LAUNCH_/.test(code)),
    ['VOTE_WITHOUT_STAKE', 'IBC_TRUST_BROKEN'],
  );
});

test('a terminal asks, unless the command is told to ask nothing', async () => {
  const line = `account send alice ${ERIN.hex} 1pokt --wait`;
  await assertRefused('ADDRESS_UNKNOWN', line, 'no');
  await assertRefused('ADDRESS_UNKNOWN', `${line} --json`, 'yes');
  await assertRefused('ADDRESS_UNKNOWN', sendMany(`${ERIN.hex},1pokt`), 'yes');
  await assertRefused('TX_REFUSED', 'stake undelegate alice validator 900pokt', 'yes');
  assert.doesNotMatch((await run(line)).stderr, /poto1/, 'a mistyped address must not be given a checksum');
  for (const typo of [
    `governance set-owners alice ${NEW}`,
    `servicer stake alice 15000pokt 0001 ${URL} --output ${NEW}`,
  ])
    assert.ok(!(await run(`${typo} --generate-only`)).stderr.includes(toBech32(NEW, 'poto')), typo);
  assert.equal((await run(line, 'yes')).code, 0);
  assert.equal(await client.balance(ERIN.hex), POKT);
});

test('what is known to be right meets no hazard', async () => {
  await client.send(signerFromKey(ERIN.seed), messages.send({ from: ERIN.hex, to: BOB.hex, amount: POKT - 10_000n }));
  for (const line of [
    ...[toBech32(NEW, 'poto'), OWNER.hex, ERIN.hex, `0x${BOB.hex}`, GROUP, 'validator'].map(
      (to) => `account send alice ${to} 1pokt`,
    ),
    `servicer stake alice 15000pokt 0001 ${URL} --output bob`,
    `servicer stake alice 15000pokt 0001 ${URL} --output ${toBech32(NEW, 'poto')}`,
    `servicer edit carol 15000pokt 0002 ${URL}`,
    `validator stake alice 14000pokt a.example.org:1 --operator ${toHex(DAVE.publicKey)}`,
    'stake undelegate alice Acme all',
    'governance change-parameter alice message_send_fee_owner bob --referendum Title',
  ])
    assert.deepEqual(JSON.parse(await succeed(`${line} --dry-run --json`)).hazards, [], line);
});

test("a list's allowance covers its rows until they are paid, and no other row", async () => {
  const rows = [...'12345678'].map((digit) => `${digit.padStart(40, 'c')},1upokt`);
  const send = (some: string[]) => `${sendMany(some.join('\n'))} --run set`;
  const options = suggestedOptions((await run(send(rows))).stderr);
  assert.match(options, /^--allow ADDRESS_UNKNOWN:set-of-8:\w+$/);
  await assertRefused('ADDRESS_UNKNOWN', `${send([...rows, rows[0]!])} ${options}`);
  // The unsigned file expires, which leaves a run with unpaid rows. One recipient becomes known meanwhile.
  await succeed(`${send(rows)} ${options} --generate-only --valid-for 1 --output-dir ${layout.home}/unsigned`);
  await succeed(`account send alice ${toBech32('1'.padStart(40, 'c'), 'poto')} 1upokt --wait`);
  await network.advanceTo(Number(await client.height()) + 2);
  await assertRefused('ADDRESS_UNKNOWN', `${send([...rows, `${NEW},1upokt`])} ${options}`);
  await succeed(`${send(rows)} ${options}`);
  assert.equal(await client.balance('8'.padStart(40, 'c')), 1n);
});

test('a signed file can be broadcast again, although its message would now fail', async () => {
  await succeed('stake delegate carol validator 2pokt --wait');
  const signed = save(await succeed(`tx sign ${await generate('stake undelegate carol validator all')} --yes`));
  const send = (form: string) => succeed(`tx broadcast ${signed} --field hash${form}`);
  assert.equal(new Set([await send(''), await send(' --wait'), await send(''), await send(' --wait')]).size, 1);
});

test('a program gets the same hazards', async () => {
  const to = 'c3d4'.repeat(10);
  const message = messages.send({ from: ALICE.hex, to, amount: 1n });
  const [hazard] = await reviewMessage(client, message);
  assert.deepEqual([hazard?.code, hazard?.address], ['ADDRESS_UNKNOWN', to]);
  assert.deepEqual(await reviewMessage(client, { ...message }), []);
  assert.deepEqual(await reviewMessage(client, { ...message }, { typedAddresses: [to] }), [hazard]);
});

/** They open a key to store, show or move it, or to sign votes, relays or packets, which no user writes. */
const SIGNS_NO_MESSAGE = /^(?:keys |ibc key |ibc add-chain|genesis founder|init|signer serve|db reader|relay send)/;

/** The arguments with which a command gets as far as its signature. A new command fails the test until it has some. */
async function argumentsByCommand(): Promise<(readonly [RegExp, string])[]> {
  const payment = await generate('account send alice bob 1upokt');
  const burn = await generate(`account send alice ${DEAD} 1upokt`);
  const propose = async (line: string) => (await succeed(`${line} --group ${GROUP} --wait --field proposal`)).trim();
  const delayed = await succeed('group create alice 1 alice --delay 1 --wait --field group');
  await succeed(`account send alice bob 1upokt --group ${delayed.trim()} --wait`);
  await succeed('referendum submit alice Poll --wait');
  await succeed('service add alice test Test --wait');
  return [
    [/^bench$/, `--from alice --yes --out ${layout.home}/bench`],
    [/^account send$/, 'alice bob 1pokt'],
    [/^account send-many/, sendMany('bob,7upokt').replace('account send-many ', '')],
    [/^stake (?:un)?delegate/, 'alice validator 1pokt'],
    [/^stake redelegate/, `alice validator ${B.hex} 2pokt`],
    [/^stake withdraw/, 'alice validator --generate-only'],
    [/^referendum submit/, 'alice Poll'],
    [/^referendum vote/, 'alice 3 yes'],
    [/^referendum execute/, 'alice 1'],
    [/^group create/, 'alice 1 bob'],
    [/^group propose/, `alice ${GROUP} --threshold 1`],
    [/^group approve/, `bob ${GROUP} ${await propose('account send alice bob 1upokt')} --yes`],
    [/^group revoke/, `alice ${GROUP} ${await propose('account send alice bob 2upokt')}`],
    [/^group execute/, `alice ${delayed.trim()} 1`],
    [/^tx sign/, `${burn} --yes`],
    [/^tx batch/, `${payment} ${await generate('account send alice bob 2upokt')} --yes`],
    [/^ibc transfer/, `alice channel-0 ${toBech32(NEW, 'cosmos')} 1pokt`],
    [/^ibc recover/, '07-tendermint-0 07-tendermint-1 --from alice'],
    [/^governance change-parameter/, 'alice message_send_fee 1pokt'],
    [/^governance set-owners/, 'alice bob'],
    [/^governance upgrade/, 'alice 6 1010'],
    [/^governance feature/, 'alice burn_fees on 1010'],
    [/^governance dao-send/, 'alice bob 1pokt'],
    [/^governance dao-burn/, 'alice 1pokt'],
    [/^governance set-rate-limit/, 'alice channel-0 --max-inflow 1pokt --max-outflow 1pokt'],
    [/^governance remove-rate-limit/, 'alice channel-0'],
    [/^validator (?:stake|edit)/, 'alice 1pokt a.example.org:1'],
    [/^validator profile/, 'alice --validator validator --name Name'],
    [/^validator prove-key/, `${DEAD} --key alice`],
    [/^application (?:stake|edit)/, 'alice 20000pokt 0001'],
    [/^application (?:un)?delegate/, 'alice bob'],
    [/^servicer revenue-share/, 'alice bob=25%'],
    [/^service add/, 'alice more More'],
    [/^service edit/, 'alice test --name Other'],
    [/ (?:stake|edit)$/, `alice 20000pokt 0001 ${URL}`],
    [/ (?:unstake|pause|unpause)$/, 'alice'],
  ];
}

test('no command signs without the review', async () => {
  const table = await argumentsByCommand();
  const titles = withDescendants(await program())
    .filter(({ options }) => options.some(({ long }) => long === '--password-file'))
    .map((command) => titleOf(command).replace('potoroo ', ''))
    .filter((title) => !SIGNS_NO_MESSAGE.test(title));
  assert.ok(titles.length > 50);
  for (const title of titles) {
    const words = table.find(([pattern]) => pattern.test(title))?.[1];
    assert.ok(words !== undefined, `${title} has no arguments to try`);
    // An empty balance is a hazard for a delegator in any transaction but an exit, and unlike a failure takes no wait.
    const fails = /^stake (?:undelegate|withdraw)|send-many/.test(title);
    forecastPatch = { accepted: true, result_code: fails ? 1 : 0, error: '', balance_after: '0' };
    const isOffline = /^tx sign|prove-key/.test(title);
    await assertRefused(
      isOffline ? 'ADDRESS_UNSPENDABLE' : fails ? 'TX_REFUSED' : 'DELEGATOR_STRANDED',
      `${title} ${words}`,
    );
  }
});

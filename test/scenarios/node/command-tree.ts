import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { A } from '#actors/pocket/utility/testing/holders.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { program } from '#cli/program.ts';
import { suggestedOptions } from '#cli/testing/allowances.ts';
import { runCommandWith } from '#cli/testing/in-process.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { type KeyInfo, listKeys } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { titleOf, withDescendants } from '#scripts/docs/cli.ts';

/**
 * Runs every command that takes an amount or an address twice: with hex and uPOKT, and with names and POKT. Then each
 * amount is given without its unit, and with two meanings.
 */

const AMOUNT = '1.5pokt';
const GUESSES = [
  ['20000', '20000pokt or 20000upokt'],
  ['20.000pokt', '20000pokt or 20pokt'],
] as const;
const MENTIONS = /amount|pokt|address|bech32/i;

/** Values by the name of an argument, by an option, or by its placeholder. `@` marks an address, and `#` a public key. */
const VALUES: Readonly<Record<string, string>> = {
  ...each('key from', '@alice'),
  ...each('address to members group output delegator gateway application owner value peer destination', '@bob'),
  ...each('validator --validator addresses', '@validator'),
  amount: AMOUNT,
  shares: '@bob=25%',
  'address=amount': `@bob=${AMOUNT}`,
  'public-key': '#bob',
  '--stake': '20000pokt',
};

/** What else a command needs, by the name of the argument, or by command and name. */
const FILLERS: Readonly<Record<string, string>> = {
  ...each('id threshold', '1'),
  ...each('chains service add.id edit.id', '0001'),
  ...each('title receiver', 'text'),
  ...each('client substitute', '07-tendermint-0'),
  'service-url': 'http://127.0.0.1:1',
  'change-parameter.name': 'message_send_fee_owner',
  'feature.name': 'burn_fees',
  channel: 'channel-0',
  option: 'yes',
  state: 'on',
  version: '5',
  height: '0',
  file: 'out.json',
};

const EXTRAS: readonly (readonly [RegExp, string])[] = [
  [/^governance/, '--referendum Title --force'],
  [/^validator profile|^service edit/, '--name Name'],
  [/^validator stake/, '127.0.0.1:1'],
  [/^account send-many/, '--output-dir unsigned --journal journal'],
  [/^genesis(?: export)?$/, '--chain-id walk'],
  [/^genesis founder/, '--name Name --announce 127.0.0.1 --commission 10% --unencrypted'],
  [/^genesis$/, `--validator ${toHex(A.publicKey)}@127.0.0.1:1`],
];

/** They belong to another protocol, run where there are no keys, load the node, or name network addresses or the key to change. */
const OTHER_COMMANDS = /^(?:bench|byron|kubernetes|ibc (?:key|add-chain)|init|signer|peer add|keys (?!show)|tx sign)/;
/** Their help mentions an address or an amount, but they take none. */
const OTHER_VALUES =
  /^(?:--(?:address-prefix|allow|allow-private|denom|decimal-mark|salt|token)|service-url|receiver|csv|key@host:port)$/;

function each(names: string, value: string): Record<string, string> {
  return Object.fromEntries(names.split(' ').map((name) => [name, value]));
}

/** A new argument or option fails the test until it is listed above. */
function valueFor(names: readonly string[], help: string): string | undefined {
  if (names.some((name) => OTHER_VALUES.test(name))) return undefined;
  const value = names.map((name) => VALUES[name]).find(Boolean);
  assert.ok(value !== undefined || !MENTIONS.test(`${names} ${help}`), `${names} has no value to try: ${help}`);
  return value;
}

/** A proposal ends early, because there is no such group. So `--group` gets a line of its own. */
function linesOf(command: Command, files: Readonly<Record<string, string>>): string[] {
  const title = titleOf(command).replace('potoroo ', '');
  if (OTHER_COMMANDS.test(title)) return [];
  const has = (flag: string): boolean => command.options.some(({ long }) => long === flag);
  const operands = command.registeredArguments.map((one) => {
    const filler = FILLERS[`${command.name()}.${one.name()}`] ?? FILLERS[one.name()] ?? files[one.name()];
    return valueFor([one.name()], one.description) ?? (one.required ? filler : '');
  });
  const options = command.options.flatMap(({ long = '', flags, description }) => {
    const placeholder = /[<[]([^.>\]]+)/.exec(flags)?.[1];
    const value = placeholder && long !== '--group' && valueFor([long, placeholder], description);
    return value ? `${long} ${value}` : [];
  });
  if (!/@|pokt/.test([...operands, ...options].join())) return [];
  const extras = EXTRAS.filter(([pattern]) => pattern.test(title)).map(([, words]) => words);
  const line = [
    title,
    ...operands,
    ...extras,
    ...options,
    ...['--generate-only', '--json', '--allow-failure'].filter(has),
  ].join(' ');
  return has('--group') ? [line, `${line} --group @bob`] : [line];
}

function spell(line: string, keys: readonly KeyInfo[], isFriendly: boolean): string[] {
  const amounts = isFriendly ? line : line.replace(/([\d.]+)pokt/g, (_, pokt) => `${Number(pokt) * 1e6}upokt`);
  const text = amounts.replace(/([@#])([a-z]+)/g, (_, mark: string, name: string) => {
    const { address, publicKey } = keys.find((key) => key.name === name)!;
    if (isFriendly) return name;
    return mark === '@' ? address : publicKey;
  });
  return text.trim().split(/ +/);
}

/** The error, or the result without what differs from one run to the next. */
async function outcomeOf(words: readonly string[]): Promise<string> {
  const cwd = temporaryDirectory();
  const { code, stdout, stderr } = await runCommandWith({ cwd }, words);
  // A refusal would hide the message that the line builds.
  if (words.includes('--allow-failure') && !words.includes('--allow') && stderr.includes('If you mean it'))
    return outcomeOf([...words, ...suggestedOptions(stderr).split(' ')]);
  if (code !== 0) return /^error .*/m.exec(stderr)![0].replace(/height \d+( \(.*?\))?/g, 'height');
  if (words.includes('--generate-only')) assert.match(stderr, /^(?:the fee|the cost|fees) /m, 'it has a forecast');
  const varying = /nonce|bytes|height|time|until|proof|hash|sha256|changed/;
  const lines = stdout.replaceAll(cwd, '').split('\n').filter(Boolean);
  if (words[0] === 'genesis' && words[1] === FILLERS.file) lines.push(readFileSync(join(cwd, FILLERS.file!), 'utf8'));
  return JSON.stringify(lines.map((line) => JSON.parse(line, (key, value) => (varying.test(key) ? undefined : value))));
}

/** @param layout of a running node, with the keys alice, bob and validator. It must be the default home */
export async function checkUnitsAndNames(layout: HomeLayout): Promise<void> {
  const { keys } = await listKeys(layout.keys);
  const [csv, ...parts] = ['walk.csv', 'walk-1.json', 'walk-2.json'].map((name) => join(layout.home, name));
  for (const part of parts)
    writeFileSync(part, (await runCommandWith({}, 'account send alice bob 1upokt --generate-only'.split(' '))).stdout);
  const files = { csv: csv!, files: parts.join(' ') };
  const lines = withDescendants(await program()).flatMap((command) => linesOf(command, files));
  assert.ok(lines.length > 120, `only ${lines.length} command lines were found`);
  const run = (line: string, isFriendly: boolean, listed = AMOUNT): Promise<string> => {
    writeFileSync(files.csv, spell(`to,amount @bob,${AMOUNT} @bob,${listed}`, keys, isFriendly).join('\n'));
    return outcomeOf(spell(line, keys, isFriendly));
  };
  const faults: string[] = [];
  for (const line of lines) {
    const [plain, friendly] = [await run(line, false), await run(line, true)];
    const isUnread = /^error (?:USAGE(?!: a group has no key)|INTERNAL|(?!TX_FILE)\w+_INVALID|KEY_UNKNOWN)/.test(
      friendly,
    );
    if (isUnread || plain !== friendly) faults.push(`${line}\n${plain}\n${friendly}`);
    for (const [typed, advice] of GUESSES) {
      const outcomes = line.includes(files.csv) ? [await run(line, true, typed)] : [];
      for (const { 0: amount, index } of line.matchAll(/[\d.]+pokt/g))
        outcomes.push(await run(line.slice(0, index) + typed + line.slice(index + amount.length), true));
      faults.push(...outcomes.filter((one) => !one.includes(advice)).map((one) => `${line} with ${typed}\n${one}`));
    }
  }
  assert.deepEqual(faults, []);
}

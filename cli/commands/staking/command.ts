import { parseTokens } from '#api/text/amounts.ts';
import { SERVICE_ID } from '#chain/encoding/text.ts';
import { stakesItself } from '#chain/state/actor.ts';
import { GEO_ZONE_FIX, isGeoZone } from '#chain/state/actor-options.ts';
import type { KeyProof } from '#chain/transactions/messages.ts';
import { isServiceUrl, SERVICE_URL_FIX } from '#chain/transactions/service-url.ts';
import { CodedError } from '#runtime/errors.ts';
import { addressOfKey } from '#sdk/client/signer.ts';
import {
  stake as buildStake,
  delegate,
  editStake,
  pause,
  undelegate,
  unpause,
  unstake,
} from '#sdk/client/transactions/messages.ts';
import { resolveAddress } from '../../client/address.ts';
import { AMOUNT_FORMS } from '../../client/amount.ts';
import { findNamedKey } from '../../client/find-key.ts';
import { resolveRecipient } from '../../client/recipient.ts';
import { type SubmitFlags, submitMessage, withSubmit } from '../../client/submit.ts';
import { Command } from '../../command.ts';
import { earningsCommand } from '../../relays/earnings-command.ts';
import { relayRoleStartCommand } from '../../relays/start-command.ts';
import { parseHex32 } from '../../terminal/arguments.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { type ActorType, APPLICATION, SERVICER, VALIDATOR } from './actor-types.ts';
import { describeForeignStake } from './existing-stake.ts';
import { readHomeServiceUrl, readHomeValidatorKey } from './home.ts';
import { parseKeyProof, withKeyProof } from './key-proof.ts';
import { profileCommand } from './profile-command.ts';
import { proveKeyCommand } from './prove-key-command.ts';
import { reportCardsCommand } from './report-cards-command.ts';
import { revenueShareCommand } from './revenue-share-command.ts';
import { type ActorFlags, submitForActor, withActor } from './select-actor.ts';
import { listCommand, statusCommand } from './show-commands.ts';

const KEY = 'key that signs and pays: name, address, or path of a key file';
const CHAINS = 'comma-separated service IDs of four letters or digits each';
const GEO_ZONE =
  'region such as eu-west; half of the seats of a session go to servicers in the zone of the application';

export function applicationCommand(): Command {
  return stakingCommand(APPLICATION)
    .addCommand(
      gatewayCommand(
        'delegate',
        'Authorize a gateway to sign relays for an application, starting with the next session',
      ),
    )
    .addCommand(gatewayCommand('undelegate', 'Revoke the authorization of a gateway, starting with the next session'));
}

export function servicerCommand(): Command {
  return stakingCommand(SERVICER)
    .addCommand(relayRoleStartCommand('servicer'))
    .addCommand(earningsCommand())
    .addCommand(revenueShareCommand())
    .addCommand(reportCardsCommand());
}

export function validatorCommand(): Command {
  return stakingCommand(VALIDATOR).addCommand(profileCommand()).addCommand(proveKeyCommand());
}

/** The staking commands for one actor type. */
export function stakingCommand(kind: ActorType): Command {
  const { name, param } = kind;
  const [chains, url] = examplesOf(kind);
  const when = name === VALIDATOR.name ? 'at the height after its block' : 'with the next session';
  return new Command(name)
    .description(kind.description)
    .notes(`The operator key and the output key of ${a(kind)} can both manage it. A change takes effect ${when}.`)
    .examples(
      `potoroo ${name} stake alice 20000pokt${chains}${name === VALIDATOR.name ? '' : url} --wait`,
      `potoroo ${name} list`,
    )
    .addCommand(stakeCommand(kind))
    .addCommand(editCommand(kind))
    .addCommand(
      stateCommand(
        kind,
        'unstake',
        `Unstake ${a(kind)}. The stake is returned to its output address after ${param}_unstaking_blocks`,
      ),
    )
    .addCommand(
      stateCommand(
        kind,
        'pause',
        `Pause ${a(kind)}. It is unstaked if it stays paused longer than ${param}_max_pause_blocks`,
      ),
    )
    .addCommand(
      stateCommand(kind, 'unpause', `Resume a paused ${name}, at least ${param}_minimum_pause_blocks after the pause`),
    )
    .addCommand(listCommand(kind))
    .addCommand(statusCommand(kind));
}

/** Example arguments, each with a leading space. */
function examplesOf({ hasChains, urlHelp, name }: ActorType): [string, string] {
  const url = name === VALIDATOR.name ? ' node.example.org:42069' : ' https://relays.example.org:443';
  return [hasChains ? ' 0001,0021' : '', urlHelp === null ? '' : url];
}

function a({ name }: ActorType): string {
  return name === APPLICATION.name ? `an ${name}` : `a ${name}`;
}

interface StakeFlags extends SubmitFlags {
  operator?: string;
  keyProof?: KeyProof;
  output?: string;
  geoZone?: string;
}

function stakeCommand(kind: ActorType): Command {
  const { name, hasChains, urlHelp } = kind;
  const isOfHome = name === VALIDATOR.name;
  const command = withSubmit(new Command('stake'))
    .description(`Stake ${a(kind)}`)
    .argument('<key>', KEY)
    .argument('<amount>', `the stake, ${AMOUNT_FORMS}`);
  if (hasChains) command.argument('<chains>', CHAINS);
  if (isOfHome)
    command.argument('[service-url]', `${urlHelp}, host:port (default: the address that the home announces)`);
  else if (urlHelp !== null) command.argument('<service-url>', `${urlHelp}, http(s)://host:port`);
  if (!isOfHome) command.option('--geo-zone <zone>', `${GEO_ZONE} (default: none)`);
  const standard = isOfHome ? 'the validator key of the home' : '<key>';
  if (!stakesItself(kind.type))
    command.option(
      '--operator <public-key>',
      `public key of the ${name}, as 64 hex digits or a key's name (default: ${standard})`,
    );
  if (isOfHome)
    command.option(
      '--key-proof <proof>',
      'consent of a validator key that is elsewhere, from `potoroo validator prove-key`',
      parseKeyProof,
    );
  return command
    .option('--output <address>', 'address that receives the stake after unstaking (default: <key>)')
    .addHelpText('after', isOfHome ? VALIDATOR_HELP : helpOf(kind))
    .action((...given: unknown[]) => {
      const [wanted, amount, ...rest] = given.slice(0, command.registeredArguments.length) as string[];
      const chains = hasChains ? chainsIn(rest.shift()!) : [];
      return stake(kind, wanted!, { amount: amount!, chains, url: rest[0] }, command.opts<StakeFlags>());
    });
}

const VALIDATOR_HELP = `
<key> pays the stake and receives it back. The validator is the key of the home, which needs no funds. If you pass a service
URL without --home or --operator, <key> itself becomes the validator.
While a validator allow list is in force, the validator key must consent. The command signs a key proof if it has that key.
Stake well above validator_minimum_stake: a validator that is slashed below it is unstaked.

Examples:
  $ potoroo validator stake alice 20000pokt --wait
  $ potoroo validator stake ./alice.json 20000pokt --home ./node --wait
  $ potoroo validator stake ./node/validator.json 20000pokt node.example.org:42069 --wait
  $ potoroo validator stake alice 20000pokt node.example.org:42069 --operator PUBLIC_KEY
`;

function helpOf(kind: ActorType): string {
  const stake = `$ potoroo ${kind.name} stake alice 20000pokt${examplesOf(kind).join('')}`;
  if (stakesItself(kind.type))
    return `\n<key> pays the stake and becomes the ${kind.name}.\n\nExample:\n  ${stake} --wait\n`;
  return `
<key> pays the stake and receives it back. It also becomes the ${kind.name}, unless --operator names another key.

Examples:
  ${stake} --wait
  ${stake} --operator PUBLIC_KEY
`;
}

async function stake(
  { name, type, urlHelp }: ActorType,
  wanted: string,
  { amount, chains, url }: { amount: string; chains: string[]; url: string | undefined },
  flags: StakeFlags,
): Promise<void> {
  const staked = parseTokens(amount);
  if (url !== undefined) checkUrl(url);
  const geoZone = parseGeoZone(flags.geoZone);
  const output = flags.output === undefined ? undefined : await resolveRecipient(flags.output, flags);
  const operator = flags.operator === undefined ? null : await resolveOperator(flags.operator, flags);
  const serviceUrl = urlHelp === null ? '' : (url ?? readHomeServiceUrl(flags.home));
  const isOfHome = name === VALIDATOR.name && operator === null && (url === undefined || flags.home !== undefined);
  const own = isOfHome ? await readHomeValidatorKey(flags.home) : null;
  await submitMessage(wanted, flags, async (key, client) => {
    const signer = key.address;
    const publicKey = operator ?? (own ?? key).publicKey;
    const fields = { signer, output: output ?? signer, amount: staked };
    const address = addressOfKey(publicKey);
    // Someone who sees the pending stake can still get ahead of it, so a failure is checked again.
    const explainRefusal = () => describeForeignStake(client, name, address, fields.output);
    const conflict = await explainRefusal();
    if (conflict !== null) throw new CodedError('ACTOR_EXISTS', conflict, { actor: address });
    if (!flags.wait && !flags.dryRun && !stakesItself(type))
      note(`once it is committed, check that \`potoroo ${name} status ${address}\` shows your output address`);
    const terms = { actorType: name, publicKey, chains, serviceUrl, geoZone, keyProof: flags.keyProof };
    return {
      message: await withKeyProof(buildStake({ ...terms, ...fields }), client, flags),
      shown: { [name]: address, ...fields },
      explainRefusal,
    };
  });
}

/** @returns the public key. @throws USAGE */
async function resolveOperator(text: string, flags: SubmitFlags): Promise<string> {
  const named = /^(?:0x)?[0-9a-f]{64}$/i.test(text) ? undefined : await findNamedKey(text, flags);
  return named?.publicKey ?? parseHex32(text, "--operator must be a public key of 64 hex digits, or a key's name");
}

function editCommand(kind: ActorType): Command {
  const { name, hasChains, urlHelp } = kind;
  const [chains, url] = examplesOf(kind);
  const replaced = [...(hasChains ? ['chains'] : []), ...(urlHelp === null ? [] : ['URL'])].join(' and ');
  const command = withActor(kind, new Command('edit'))
    .description(`Increase the stake of ${a(kind)} and replace its ${replaced}`)
    .argument('<key>', KEY)
    .argument('<amount>', `new total stake, not below the current one, ${AMOUNT_FORMS}`);
  if (hasChains) command.argument('<chains>', CHAINS);
  if (urlHelp !== null) command.argument('<service-url>', `new ${urlHelp}`);
  if (hasChains) command.option('--geo-zone <zone>', `${GEO_ZONE}; "" for none (default: unchanged)`);
  return command
    .examples(`potoroo ${name} edit alice 25000pokt${chains}${url} --wait`)
    .action(async (...given: unknown[]) => {
      const [wanted, amount, ...rest] = given.slice(0, command.registeredArguments.length) as string[];
      const staked = parseTokens(amount!);
      const served = hasChains ? chainsIn(rest.shift()!) : [];
      const serviceUrl = rest[0] ?? '';
      if (urlHelp !== null) checkUrl(serviceUrl);
      const flags = command.opts<ActorFlags & { geoZone?: string }>();
      const newZone = parseGeoZone(flags.geoZone);
      await submitForActor(kind, wanted!, flags, async (address, signer, client) => {
        const actor = await client.actor(name, address);
        const geoZone = newZone ?? (hasChains ? actor?.geoZone : undefined);
        return editStake({
          actorType: name,
          address,
          chains: served,
          amount: staked,
          serviceUrl,
          signer,
          geoZone,
        });
      });
    });
}

function stateCommand(kind: ActorType, verb: 'unstake' | 'pause' | 'unpause', description: string): Command {
  const { name } = kind;
  const selection = { isIrreversible: verb === 'unstake' };
  return withActor(kind, new Command(verb), selection)
    .description(description)
    .argument('<key>', KEY)
    .examples(`potoroo ${name} ${verb} alice --wait`, `potoroo ${name} ${verb} owner --${name} bob`)
    .action((wanted: string, flags: ActorFlags) =>
      submitForActor(
        kind,
        wanted,
        flags,
        (address, signer) => ({ unstake, pause, unpause })[verb]({ actorType: name, address, signer }),
        selection,
      ),
    );
}

function gatewayCommand(verb: 'delegate' | 'undelegate', description: string): Command {
  return withActor(APPLICATION, new Command(verb))
    .description(description)
    .argument('<key>', KEY)
    .argument('<gateway>', 'address of the gateway')
    .examples(`potoroo application ${verb} alice bob --wait`)
    .action(async (wanted: string, given: string, flags: ActorFlags) => {
      const gateway = await resolveAddress(given, flags);
      return submitForActor(APPLICATION, wanted, flags, (application, signer) =>
        ({ delegate, undelegate })[verb]({ application, gateway, signer }),
      );
    });
}

/** @throws USAGE */
function chainsIn(text: string): string[] {
  const chains = text.split(',');
  if (chains.every((id) => SERVICE_ID.test(id))) return chains;
  throw usageError(`<chains> must be ${CHAINS}, such as 0001,0021`);
}

/** Accepts any letter case. @throws USAGE */
function parseGeoZone(text: string | undefined): string | undefined {
  const zone = text?.toLowerCase();
  if (isGeoZone(zone)) return zone;
  throw usageError(`invalid --geo-zone: ${GEO_ZONE_FIX}`);
}

/** @throws USAGE */
function checkUrl(text: string): void {
  if (!isServiceUrl(text)) throw usageError(`invalid service URL: ${SERVICE_URL_FIX}`);
}

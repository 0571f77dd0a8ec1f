import { Command } from 'commander';
import { addressOf } from '../actors/pocket/chain/encoding/address.ts';
import { parseAmount } from '../actors/pocket/chain/encoding/amounts.ts';
import { fromHex, plainHex, toHex } from '../actors/pocket/chain/encoding/hex.ts';
import type { Message } from '../actors/pocket/chain/transactions/messages.ts';
import { isServiceUrl, SERVICE_URL_FIX } from '../actors/pocket/chain/transactions/service-url.ts';
import type { KeyInfo } from '../config/keystore.ts';
import { hasCode } from '../runtime/errors.ts';
import type { NodeClient } from './node-client.ts';
import { addressIn, hasDefaultHome } from './places.ts';
import { earningsCommand } from './relays/earnings-command.ts';
import { partStartCommand } from './relays/start-command.ts';
import { serviceUrlOf, validatorOfHome } from './staking/home.ts';
import { APPLICATION, type Kind, SERVICER, VALIDATOR } from './staking/kinds.ts';
import { actorSchema, listCommand, statusCommand } from './staking/show-commands.ts';
import { type SubmitFlags, submitMessage, withSubmit } from './submit.ts';
import { usageError } from './terminal.ts';

const KEY = 'key that pays: address or name in the key directory, or path of a key file';
const CHAINS = 'relay chains, four letters or digits each, with commas between';
const EXAMPLE_ADDRESS = '5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa';
const EXAMPLE_KEY = '3b6a27bcceb6a42d62a3a8d02a6f0d73653215771de243a63ac048a18b59da29';

export function applicationCommand(): Command {
  return stakingCommand(APPLICATION)
    .addCommand(gatewayCommand('delegate', 'Let a gateway sign relays for an application, from the next session on'))
    .addCommand(gatewayCommand('undelegate', 'Let it sign no longer, from the next session on'));
}

export function servicerCommand(): Command {
  return stakingCommand(SERVICER).addCommand(partStartCommand('servicer')).addCommand(earningsCommand());
}

export function validatorCommand(): Command {
  return stakingCommand(VALIDATOR);
}

/** All that an operator does with actors of one type. */
function stakingCommand(kind: Kind): Command {
  const { name, does } = kind;
  const [chains, url] = examplesOf(kind);
  const when = name === VALIDATOR.name ? 'from the height after its block' : 'from the next session on';
  return new Command(name)
    .description(kind.description)
    .addHelpText(
      'after',
      `
Whoever operates ${a(kind)}, or gets its stake back, may give it orders. A change counts ${when}.

Examples:
  $ potoroo ${name} stake alice 20000000000${chains}${name === VALIDATOR.name ? '' : url} --wait
  $ potoroo ${name} list
`,
    )
    .addCommand(stakeCommand(kind))
    .addCommand(editCommand(kind))
    .addCommand(orderCommand(kind, 'unstake', 'Leave: the stake is paid to the output after the unstaking blocks'))
    .addCommand(orderCommand(kind, 'pause', `Stop to ${does} for a while; who pauses too long leaves`))
    .addCommand(
      orderCommand(
        kind,
        'unpause',
        `${does[0]!.toUpperCase()}${does.slice(1)} again, some blocks after the pause at the earliest`,
      ),
    )
    .addCommand(listCommand(kind))
    .addCommand(statusCommand(kind));
}

/** Arguments as they stand in examples, each with a space before it. */
function examplesOf({ hasChains, reached, name }: Kind): [string, string] {
  const url = name === VALIDATOR.name ? ' node.example.org:42069' : ' https://relays.example.org:443';
  return [hasChains ? ' 0001,0021' : '', reached === null ? '' : url];
}

function a({ name }: Kind): string {
  return name === APPLICATION.name ? `an ${name}` : `a ${name}`;
}

interface StakeFlags extends SubmitFlags {
  operator?: string;
  output?: string;
}

function stakeCommand(kind: Kind): Command {
  const { name, hasChains, reached } = kind;
  const isOfHome = name === VALIDATOR.name;
  const command = withSubmit(new Command('stake'))
    .description(`Make ${a(kind)}`)
    .argument('<key>', KEY)
    .argument('<amount>', 'uPOKT to stake, a whole number');
  if (hasChains) command.argument('<chains>', CHAINS);
  if (isOfHome) command.argument('[service-url]', `where ${reached}, host:port (default: what the home announces)`);
  else if (reached !== null) command.argument('<service-url>', `where ${reached}, http(s)://host:port`);
  const standard = isOfHome ? 'that of the home' : '<key>';
  return command
    .option('--operator <public-key>', `key of the ${name}, 64 hex digits (default: ${standard})`)
    .option('--output <address>', 'who gets the stake back (default: <key>)')
    .addHelpText('after', isOfHome ? VALIDATOR_HELP : helpOf(kind))
    .action((...given: unknown[]) => {
      const [wanted, amount, ...rest] = given.slice(0, command.registeredArguments.length) as string[];
      const chains = hasChains ? chainsIn(rest.shift()!) : [];
      return stake(kind, wanted!, { amount: amount!, chains, url: rest[0] }, command.opts<StakeFlags>());
    });
}

const VALIDATOR_HELP = `
The key pays the stake and gets it back; the validator is the one of the home, which needs no money. With a service URL, and
without --home or --operator, the key itself is the validator.

Examples:
  $ potoroo validator stake alice 20000000000 --wait
  $ potoroo validator stake ./alice.json 20000000000 --home ./node --wait
  $ potoroo validator stake ./node/validator.json 20000000000 node.example.org:42069 --wait
  $ potoroo validator stake alice 20000000000 node.example.org:42069 --operator ${EXAMPLE_KEY}
`;

function helpOf(kind: Kind): string {
  const stake = `$ potoroo ${kind.name} stake alice 20000000000${examplesOf(kind).join('')}`;
  return `
The key pays the stake and gets it back; it is the ${kind.name} itself unless --operator names another.

Examples:
  ${stake} --wait
  ${stake} --operator ${EXAMPLE_KEY}
`;
}

async function stake(
  { name, type, reached }: Kind,
  wanted: string,
  { amount, chains, url }: { amount: string; chains: string[]; url: string | undefined },
  flags: StakeFlags,
): Promise<void> {
  const staked = parseAmount(amount);
  if (url !== undefined) checkUrl(url);
  const output = flags.output === undefined ? null : addressIn(flags.output);
  const operator = flags.operator === undefined ? null : plainHex(flags.operator);
  if (operator !== null && !/^[0-9a-f]{64}$/.test(operator)) {
    throw usageError('--operator is a public key: 64 hex digits');
  }
  const serviceUrl = reached === null ? '' : (url ?? serviceUrlOf(flags.home));
  const isOfHome = name === VALIDATOR.name && operator === null && (url === undefined || flags.home !== undefined);
  const own = isOfHome ? await validatorOfHome(flags.home) : null;
  await submitMessage(wanted, flags, (key) => {
    const signer = fromHex(key.address);
    const publicKey = fromHex(operator ?? (own ?? key).publicKey);
    const message: Message = {
      type: 'utility.MessageStake',
      ...{ actorType: type, publicKey, chains, amount: staked, serviceUrl, signer },
      output: output ?? signer,
    };
    const shown = { [name]: toHex(addressOf(publicKey)), signer: key.address };
    return { message, shown: { ...shown, output: toHex(message.output), amount: staked } };
  });
}

type OrderFlags = SubmitFlags & Partial<Record<Kind['name'], string>>;

function withActor({ name }: Kind, command: Command): Command {
  const standard = name === VALIDATOR.name ? '<key>, or that of the home' : '<key>';
  return withSubmit(command).option(`--${name} <address>`, `the ${name} (default: ${standard})`);
}

/** Whom an order is about: the key itself if it is one, else the validator of the home, which it has paid for. */
async function actorMeant({ name }: Kind, flags: OrderFlags, key: KeyInfo, client: NodeClient): Promise<Uint8Array> {
  const named = flags[name];
  if (named !== undefined) return addressIn(named);
  const isOwn = flags.home === undefined && (!hasDefaultHome() || (await isValidator(key.address, client)));
  const isKey = name !== VALIDATOR.name || isOwn;
  return fromHex(isKey ? key.address : (await validatorOfHome(flags.home)).address);
}

async function isValidator(address: string, client: NodeClient): Promise<boolean> {
  try {
    await client.ask('/v1/query/validator', { address, height: 0 }, actorSchema);
    return true;
  } catch (error) {
    if (hasCode(error, 'ACTOR_NOT_FOUND')) return false;
    throw error;
  }
}

function editCommand(kind: Kind): Command {
  const { name, type, hasChains, reached } = kind;
  const [chains, url] = examplesOf(kind);
  const replaced = [...(hasChains ? ['chains'] : []), ...(reached === null ? [] : ['URL'])].join(' and ');
  const command = withActor(kind, new Command('edit'))
    .description(`Raise the stake of ${a(kind)}, and replace its ${replaced}`)
    .argument('<key>', KEY)
    .argument('<amount>', 'uPOKT, the whole stake from now on: at least what it is');
  if (hasChains) command.argument('<chains>', CHAINS);
  if (reached !== null) command.argument('<service-url>', `where ${reached} from now on: host:port`);
  return command
    .addHelpText('after', `\nExample:\n  $ potoroo ${name} edit alice 25000000000${chains}${url} --wait\n`)
    .action(async (...given: unknown[]) => {
      const [wanted, amount, ...rest] = given.slice(0, command.registeredArguments.length) as string[];
      const staked = parseAmount(amount!);
      const served = hasChains ? chainsIn(rest.shift()!) : [];
      const serviceUrl = rest[0] ?? '';
      if (reached !== null) checkUrl(serviceUrl);
      await order(kind, wanted!, command.opts<OrderFlags>(), (address, signer) => ({
        type: 'utility.MessageEditStake',
        ...{ actorType: type, address, chains: served, amount: staked, serviceUrl, signer },
      }));
    });
}

const ORDERS = {
  unstake: 'utility.MessageUnstake',
  pause: 'utility.MessagePause',
  unpause: 'utility.MessageUnpause',
} as const;

function orderCommand(kind: Kind, verb: keyof typeof ORDERS, description: string): Command {
  const { name, type } = kind;
  return withActor(kind, new Command(verb))
    .description(description)
    .argument('<key>', KEY)
    .addHelpText(
      'after',
      `
Examples:
  $ potoroo ${name} ${verb} alice --wait
  $ potoroo ${name} ${verb} owner --${name} ${EXAMPLE_ADDRESS}
`,
    )
    .action((wanted: string, flags: OrderFlags) =>
      order(kind, wanted, flags, (address, signer) => ({ type: ORDERS[verb], actorType: type, address, signer })),
    );
}

function gatewayCommand(verb: 'delegate' | 'undelegate', description: string): Command {
  return withActor(APPLICATION, new Command(verb))
    .description(description)
    .argument('<key>', KEY)
    .argument('<gateway>', 'address of the gateway')
    .addHelpText('after', `\nExample:\n  $ potoroo application ${verb} alice ${EXAMPLE_ADDRESS} --wait\n`)
    .action((wanted: string, given: string, flags: OrderFlags) => {
      const gateway = addressIn(given);
      const type = verb === 'delegate' ? 'utility.MessageDelegate' : 'utility.MessageUndelegate';
      return order(APPLICATION, wanted, flags, (application, signer) => ({ type, application, gateway, signer }));
    });
}

async function order(
  kind: Kind,
  wanted: string,
  flags: OrderFlags,
  make: (address: Uint8Array, signer: Uint8Array) => Message,
): Promise<void> {
  const named = flags[kind.name];
  if (named !== undefined) addressIn(named);
  await submitMessage(wanted, flags, async (key, client) => {
    const signer = fromHex(key.address);
    const address = await actorMeant(kind, flags, key, client);
    return { message: make(address, signer), shown: { [kind.name]: toHex(address), signer: key.address } };
  });
}

/** @throws USAGE */
function chainsIn(text: string): string[] {
  const chains = text.split(',');
  if (chains.every((id) => /^[0-9A-Za-z]{4}$/.test(id))) return chains;
  throw usageError(`<chains> are ${CHAINS}, such as 0001,0021`);
}

/** @throws USAGE */
function checkUrl(text: string): void {
  if (!isServiceUrl(text)) throw usageError(`the service URL is wrong: ${SERVICE_URL_FIX}`);
}

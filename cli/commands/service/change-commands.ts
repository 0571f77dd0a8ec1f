import { getParam } from '#api/routes/governance/governance.ts';
import { formatTokens } from '#api/text/amounts.ts';
import { findPricesProblem, MAX_COMPUTE_UNITS } from '#chain/pricing/price.ts';
import { type PricesJson, parsePricesJson } from '#chain/state/record-json.ts';
import { isServiceName, SERVICE_NAME_FIX } from '#chain/state/relays/service.ts';
import { CodedError, orNull } from '#runtime/errors.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { parseServiceId } from '../../client/service-id.ts';
import { type SubmitFlags, submitMessage, withSubmit } from '../../client/submit.ts';
import { Command } from '../../command.ts';
import { collect } from '../../terminal/arguments.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { findService, ID_HELP } from './read-services.ts';

type Method = PricesJson['methods'][number];

/** What an owner decides about a service. */
interface Offer extends PricesJson {
  id: string;
  name: string;
}

interface ChangeFlags extends SubmitFlags {
  name?: string;
  computeUnits?: number;
  method?: string[];
  removeMethod?: string[];
}

function changeCommand(verb: string, defaultUnits: string): Command {
  return withSubmit(new Command(verb))
    .argument('<key>', "the owner's key, which signs and pays: name, address, or path of a key file")
    .argument('<id>', ID_HELP)
    .option(
      '--compute-units <units>',
      `price of a call whose method is not listed (default: ${defaultUnits})`,
      wholeNumber(1, Number(MAX_COMPUTE_UNITS)),
    )
    .option('--method <name=units>', 'price of one JSON-RPC method; repeat it for up to 64 methods', collect);
}

export function addCommand(): Command {
  return changeCommand('add', '1')
    .description('Add a service and become its owner. It costs add_service_fee')
    .argument('[name]', 'name for people to read (default: the ID)')
    .notes(`
The owner sets the prices and earns 2.5 % of every paid claim. Only acl_owner can add an ID that servicers are already staked for.
`)
    .examples(
      'potoroo service add alice 0021 Ethereum --compute-units 2 --method eth_getLogs=20 --method eth_chainId=1 --wait',
    )
    .action(async (wanted: string, given: string, name: string | undefined, flags: ChangeFlags) => {
      const id = parseServiceId(given);
      const offer = checkOffer({
        id,
        name: name ?? id,
        compute_units: flags.computeUnits ?? 1,
        methods: parseMethods(flags),
      });
      await submitMessage(wanted, flags, async (key, client) => {
        const owner = (await findService(client, id))?.owner;
        if (owner) {
          const text = `service ${id} already belongs to ${owner}. Its owner can use \`potoroo service edit\``;
          throw new CodedError('SERVICE_TAKEN', text, { owner });
        }
        await noteAddFee(client);
        return buildMessage(offer, key.address);
      });
    });
}

export function editCommand(): Command {
  return changeCommand('edit', 'unchanged')
    .description('Change the name or the prices of a service. New prices apply from the next session')
    .option('--name <name>', 'new name (default: unchanged)')
    .option('--remove-method <name>', 'remove the price of a method; can be repeated', collect)
    .examples('potoroo service edit alice 0021 --method eth_call=5 --remove-method eth_chainId --wait')
    .action(async (wanted: string, given: string, flags: ChangeFlags) => {
      const id = parseServiceId(given);
      const { name, computeUnits, removeMethod = [] } = flags;
      const methods = parseMethods(flags);
      if (name === undefined && computeUnits === undefined && methods.length + removeMethod.length === 0) {
        throw usageError('nothing to change: give --name, --compute-units, --method or --remove-method');
      }
      await submitMessage(wanted, flags, async (key, client) => {
        const current = await readOwnService(client, id, key.address);
        const unknown = removeMethod.find((method) => !current.methods.some((one) => one.name === method));
        if (unknown !== undefined) throw usageError(`service ${id} has no price for the method ${unknown}`);
        const replaced = new Set([...removeMethod, ...methods.map((one) => one.name)]);
        const offer = {
          id,
          name: name ?? current.name,
          compute_units: computeUnits ?? current.compute_units,
          methods: [...current.methods.filter((one) => !replaced.has(one.name)), ...methods],
        };
        return buildMessage(checkOffer(offer), key.address);
      });
    });
}

/** Otherwise, editing an unknown ID would add it and cost add_service_fee. @throws SERVICE_UNKNOWN, SERVICE_TAKEN */
async function readOwnService(client: NodeClient, id: string, address: string): Promise<Offer> {
  const service = await findService(client, id);
  if (!service?.owner)
    throw new CodedError('SERVICE_UNKNOWN', `nobody has added ${id}. Use \`potoroo service add\``, { id });
  if (service.owner === address) return service;
  throw new CodedError('SERVICE_TAKEN', `only the owner of service ${id}, ${service.owner}, can change it`, { id });
}

async function noteAddFee(client: NodeClient): Promise<void> {
  // Without the parameter, the network is at protocol version 1, and the node will explain that.
  const fee = await orNull(client.call(getParam, { param_name: 'add_service_fee' }), 'PARAM_NOT_FOUND');
  if (fee !== null) note(`adding a service costs ${formatTokens(fee.parameter_value)}, which go to the DAO`);
}

/** @throws USAGE */
function parseMethods({ method = [] }: ChangeFlags): Method[] {
  return method.map((text) => {
    const [, name, units] = /^(.+)=([0-9]{1,15})$/.exec(text) ?? [];
    if (name === undefined) throw usageError('--method must be NAME=UNITS, such as eth_getLogs=20');
    return { name, units: Number(units) };
  });
}

/** @throws USAGE */
function checkOffer(offer: Offer): Offer {
  const problem = isServiceName(offer.name) ? findPricesProblem(parsePricesJson(offer)) : SERVICE_NAME_FIX;
  if (problem === null) return offer;
  throw usageError(problem);
}

function buildMessage(offer: Offer, owner: string) {
  const { id, name } = offer;
  const message = messages.service({ id, name, ...parsePricesJson(offer), signer: owner });
  return { message, shown: { ...offer, owner } };
}

import { formatTokens } from '#api/text/amounts.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { Actor } from '#sdk/client/queries/types.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { resolveOptionalAddress } from '../../client/address.ts';
import { usesRememberedNetwork } from '../../client/network/remembered.ts';
import { hasDefaultHome } from '../../client/resolve-node.ts';
import type { Sender } from '../../client/sender.ts';
import { runsAtOnce, type SubmitFlags, submitMessage, withSubmit } from '../../client/submit.ts';
import { readAddressFormat } from '../../client/text/display.ts';
import type { Command } from '../../command.ts';
import { note } from '../../terminal/terminal.ts';
import { type ActorType, VALIDATOR } from './actor-types.ts';
import { formatCommission } from './commission.ts';
import { readHomeValidatorKey } from './home.ts';
import { validatorsOwnedBy } from './owned-validators.ts';

export type ActorFlags = SubmitFlags & Partial<Record<ActorType['name'], string>>;

interface Selection {
  /** If true, an output key does not stand for its validator. */
  readonly isIrreversible?: boolean;
}

export function withActor({ name }: ActorType, command: Command, { isIrreversible }: Selection = {}): Command {
  const owned = isIrreversible ? '' : ', else the one that <key> owns';
  const standard =
    name === VALIDATOR.name ? `<key> if it is a validator, else the validator of the home${owned}` : '<key>';
  return withSubmit(command).option(`--${name} <address>`, `address of the ${name} (default: ${standard})`);
}

/** The actor that a transaction applies to if none is named: the key itself, else the validator of the home. */
export async function defaultActor(
  { name }: ActorType,
  flags: SubmitFlags,
  key: Sender,
  client: NodeClient,
): Promise<Uint8Array> {
  const isOwn =
    flags.home === undefined
      ? !hasDefaultHome() || (await client.actor('validator', key.address)) !== null
      : usesRememberedNetwork(homeLayout(flags.home));
  const isKey = name !== VALIDATOR.name || isOwn;
  return fromHex(isKey ? key.address : (await readHomeValidatorKey(flags.home)).address);
}

/** As `defaultActor`. An output key that is not staked itself stands for its validator, if it has only one. */
async function impliedActor(
  kind: ActorType,
  flags: SubmitFlags,
  key: Sender,
  client: NodeClient,
  { isIrreversible }: Selection,
): Promise<Uint8Array> {
  const standard = await defaultActor(kind, flags, key, client);
  if (kind.name !== VALIDATOR.name || (await client.actor('validator', standard)) !== null) return standard;
  const [first, ...others] = await validatorsOwnedBy(client, key.address);
  if (first === undefined) return standard;
  const address = (await readAddressFormat(client))(first.address);
  // The home's validator was meant, or the key may be staked before the transaction runs.
  if (isIrreversible || others.length > 0 || toHex(standard) !== key.address || !runsAtOnce(flags)) {
    note(`warning: ${toHex(standard)} is not a validator. Select one that the key owns, as in --validator ${address}`);
    return standard;
  }
  note(`using validator ${address}, whose output address is this key`);
  return fromHex(first.address);
}

export async function submitForActor(
  kind: ActorType,
  wanted: string,
  flags: ActorFlags,
  make: (address: Uint8Array, signer: Uint8Array, client: NodeClient) => Message | Promise<Message>,
  selection: Selection = {},
): Promise<void> {
  const named = await resolveOptionalAddress(flags[kind.name], flags);
  await submitMessage(wanted, flags, async (key, client) => {
    const signer = fromHex(key.address);
    const address = named === undefined ? await impliedActor(kind, flags, key, client, selection) : fromHex(named);
    return {
      message: await make(address, signer, client),
      shown: { [kind.name]: toHex(address), signer: key.address },
      describeEffect: async (height) =>
        height === null ? null : describeSchedule(await client.actor(kind.name, address, { height })),
    };
  });
}

/** What is going to happen to an actor without another transaction. */
function describeSchedule(actor: Actor | null): string | null {
  if (actor === null) return null;
  const { stakedAmount, unstakingHeight, pendingCommission, pendingCommissionHeight } = actor;
  if (unstakingHeight !== null)
    return `${formatTokens(stakedAmount)} return to the output address at height ${unstakingHeight}`;
  if (pendingCommission === undefined) return null;
  return `the commission becomes ${formatCommission(pendingCommission)} at height ${pendingCommissionHeight}`;
}

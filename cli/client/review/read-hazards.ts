/** Gives the library's review what a command knows: the typed addresses, the user's keys, and the user's node. */

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { isStakingMessage } from '#chain/transactions/message-kinds.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { type KeyInfo, readKeyInfo } from '#keys/keystore.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import { findAddressHazards } from '#sdk/client/review/addresses.ts';
import { messagesDecidedBy } from '#sdk/client/review/decided-messages.ts';
import { findHazards } from '#sdk/client/review/find-hazards.ts';
import { describeUnsupported } from '#sdk/client/review/governance.ts';
import { addsValidator, describeLargeValidators } from '#sdk/client/review/powers.ts';
import { readAccounts, readReviewState } from '#sdk/client/review/read-state.ts';
import type { Hazard, ReviewState, SignerKnowledge } from '#sdk/client/review/types.ts';
import { readNodeKey } from '#sdk/client/signing/online.ts';
import { signerAddress } from '#sdk/client/transactions/sign.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { note } from '../../terminal/terminal.ts';
import { listNamedKeys } from '../find-key.ts';
import { defaultHome, resolveNode, type TargetFlags, targetLocalnet } from '../resolve-node.ts';
import { explain } from '../text/explain.ts';
import type { PlacedHazard } from './findings.ts';
import type { ReviewFlags } from './options.ts';

type Flags = TargetFlags & ReviewFlags;

/** What the command line does not show. */
export interface Known extends Omit<ReviewState, 'chain' | 'ownAddresses' | 'runningValidators'> {
  /** True if a file has the messages, or some of those inside them. */
  readonly isFromFile?: boolean | undefined;
}

/** The command line has only their ID, and the chain has what they do. */
const STORED_CONTENT: readonly Message['type'][] = [
  'utility.MessageGroupApprove',
  'utility.MessageGroupExecute',
  'utility.MessageReferendumExecute',
];

/**
 * Pass the result to `refuseHazards`. It also prints the cautions that are no hazard.
 * @param known its `typedAddresses` are added to those of the arguments
 */
export async function readHazards(
  client: NodeClient,
  messages: readonly Message[],
  { isFromFile = false, ...known }: Known,
  flags: Flags,
): Promise<PlacedHazard[]> {
  const decided = messages.flatMap(messagesDecidedBy);
  const state = await readReviewState(client, messages, {
    ...known,
    ...(await readKnowledge(decided, flags)),
    typedAddresses: [...(flags.typedAddresses ?? []), ...(known.typedAddresses ?? [])],
    runningValidators: decided.some(addsValidator) ? await readRunning(client, flags) : [],
  });
  const hazards = findHazards(messages, state);
  const governance = state.chain?.governance;
  const cautions = [
    ...describeLargeValidators(messages, state),
    ...decided.flatMap((message) => (governance && describeUnsupported(message, governance)) ?? []),
  ];
  // A hazard says more about the same thing.
  if (hazards.length === 0) for (const text of cautions) note(await explain(client, `warning: ${text}`));
  return hazards.map((hazard) => ({ ...hazard, isTyped: !isFromFile && isOnCommandLine(hazard, decided) }));
}

/** The chain decides which validator has a name, and who owns a stake that is edited. */
function isOnCommandLine({ code }: Hazard, messages: readonly Message[]): boolean {
  const isEdit = messages.some(({ type }) => type === 'utility.MessageEditStake');
  const isFromChain = code === 'VALIDATOR_BY_NAME' || (code === 'OUTPUT_NOT_OWN' && isEdit);
  return !isFromChain && !messages.some(({ type }) => STORED_CONTENT.includes(type));
}

/** Those of a file, on a machine without a network. `tx broadcast` repeats the review with the chain's state. */
export async function readOfflineHazards(message: Message, flags: Flags): Promise<PlacedHazard[]> {
  return findHazards([message], await readKnowledge(messagesDecidedBy(message), flags));
}

/** Those of an address on the command line, which a signature names without a message. */
export async function readAddressHazards(
  client: NodeClient | null,
  address: string,
  flags: Flags,
): Promise<PlacedHazard[]> {
  const known = { ...(await readKnowledge([], flags)), typedAddresses: flags.typedAddresses };
  const state = client === null ? known : { ...known, chain: await readAccounts(client, [address], known) };
  return findAddressHazards([{ address, role: 'other' }], state).map((hazard) => ({ ...hazard, isTyped: true }));
}

/** A home that cannot be read only makes the review stricter. */
async function readKnowledge(messages: readonly Message[], flags: Flags): Promise<SignerKnowledge> {
  const [keys, outputs] = await Promise.all([
    unlessUnavailable(readOwnKeys(messages, flags)),
    // Other messages are spared the time to load a configuration.
    messages.some(isStakingMessage) ? unlessUnavailable(readOutputs(flags)) : null,
  ]);
  return { ownAddresses: [...(keys ?? []), ...(outputs ?? [])] };
}

/** A local network's accounts stand for other people, unless one of them signs. */
async function readOwnKeys([message]: readonly Message[], flags: Flags): Promise<string[]> {
  const keys = await listNamedKeys(flags);
  const signer = message && signerAddress({ message });
  const accounts = targetLocalnet(flags)?.accounts;
  const isShared = ({ path }: KeyInfo): boolean => dirname(path) === accounts;
  const signsShared = keys.some((key) => key.address === signer && isShared(key));
  return keys.filter((key) => signsShared || !isShared(key)).map(({ address }) => address);
}

async function readOutputs(flags: Flags): Promise<readonly string[]> {
  const { home, config } = homeLayout(flags.home ?? defaultHome());
  return (existsSync(config) ? loadConfig(home).output_addresses : undefined) ?? [];
}

/** The validator key of the node that takes the transaction. The command has waited until that node was in sync. */
async function readRunning(client: NodeClient, flags: Flags): Promise<string[]> {
  const { home } = resolveNode(flags);
  const told = await readNodeKey(client);
  if (told !== null) return [told];
  const signer = client.urlCount === 1 && home ? loadConfig(home.home).signer : undefined;
  const key = signer?.remote === '' ? await unlessUnavailable(readKeyInfo(signer.key_file)) : null;
  return key === null ? [] : [key.address];
}

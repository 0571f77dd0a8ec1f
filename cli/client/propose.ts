import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import type { CommittedTransaction, Group } from '#sdk/client/queries/types.ts';
import { propose } from '#sdk/client/transactions/messages.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { note, usageError } from '../terminal/terminal.ts';
import type { Sender } from './sender.ts';
import { noteWithDates, readPeriods } from './text/dates.ts';

/** A group in the place of the account that signs a message. */
export function groupSender(address: string): Sender {
  return {
    address,
    get publicKey(): string {
      throw usageError(
        'a group has no key. Name the key of the actor with --operator. An actor that has no such option stakes itself: make the group its --output',
      );
    },
  };
}

/** The recipient of a group's payment would not see the memo of its proposal. */
export function groupMemoError(): CodedError {
  return usageError('a proposal cannot carry a memo to its recipient. Send the funds through an ordinary account');
}

/** @throws GROUP_UNKNOWN */
export async function readGroup(client: NodeClient, address: string, height?: number): Promise<Group> {
  const group = await client.group(address, { height });
  if (group !== null) return group;
  throw new CodedError('GROUP_UNKNOWN', `there is no group ${address}. List them with \`potoroo group list\``);
}

/** The height before which an upgrade or a feature's switch must be executed. 0 for other messages. */
export function activationHeightOf(message: Message): bigint {
  return message.type === 'utility.MessageUpgrade' || message.type === 'utility.MessageFeature' ? message.height : 0n;
}

/** Wraps a group's message in a member's proposal. @throws GROUP_UNKNOWN, USAGE */
export async function toProposal(
  client: NodeClient,
  address: string,
  message: Message,
  member: string,
): Promise<Message> {
  const { threshold, delayBlocks } = await readGroup(client, address);
  const activation = activationHeightOf(message);
  const earliest = (await client.height()) + 1n + delayBlocks;
  if (activation !== 0n && activation <= earliest) {
    throw usageError(
      `the group cannot execute this before height ${earliest}. Name a later height, and leave time for the approvals`,
    );
  }
  if (threshold > 1 || delayBlocks > 0n) {
    const delay = (await readPeriods(client))(delayBlocks);
    note(`this proposes the message. It needs ${threshold} approvals, including this one, and then ${delay}`);
    if (activation !== 0n) await noteWithDates(client, `it must be executed before height ${activation}`);
    if (message.type === 'utility.MessageTransfer') {
      note(
        `it must be executed and relayed before ${new Date(Number(message.timeoutNs / NS_PER_MS)).toISOString()} (--timeout)`,
      );
    }
  }
  return propose({ message, signer: member });
}

/** The proposal that a committed transaction was about, from the IDs in its receipt. Null for other transactions. */
export function proposalOutcome(created: readonly string[]): { proposal: number; executed: boolean } | null {
  const id = /^(?:proposal|approval|revocation|execution)-(\d+)$/.exec(created[0] ?? '')?.[1];
  return id === undefined ? null : { proposal: Number(id), executed: created.includes(`execution-${id}`) };
}

/** Where an open proposal stands, as --json prints it. */
interface Progress {
  readonly approvals: number;
  readonly threshold: number;
  /** Null below the threshold. */
  readonly executable_height: bigint | null;
  readonly last_height: bigint;
}

/** The proposal that a transaction was about, after its block. Null if it is closed, or the node cannot tell. */
export async function readProgress(
  client: NodeClient,
  { created, recipientAddr, height }: CommittedTransaction,
): Promise<Progress | null> {
  const outcome = proposalOutcome(created);
  if (outcome === null || outcome.executed) return null;
  // The transaction is committed, so a failed query must not fail the command.
  const [group, proposal] = await Promise.all([
    client.group(recipientAddr, { height }),
    client.proposal(recipientAddr, BigInt(outcome.proposal), { height }),
  ]).catch(() => [null, null] as const);
  if (group === null || proposal === null) return null;
  return {
    approvals: proposal.approvals.length,
    threshold: group.threshold,
    executable_height: proposal.executableHeight,
    last_height: proposal.lastHeight,
  };
}

/** @param created the IDs in the receipt */
export function describeProposal(id: number, created: readonly string[], progress: Progress | null): string {
  if (created.includes(`execution-${id}`)) return `proposal ${id} was executed`;
  if (created.includes(`cancellation-${id}`)) return `proposal ${id} was cancelled`;
  if (progress === null) return `proposal ${id}`;
  const { approvals, threshold, executable_height: first, last_height: last } = progress;
  if (first === null) return `proposal ${id} has ${approvals} of the ${threshold} approvals that it needs`;
  const reached = `proposal ${id} has reached its threshold of ${threshold}`;
  if (first > last) return `${reached}, but expires after height ${last}, before its delay ends`;
  return `${reached}. Run \`potoroo group execute\` from height ${first} to height ${last}`;
}

import { Option } from 'commander';
import { offlineLifetime, VALID_BLOCKS } from '#api/client/lifetime.ts';
import type { DryRunResult } from '#api/routes/transactions/dry-run.ts';
import { formatTokens, tokenName } from '#api/text/amounts.ts';
import { explainLedgerError } from '#api/text/ledger-errors.ts';
import { DEFAULT_TOKEN } from '#chain/encoding/token-name.ts';
import { ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { paidRecipientsOf } from '#chain/transactions/message-codecs.ts';
import { isStakeOrEdit, type Message, type MessageEditStake, type MessageStake } from '#chain/transactions/messages.ts';
import { checkAllPayees } from '#chain/transactions/payees.ts';
import type { UnsignedTransaction } from '#chain/transactions/transaction.ts';
import type { LoadedKey } from '#keys/keystore.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { toDryRun } from '#sdk/client/queries/results.ts';
import { checkSucceeded } from '#sdk/client/transactions/await-commit.ts';
import { broadcastTransaction, commitTransaction } from '#sdk/client/transactions/broadcast.ts';
import { requestDryRun } from '#sdk/client/transactions/dry-run.ts';
import { settledDryRun, tryDryRun, wouldFail } from '#sdk/client/transactions/forecast.ts';
import { feeOf, numericParams, type PrepareOptions, prepareTransaction } from '#sdk/client/transactions/prepare.ts';
import { RecentChain } from '#sdk/client/transactions/recent-chain.ts';
import type { SignedTransaction } from '#sdk/client/transactions/sign.ts';
import { toTransactionFile } from '#sdk/client/transactions/transaction-file.ts';
import { isUnknownOutcome } from '#sdk/client/transactions/unknown-outcome.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import type { Command } from '../command.ts';
import { note, print, printJson, usageError } from '../terminal/terminal.ts';
import { nodeAddressPrefix, resolveAddress } from './address.ts';
import { keyWithoutBech32, openKey, withKeysDirectory } from './find-key.ts';
import { showCost } from './forecast.ts';
import { type MemoAndFeeFlags, maxFeeOption, memoAndFeeOf, memoOption } from './memo-and-fee.ts';
import { connect } from './network/connect.ts';
import { prepareAmounts, requireSameToken } from './network/token.ts';
import { forecastParams } from './params/read-changes.ts';
import { activationHeightOf, groupMemoError, groupSender, toProposal } from './propose.ts';
import { printDryRun, printEffect, printReceipt, type Subject } from './receipt.ts';
import { type CommonFlags, resolveNode, type SelectedNode, withNode } from './resolve-node.ts';
import { expectsFailure, type ReviewFlags, withReview } from './review/options.ts';
import { readHazards } from './review/read-hazards.ts';
import { refuseHazards } from './review/refuse-hazards.ts';
import { reviewMessages, type SignTransaction } from './review/sign.ts';
import { findSender, type Sender } from './sender.ts';
import { suggestOwningGroup } from './sending/owning-group.ts';
import { slashWarning } from './slash-warning.ts';
import { noteWithDates, withDates } from './text/dates.ts';
import { explain } from './text/explain.ts';

/** The home's node may have just been started. Time allowed for its first response on a busy machine. */
const START_MS = 60_000;
/** With --wait, give up on a syncing node that makes no progress for this long. */
const STANDSTILL_MS = 60_000;
const NOTE_EVERY_MS = 5_000;
const CHECK_FIRST = 'Send it again only if `potoroo query tx` finds no such transaction up to that height.';

export interface BroadcastFlags extends CommonFlags, ReviewFlags {
  wait: boolean;
}

export interface SubmitFlags extends BroadcastFlags, MemoAndFeeFlags {
  validFor?: string;
  networkId?: string;
  generateOnly?: boolean;
  group?: string;
}

/** Adds the options of a command that broadcasts a transaction. */
export function withBroadcast(command: Command): Command {
  const dryRun = 'show the result and the full cost on the latest state, and send nothing; needs no private key';
  return withReview(withNode(command))
    .hook('preAction', prepareAmounts)
    .option('--wait', 'wait until the node is ready, and until the transaction is committed or expires', false)
    .addOption(new Option('--dry-run', dryRun).conflicts(['wait', 'generateOnly']))
    .option('--allow-failure', 'send it even if it would fail and pay its fee')
    .jsonOption();
}

/** Adds the options of a command that sends a message, which a group may sign too. */
export function withSubmit(command: Command): Command {
  return withSigning(command).option(
    '--group <address>',
    'propose the message to this group, which is its signer; the key is a member',
  );
}

/** Adds the options of a command that builds, signs and broadcasts a transaction. It may have a `--memo` of its own. */
export function withSigning(command: Command): Command {
  const offline = `print the unsigned transaction for \`potoroo tx sign\`, valid for ${offlineLifetime({})} blocks on most networks; an address can replace the key`;
  if (!command.options.some(({ long }) => long === '--memo')) command.addOption(memoOption());
  return withKeysDirectory(withBroadcast(command.addOption(maxFeeOption())))
    .option('--password-file <file>', 'file with the key password on its first line')
    .option(
      '--valid-for <blocks>',
      `number of blocks until the transaction expires (default: ${VALID_BLOCKS}, within the network's window)`,
    )
    .option('--network-id <id>', 'network ID to sign for (default: the network of the node)')
    .addOption(new Option('--generate-only', offline).conflicts('wait'));
}

/** Who sends, and through which node. */
export interface Sending {
  readonly client: NodeClient;
  readonly sender: Sender;
  /** Null with --generate-only or --dry-run. */
  readonly key: LoadedKey | null;
  /** The address of --group. */
  readonly group: string | null;
}

/** Enough for a whole round of `account send-many` to wait for its block. */
const CONNECTIONS = 64;

/** A message, and the fields to print for it. */
export interface Made extends Subject {
  readonly message: Message;
  /** The hex addresses of validators that the user chose by their name. */
  readonly namedValidators?: readonly string[];
  /** True if files have the messages inside it. */
  readonly isFromFile?: boolean;
  /** Runs after the review, and throws if the user does not want the transaction signed. */
  confirm?(): void | Promise<void>;
  /** Advice to print if the transaction is refused or fails. */
  explainRefusal?(): Promise<string | null>;
}

type Origin = Pick<Made, 'namedValidators' | 'isFromFile'>;

/**
 * Signs and submits a message, then prints its hash, state and fee. With --generate-only, it prints the unsigned
 * transaction, and with --dry-run what it would do.
 * @param given the key, as for openKey
 * @param make builds the message for its signer: the key, or the group of --group
 * @throws NODE_SYNCING, TX_REFUSED, TX_EXPIRED, TX_NOT_COMMITTED, and key and node errors
 */
export async function submitMessage(
  given: string,
  flags: SubmitFlags,
  make: (key: Sender, client: NodeClient) => Made | Promise<Made>,
): Promise<void> {
  await withSender(given, flags, async ({ client, sender, key, group }) => {
    const made = await make(group === null ? sender : groupSender(group), client);
    if (group !== null && flags.memo && paidRecipientsOf(made.message).length > 0) throw groupMemoError();
    const message = group === null ? made.message : await toProposal(client, group, made.message, sender.address);
    const shown = group === null ? made.shown : { ...made.shown, group };
    const chain = RecentChain.of(client);
    const params = await chain.params();
    const warning = stakesValidator(made.message) ? slashWarning(made.message.amount, numericParams(params)) : null;
    if (warning !== null) note(warning);
    const draft = await prepareTransaction(client, message, prepareOptionsOf(flags), chain);
    // A proposal has its effect later, or never.
    const describeEffect = group === null ? made.describeEffect : undefined;
    if (flags.dryRun) return showDryRun(client, draft, { ...made, shown, describeEffect }, flags);
    const { fee, forecast, sign } = await explained(reviewTransaction(client, draft, made, flags), made);
    await made.confirm?.();
    // The lifetime begins after the confirmation. The maximum fee stays as it was shown.
    const terms = { ...prepareOptionsOf(flags), maxFee: draft.maxFee ?? null };
    const transaction = await prepareTransaction(client, message, terms, chain);
    if (key === null) return printUnsigned(client, transaction, flags.json);
    const signed = await sign(transaction, key);
    await explained(broadcast(client, signed, { shown, describeEffect, fee, forecast, isNew: true }, flags), made);
  });
}

/** Shows what the user must know, and refuses the hazards. @throws the code of a hazard */
async function reviewTransaction(
  client: NodeClient,
  draft: UnsignedTransaction,
  { namedValidators, isFromFile }: Origin,
  flags: BroadcastFlags & { generateOnly?: boolean },
): Promise<{ fee: bigint; forecast: DryRunResult | null; sign: SignTransaction }> {
  note(await forecastParams(client, [draft.message]));
  const fee = feeOf(draft, await RecentChain.of(client).params());
  const forecast = await (expectsFailure(flags) ? tryDryRun : settledDryRun)(client, draft);
  await showCost(client, draft, { fee, forecast }, flags.generateOnly === true || flags.yes === false);
  if (forecast === null) note('warning: the node gave no forecast. If the transaction fails, it still pays its fee');
  const activation = activationHeightOf(draft.message);
  if (activation !== 0n) await noteWithDates(client, `it takes effect at height ${activation}`);
  const known = { namedValidators, isFromFile, forecast: forecast && toDryRun(forecast) };
  return { fee, forecast, sign: await reviewMessages(client, [draft.message], known, flags) };
}

/** Adds the command's advice to a refusal. */
async function explained<T>(step: Promise<T>, made: Made): Promise<T> {
  try {
    return await step;
  } catch (error) {
    const advice = hasCode(error, 'TX_REFUSED') ? await made.explainRefusal?.().catch(() => null) : null;
    if (advice) note(`warning: ${advice}`);
    throw error;
  }
}

/** Opens the key, and waits until the node is ready. @param given the key, as for openKey */
export async function withSender(
  given: string,
  flags: SubmitFlags,
  use: (sending: Sending) => Promise<void>,
): Promise<void> {
  if (flags.validFor !== undefined && !/^[1-9]\d{0,5}$/.test(flags.validFor))
    throw usageError('--valid-for must be a whole number of blocks');
  const group = flags.group === undefined ? null : await resolveAddress(flags.group, flags);
  const wanted = await keyWithoutBech32(given, flags, nodeAddressPrefix);
  const node = resolveNode(flags);
  const key = flags.generateOnly || flags.dryRun ? null : await openKey(wanted, flags);
  const sender = key ?? (await findSender(wanted, flags));
  await withReadyNode(node, flags, (client) =>
    use({ client, sender, key, group }).catch(async (error: unknown) => {
      throw await suggestOwningGroup(client, error, sender.address);
    }),
  );
}

/** An unsigned transaction or a proposal runs later, so today's state is no reason to refuse it. */
export function runsAtOnce({ generateOnly, group }: SubmitFlags): boolean {
  return !generateOnly && group === undefined;
}

export function prepareOptionsOf(flags: SubmitFlags): PrepareOptions {
  const validForBlocks = flags.validFor === undefined ? undefined : Number(flags.validFor);
  return { validForBlocks, signsLater: flags.generateOnly, networkId: flags.networkId, ...memoAndFeeOf(flags) };
}

/** Submits a transaction that was signed elsewhere. @throws as submitMessage */
export async function submitSigned(transaction: SignedTransaction, flags: BroadcastFlags): Promise<void> {
  checkAllPayees(transaction.message);
  await withReadyNode(resolveNode(flags), flags, async (client) => {
    const { fee, forecast } = await reviewTransaction(client, transaction, { isFromFile: true }, flags);
    await broadcast(client, transaction, { shown: {}, fee, forecast, isNew: false }, flags);
  });
}

/** Prints what a transaction from a file would do. @throws TX_REFUSED, and node errors */
export async function dryRunFile(transaction: UnsignedTransaction, flags: BroadcastFlags): Promise<void> {
  await withReadyNode(resolveNode(flags), flags, (client) =>
    showDryRun(client, transaction, { shown: {}, isFromFile: true }, flags),
  );
}

/** It ends as the command would, but asks nothing. @throws TX_REFUSED, and the code of a hazard */
async function showDryRun(
  client: NodeClient,
  transaction: UnsignedTransaction,
  { namedValidators, isFromFile, ...subject }: Subject & Origin,
  flags: BroadcastFlags,
): Promise<void> {
  note(await forecastParams(client, [transaction.message]));
  const result = await requestDryRun(client, transaction);
  const hazards = await readHazards(
    client,
    [transaction.message],
    { namedValidators, isFromFile, forecast: toDryRun(result) },
    flags,
  );
  const listed = hazards.map(({ isTyped: _, ...hazard }) => hazard);
  await printDryRun(client, result, { ...subject, shown: { ...subject.shown, hazards: listed } }, flags.json);
  await refuseHazards(hazards, flags, await client.addressPrefix());
}

/** Prints a transaction file: indented for people, or on one line with --json. */
export function printTransactionFile(transaction: UnsignedTransaction, json: boolean): void {
  const file = toTransactionFile(transaction);
  if (json) printJson(file);
  else print(JSON.stringify(file, null, 2).split('\n'));
}

async function printUnsigned(client: NodeClient, transaction: UnsignedTransaction, json: boolean): Promise<void> {
  printTransactionFile(transaction, json);
  const token = tokenName() === DEFAULT_TOKEN ? '' : ` --token ${tokenName()}`;
  await noteWithDates(
    client,
    `Nothing was sent. Run \`potoroo tx sign${token}\` and \`potoroo tx broadcast\` before height ${transaction.validUntilHeight}.`,
  );
}

function withReadyNode(
  node: SelectedNode,
  flags: BroadcastFlags,
  use: (client: NodeClient) => Promise<void>,
): Promise<void> {
  return connect(node, (client) => whenReady(client, node, flags, use), { connections: CONNECTIONS });
}

async function whenReady(
  client: NodeClient,
  { home }: SelectedNode,
  { wait }: BroadcastFlags,
  use: (client: NodeClient) => Promise<void>,
): Promise<void> {
  let notedAtMs = Number.NEGATIVE_INFINITY;
  try {
    await RecentChain.of(client).health({
      startMs: home === null ? 0 : START_MS,
      ...(wait ? { syncingMs: STANDSTILL_MS, followsSync: true } : {}),
      onWait(health, progress) {
        if (performance.now() - notedAtMs <= NOTE_EVERY_MS) return;
        note(`${progress}${health === null ? ' Is the node running (potoroo start)?' : ''} Waiting …`);
        notedAtMs = performance.now();
      },
    });
    await requireSameToken(client);
    await use(client);
  } catch (error) {
    throw await explainError(client, withCommandAdvice(error, wait));
  }
}

/** A node that has failed or stalled cannot tell a date, and an error of IBC may be about another chain. */
async function explainError(client: NodeClient, error: unknown): Promise<unknown> {
  if (!(error instanceof CodedError) || /^NODE_|^CHAIN_|IBC_/.test(`${error.code} ${error.message}`)) return error;
  // A refused hazard has its addresses in the form that they must keep.
  const reword = error.data.allow === undefined ? explain : withDates;
  return new CodedError(error.code, await reword(client, error.message), error.data);
}

/** Replaces the library's advice with commands and options. */
function withCommandAdvice(error: unknown, wait: boolean): unknown {
  if (error instanceof CodedError && error.message.includes('TX_TOO_FAR'))
    return new CodedError(error.code, `${error.message} Send it later, or lower --valid-for.`, error.data);
  if (!(error instanceof CodedError) || error.data.problem === undefined) return error;
  const fixes: Record<string, string> = {
    NODE_SYNCING: `Send this to another node with --node <url>${wait ? '' : ', or repeat it with --wait'}`,
  };
  const { code, data } = error;
  const fix = isUnknownOutcome(error) ? CHECK_FIRST : fixes[code];
  return fix === undefined ? error : new CodedError(code, `${data.problem} ${fix}`, data);
}

function stakesValidator(message: Message): message is MessageStake | MessageEditStake {
  return isStakeOrEdit(message) && message.actorType === ACTOR_VALIDATOR;
}

async function broadcast(
  client: NodeClient,
  transaction: SignedTransaction,
  {
    shown,
    describeEffect,
    fee,
    forecast,
    isNew,
  }: Subject & { fee: bigint; forecast: DryRunResult | null; isNew: boolean },
  { wait, json }: BroadcastFlags,
): Promise<void> {
  try {
    const onMaxFeeExceeded = (reason: string): void => {
      note(explainLedgerError(reason, { amount: formatTokens, address: String }));
      void noteWithDates(client, `It may still be committed up to height ${transaction.validUntilHeight}. Waiting …`);
    };
    const committed = wait ? await commitTransaction(client, transaction, { onMaxFeeExceeded }, isNew) : null;
    const { hash } = committed ?? (await broadcastTransaction(client, transaction, {}, isNew));
    const expected = !wait && forecast && forecast.cost.total !== forecast.cost.fee && { expected_cost: forecast.cost };
    await printReceipt(
      client,
      { hash, ...shown, fee: committed?.fee ?? fee, ...expected, node: client.url },
      committed,
      json,
    );
    if (committed !== null) checkSucceeded(committed);
    if (!json && (wait || !wouldFail(forecast))) await printEffect(client, describeEffect, committed?.height ?? null);
  } catch (error) {
    // The library's errors state the outcome. Any other, such as a failure to print, says nothing about the transaction.
    if (toErrorRecord(error).data.hash === undefined)
      note(
        `Transaction ${transaction.hash} may still be committed up to height ${transaction.validUntilHeight}. ${CHECK_FIRST}`,
      );
    throw error;
  }
}

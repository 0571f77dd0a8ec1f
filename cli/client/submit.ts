import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import * as z from 'zod';
import { toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { ACTOR_VALIDATOR } from '../../actors/pocket/chain/state/actor.ts';
import {
  feeParam,
  type Message,
  type MessageEditStake,
  type MessageStake,
} from '../../actors/pocket/chain/transactions/messages.ts';
import { signTransaction } from '../../actors/pocket/chain/transactions/transaction.ts';
import type { LoadedKey } from '../../actors/pocket/keys/keystore.ts';
import { CodedError, hasCode } from '../../runtime/errors.ts';
import { slashWarning } from '../commands/staking/slash-warning.ts';
import { note, print, printJson, usageError } from '../terminal/terminal.ts';
import { awaitCommit, type Committed, isTransient } from './await-commit.ts';
import { latestHeight } from './block-hashes.ts';
import { NodeClient } from './node-client.ts';
import { waitUntilReady } from './readiness.ts';
import { openKey, resolveNode, type TargetFlags, withKeysDirectory, withNode } from './resolve-node.ts';

/** Default lifetime of a transaction: about a minute, which fits any reasonable `tx_window_blocks`. */
const VALID_BLOCKS = 100;
/** Retries send the same bytes, so the node recognises duplicates. */
const SUBMIT_TRIES = 5;
const SUBMIT_PAUSE_MS = 500;
/** The home's node may have just been started. Time allowed for its first response on a busy machine. */
const START_MS = 60_000;
/** Enough for a node that is a few blocks behind. */
const CATCH_UP_MS = 10_000;
/** With --wait, give up on a syncing node that makes no progress for this long. */
const STANDSTILL_MS = 60_000;

export interface SubmitFlags extends TargetFlags {
  wait: boolean;
  validFor: string;
  networkId?: string;
  json: boolean;
}

/** Adds the options of a command that submits a transaction. */
export function withSubmit(command: Command): Command {
  return withKeysDirectory(withNode(command))
    .option('--password-file <file>', 'file with the key password on its first line')
    .option('--wait', 'wait until the node is ready, and until the transaction is committed or expires', false)
    .option('--valid-for <blocks>', 'number of blocks until the transaction expires', String(VALID_BLOCKS))
    .option('--network-id <id>', 'network ID to sign for (default: the network of the node)')
    .option('--json', 'print JSON', false);
}

/** A message, and the fields to print for it. */
interface Made {
  readonly message: Message;
  readonly shown: object;
}

/**
 * Signs and submits a message, then prints its hash, state and fee.
 * @param wanted the key, as for openKey
 * @param make builds the message for the key
 * @throws NODE_SYNCING, TX_REFUSED, TX_EXPIRED, TX_NOT_COMMITTED, and key and node errors
 */
export async function submitMessage(
  wanted: string,
  flags: SubmitFlags,
  make: (key: LoadedKey, client: NodeClient) => Made | Promise<Made>,
): Promise<void> {
  if (!/^[1-9]\d{0,5}$/.test(flags.validFor)) throw usageError('--valid-for must be a whole number of blocks');
  const { url, home } = resolveNode(flags);
  const client = new NodeClient(url);
  try {
    const key = await openKey(wanted, flags);
    const startMs = home === null ? 0 : START_MS;
    await waitUntilReady(client, { startMs, syncingMs: flags.wait ? STANDSTILL_MS : CATCH_UP_MS, wait: flags.wait });
    const { message, shown } = await make(key, client);
    const params = await chainParams(client);
    const warning = stakesValidator(message) ? slashWarning(message.amount, params) : null;
    if (warning !== null) note(warning);
    const fee = BigInt(params.get(feeParam(message) ?? '') ?? 0);
    note(`the fee is ${fee} uPOKT`);
    const height = await latestHeight(client);
    const lastHeight = height + Number(flags.validFor);
    const { bytes, hash } = signTransaction(
      {
        message,
        nonce: randomBytes(12).toString('hex'),
        networkId: flags.networkId ?? (await networkId(client)),
        validUntilHeight: BigInt(lastHeight),
      },
      key.seed,
    );
    await submit(client, toHex(bytes));
    const pending = { hash: toHex(hash), firstHeight: height + 1, lastHeight };
    const committed = flags.wait ? await awaitCommit(client, pending) : null;
    show({ hash: toHex(hash), ...shown, fee: committed?.fee ?? fee, node: client.url }, committed, flags.json);
  } finally {
    client.close();
  }
}

function stakesValidator(message: Message): message is MessageStake | MessageEditStake {
  const setsStake = message.type === 'utility.MessageStake' || message.type === 'utility.MessageEditStake';
  return setsStake && message.actorType === ACTOR_VALIDATOR;
}

const blockSchema = z.object({ block: z.object({ block_header: z.object({ network_id: z.string().min(1) }) }) });

/** Reads the network ID, which every signature covers, from the latest block. */
async function networkId(client: NodeClient): Promise<string> {
  const answer = blockSchema.safeParse(
    await client.postJson('/v1/query/block', {}).catch((error: unknown) => {
      if (hasCode(error, 'BLOCK_NOT_FOUND') || hasCode(error, 'HEIGHT_PRUNED')) return null;
      throw error;
    }),
  );
  if (answer.success) return answer.data.block.block_header.network_id;
  throw new CodedError(
    'NETWORK_UNKNOWN',
    `${client.url} has no block to read the network ID from yet. Pass --network-id`,
  );
}

const paramsSchema = z.array(z.object({ parameter_name: z.string(), parameter_value: z.string() }));

/** The numeric chain parameters at the latest height. */
async function chainParams(client: NodeClient): Promise<ReadonlyMap<string, string>> {
  const params = await client.requestJson('/v1/query/all_chain_params', null, paramsSchema);
  const numeric = params.filter(({ parameter_value }) => /^\d{1,39}$/.test(parameter_value));
  return new Map(numeric.map(({ parameter_name, parameter_value }) => [parameter_name, parameter_value]));
}

/** The result code of TX_EXPIRED. */
const EXPIRED = 202;
const submitSchema = z.object({ code: z.int(), message: z.string() });

/** @throws TX_REFUSED, NODE_TIMEOUT, NODE_UNREACHABLE, NODE_ANSWER */
async function submit(client: NodeClient, rawHexBytes: string): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      const answer = await client.requestJson(
        '/v1/client/broadcast_tx_sync',
        { raw_hex_bytes: rawHexBytes },
        submitSchema,
      );
      // 35 and 95: an earlier attempt succeeded, but its response was lost.
      if (answer.code === 0 || answer.code === 35 || answer.code === 95) return;
      // After a retry, an earlier attempt may have been committed.
      const hint = answer.code === EXPIRED && tries === 1 ? ' It expired, and is safe to send again.' : '';
      throw new CodedError('TX_REFUSED', `code ${answer.code}, ${answer.message}${hint}`, answer);
    } catch (error) {
      if (!isTransient(error) || tries === SUBMIT_TRIES) throw error;
      await sleep(SUBMIT_PAUSE_MS);
    }
  }
}

function show(sent: { hash: string; fee: bigint; node: string }, committed: Committed | null, json: boolean): void {
  if (json) printJson({ ...sent, ...(committed ?? {}) });
  else {
    print(`hash    ${sent.hash}`);
    print(committed === null ? 'state   accepted' : `state   committed at height ${committed.height}`);
    print(`fee     ${sent.fee} uPOKT`);
  }
  if (committed !== null && committed.result_code !== 0) {
    const why = `code ${committed.result_code}: ${committed.error ?? 'no reason given'}`;
    throw new CodedError('TX_REFUSED', `the transaction failed in the block, and its fee was charged (${why})`);
  }
}

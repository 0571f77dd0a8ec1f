/**
 * A committed transaction is reported as committed. The ledger executes every message type on simulated chains: alone,
 * in a batch and through a group. A real database stores the results, and the client and the command read them back.
 */

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { decide, testGenesis } from '#actors/pocket/persistence/testing/harness.ts';
import { suiteDatabases } from '#actors/pocket/persistence/testing/suite.ts';
import { healthyPeers, startNode } from '#actors/pocket/rpc/testing/node.ts';
import { NETWORK, sendOf } from '#actors/pocket/utility/testing/fixtures.ts';
import { propose } from '#actors/pocket/utility/testing/groups.ts';
import { batchMessageOf } from '#actors/pocket/utility/testing/holders.ts';
import { bodyRoot, decodeHeader, encodeHeader } from '#chain/blocks/block.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { messageTypes, signerOf } from '#chain/transactions/message-codecs.ts';
import { isGovernanceMessage } from '#chain/transactions/message-kinds.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { PROPOSABLE_ROWS } from '#chain/transactions/rows/groups.ts';
import { runCommand } from '#cli/testing/in-process.ts';
import { CodedError } from '#runtime/errors.ts';
import { Client } from '#sdk/client/client.ts';
import { collect } from '#sdk/client/testing/collect.ts';
import { RandomSource } from '../kit/random-source.ts';
import { simulate } from './simulate.ts';
import { mover } from './tactics/moves.ts';
import { EVERY_MESSAGE_RUNS } from './testing.ts';
import { coldAddress, HOLDER, HOSTILE_GROUPS, OWNER } from './world/cast.ts';
import type { Executed } from './world/chain.ts';
import type { World } from './world/world.ts';

/** It executes a proposal at once. */
const GROUP = HOSTILE_GROUPS[0]!;
/** Only a group can sign it, so its move is a proposal. */
const GROUP_UPDATE = 'utility.MessageGroupUpdate';

interface Sample {
  readonly transaction: Executed['transactions'][number];
  readonly receipt: Executed['receipts'][number];
}

/** The blocks that send a message in each way. The message is in the last transaction. */
function waysOf(message: Message): Record<string, Message[]> {
  const signer = signerOf(message);
  if (signer === null) return { alone: [message] };
  const handOver: Message = { type: 'utility.MessageOwners', owner: GROUP.address, signer };
  return {
    alone: [message],
    batch: [batchMessageOf({ address: signer }, [message, { ...sendOf(HOLDER, HOLDER.address, 1n), from: signer }])],
    group: [...(isGovernanceMessage(message) ? [handOver] : []), propose(HOLDER, signedByGroup(message, signer))],
  };
}

function signedByGroup(message: Message, signer: Uint8Array): Message {
  if (message.type === 'utility.MessageBatch')
    return batchMessageOf(
      GROUP,
      message.messages.map((one) => signedByGroup(one, signer)),
    );
  const fields = Object.entries(message).map(([name, value]) => [
    name,
    value instanceof Uint8Array && equalBytes(value, signer) ? GROUP.address : value,
  ]);
  return Object.fromEntries(fields);
}

/** The owner governs, and a treasury has two actions. */
function variantsOf(message: Message): Message[] {
  if (!isGovernanceMessage(message)) return [message];
  const owned = { ...message, signer: OWNER.address };
  if (owned.type !== 'utility.MessageDaoTreasury') return [owned];
  return [owned, { ...owned, action: 'burn', to: new Uint8Array() }];
}

/** Null unless a block can have these messages. */
function execute(world: World, messages: readonly Message[]): Sample | null {
  const { chain } = world;
  try {
    const transactions = messages.map((message) => world.sign(message, chain.height));
    const draft = { proposer: toHex(coldAddress('proposer')), signers: new Set(chain.voters), transactions };
    if (chain.select(draft).transactions.length < transactions.length) return null;
    return { transaction: transactions.at(-1)!, receipt: chain.execute(draft).receipts.at(-1)! };
  } catch (error) {
    if (error instanceof CodedError && error.code.startsWith('TX_')) return null;
    throw error;
  }
}

/** By type, variant, way and outcome, as in `utility.MessageSend 0 batch succeeded`. */
async function collectSamples(): Promise<Map<string, Sample>> {
  const samples = new Map<string, Sample>();
  const missing = () => messageTypes().filter((type) => !samples.has(`${type} 0 alone succeeded`));
  const tryAll = (world: World, type: string, message: Message, variant: number): void => {
    for (const [way, messages] of Object.entries(waysOf(message))) {
      const sample = execute(world, messages);
      const key = `${type} ${variant} ${way} ${sample?.receipt.code === 0 ? 'succeeded' : 'failed'}`;
      // Most moves are impossible or fail again.
      if (way === 'alone' && (sample === null || samples.has(key))) return;
      if (sample !== null) samples.set(key, sample);
    }
  };
  for (const run of EVERY_MESSAGE_RUNS) {
    if (missing().length === 0) break;
    let move: ReturnType<typeof mover> | undefined;
    const failed = await simulate(run, (_, world) => {
      move ??= mover(world, RandomSource.of(run.seed, 'rows'));
      for (const type of missing()) {
        const messages = move(type).flatMap(({ transaction }) => variantsOf(transaction.message));
        for (const [variant, message] of messages.entries()) tryAll(world, type, message, variant);
      }
    });
    if (failed !== null) throw failed.violation.cause ?? failed.violation;
  }
  assert.deepEqual(missing(), [], `${missing()} never succeeded: see its move in tactics/moves.ts`);
  return samples;
}

const databases = await suiteDatabases();

/** Commits the samples as block 1, and serves it. */
async function serve(samples: readonly Sample[]): Promise<string> {
  const persistence = await databases.startActor({ genesis: testGenesis() });
  await decide(persistence, {}, {}, (block) => {
    block.transactions = samples.map(({ transaction }) => transaction.bytes);
    block.receipts = samples.map(({ receipt }) => receipt);
    block.header = encodeHeader({ ...decodeHeader(block.header), bodyRoot: bodyRoot(block.transactions) });
  });
  const node = await startNode(healthyPeers(), {}, databases.url, '', NETWORK);
  after(() => node.behaviour.stop());
  return node.url;
}

test('every message type is read back as committed: alone, in a batch and through a group', async () => {
  const samples = await collectSamples();
  const isSent = (type: string, way: string) => [...samples.keys()].some((key) => key.startsWith(`${type} 0 ${way} `));
  for (const { type } of PROPOSABLE_ROWS) assert.ok(type === GROUP_UPDATE || isSent(type, 'group'), type);
  for (const key of ['MessageDaoTreasury 1 alone', 'MessageDaoTreasury 1 group', 'MessageStakeDelegate 0 batch'])
    assert.ok(samples.has(`utility.${key} succeeded`), key);

  const url = await serve([...samples.values()]);
  const client = new Client(url);
  const block = await client.blockTransactions({ height: 1 });
  const events: [string, number][] = [];
  for await (const event of client.subscribe({ events: ['transaction', 'block'], from: 1 })) {
    if (event.event === 'block') break;
    events.push([event.hash, event.code]);
  }
  const succeed = async (...words: string[]): Promise<string> => {
    const { code, stdout, stderr } = await runCommand('query', ...words, '--node', url);
    assert.equal(code, 0, stderr);
    return stdout;
  };
  for (const [index, [key, { transaction, receipt }]] of [...samples].entries()) {
    const { hashHex: hash } = transaction;
    const found = await client.transaction(hash);
    const expected = [hash, 1n, receipt.code, transaction.transaction.message.type];
    assert.deepEqual([found?.hash, found?.height, found?.resultCode, found?.messageType], expected, key);
    assert.deepEqual([await client.waitForCommit(hash), block[index]], [found, found], key);
    assert.deepEqual(events[index], [hash, receipt.code], key);
    assert.match(await succeed('tx', hash), new RegExp(`^result_code +${receipt.code}$`, 'm'), key);
  }
  for (const signer of new Set(block.map(({ signerAddr }) => signerAddr).filter(Boolean))) {
    const own = block.filter(({ signerAddr }) => signerAddr === signer);
    const history = await collect(client.history(signer));
    assert.deepEqual(history.filter(({ signerAddr }) => signerAddr === signer).reverse(), own);
    const listed = await succeed('txs', signer, '--all', '--wide');
    for (const { hash } of own) assert.ok(listed.includes(hash), hash);
  }
});

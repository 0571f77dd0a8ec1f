import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { blockHashes, latestHeight } from '#sdk/node/block-hashes.ts';
import { until } from '#test/support/command.ts';
import { type MeasuredNode, READERS } from './node.ts';

const RECENT_BLOCKS = 10;

/** Makes one call. @throws unless it succeeds */
export type Caller = () => Promise<unknown>;
/** Returns the callers that use a node at the same time. */
export type CreateCallers = (node: MeasuredNode) => Caller[] | Promise<Caller[]>;

export const CALLERS: Readonly<Record<string, CreateCallers>> = {
  send: (node) =>
    node.wallets.map(
      ({ client, signer, address: from }) =>
        () =>
          client.send(signer, { type: 'utility.MessageSend', from, to: randomAccount(node), amount: 1n }),
    ),
  balance: (node) => readers(async () => assert((await node.reader.balance(randomAccount(node))) > 0n)),
  async transaction(node) {
    const hashes = await until('a committed transfer', () => fetchRecentHashes(node));
    return readers(async () => assert(await node.reader.transaction(hashes[randomInt(hashes.length)]!)));
  },
  // Several sums over all accounts at once could exceed the statement timeout.
  supply: ({ reader }) => [async () => assert((await reader.supply()).accounts > 0n)],
};

function readers(caller: Caller): Caller[] {
  return Array<Caller>(READERS).fill(caller);
}

function randomAccount({ workload }: MeasuredNode): Uint8Array {
  return workload.address(randomInt(workload.accounts));
}

async function fetchRecentHashes({ reader }: MeasuredNode): Promise<string[] | undefined> {
  const height = await latestHeight(reader);
  const blocks = await blockHashes(reader, Math.max(1, height - RECENT_BLOCKS + 1), height);
  const hashes = blocks.flatMap((block) => block.hashes);
  return hashes.length > 0 ? hashes : undefined;
}

import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { hashKey } from '#actors/byron/chain/hashes.ts';
import { slotStartMs } from '#actors/byron/chain/slots.ts';
import { readLeaderCredentials } from '#actors/byron/forge/io/keys.ts';
import { loadByronConfig } from '#config/byron.ts';
import { homeLayout } from '#config/home-layout.ts';
import { ByronLocalnet, type LocalnetNode } from '#local-network/byron/network.ts';
import { type NetworkPlan, prepareNetwork } from '#local-network/byron/prepare.ts';
import { localnetLayout } from '#local-network/files.ts';
import { BIN, until } from '#test/support/command.ts';
import { type BlockSummary, readStoredChain } from './stored-chain.ts';

/** The time for the last transfers to reach all nodes, one of which may still be waiting to be redialled. */
const SETTLE_MS = 240_000;
/** Halfway through a slot, all nodes have its block, and a new transaction waits for the next. */
const MIDDLE = 0.5;
const AMOUNT = 1_000_000n;

export type Reporter = (text: string) => void;

/** The result of a finished run. */
export interface StoppedNetwork {
  /** The common chain, up to the slot in which the nodes were seen to agree. */
  readonly chain: readonly BlockSummary[];
  /** The violated guarantees. */
  readonly violations: string[];
  /** The node number of each genesis key hash. */
  readonly makers: ReadonlyMap<string, number>;
}

/**
 * Runs a new network for some slots. In the middle of each, it submits a transfer to the first node and calls `act`.
 * It then goes on until every node has included a transfer in a block of its own. Finally every transfer must be
 * committed, the chains must be equal, and each block must be by its slot's leader.
 */
export async function runNetwork(
  directory: string,
  plan: NetworkPlan & { readonly slots: number },
  report: Reporter,
  act: (network: ByronLocalnet, slot: number) => Promise<void> | undefined,
): Promise<StoppedNetwork> {
  const layout = localnetLayout(directory);
  const network = new ByronLocalnet(layout, await prepareNetwork(layout, plan), BIN, report);
  const lastResort = (): void => network.killNow();
  process.once('exit', lastResort);
  try {
    await network.start();
    const first = Math.max(0, Number(network.slot));
    for (let slot = first; slot < first + plan.slots; slot++) {
      await untilMiddle(network, slot);
      await pay(network, slot, report);
      await act(network, slot - first);
    }
    const end = Number(network.slot);
    const haveAllForged = async (): Promise<boolean> => {
      const slot = Number(network.slot) + 1;
      await untilMiddle(network, slot);
      await pay(network, slot, report);
      return network.members.every(({ node }) =>
        forgedBlocks(node.status.log).some((block) => block.slot > end && block.items > 0 && block.level === 'info'),
      );
    };
    await until('every node includes a transfer in its turn', haveAllForged, SETTLE_MS);
    const settled = async (): Promise<boolean> => {
      const [member] = network.current;
      if (member) await network.repeat(member).catch(() => undefined);
      return network.agrees && network.payments.pending === 0;
    };
    await until('all nodes agree, and all payments are in blocks', settled, SETTLE_MS);
  } finally {
    await network.stop();
    process.off('exit', lastResort);
  }
  return examine(network);
}

async function untilMiddle({ genesis }: ByronLocalnet, slot: number): Promise<void> {
  const middleMs = slotStartMs(genesis, BigInt(slot)) + MIDDLE * Number(genesis.parameters.slotDuration);
  await sleep(Math.max(0, middleMs - Date.now()));
}

async function pay(network: ByronLocalnet, slot: number, report: Reporter): Promise<void> {
  const { payments, current } = network;
  const [member] = current;
  if (member === undefined) return;
  const from = (slot % payments.accounts) + 1;
  const transfer = { from, to: (from % payments.accounts) + 1, lovelace: AMOUNT };
  await network.repeat(member).catch(() => undefined);
  await network.pay(transfer, member).catch((error: Error) => report(`slot ${slot}: no payment: ${error.message}`));
}

/** Reads the nodes' chains from disk. */
async function examine({ members, genesis }: ByronLocalnet): Promise<StoppedNetwork> {
  const makers = new Map(members.map((member) => [genesisKeyOf(member, genesis.magic), member.node.number]));
  const chains: BlockSummary[][] = [];
  for (const { node } of members) chains.push(await readStoredChain(node.status.home, genesis));
  // The nodes stop at slightly different times.
  const end = Math.min(...chains.map((chain) => chain.at(-1)?.slot ?? 0));
  const [chain = [], ...others] = chains.map((one) => one.filter(({ slot }) => slot <= end));
  const hashes = (one: readonly BlockSummary[]): string => one.map(({ hash }) => hash).join();
  const different = others.findIndex((one) => hashes(one) !== hashes(chain));
  const turns = [...makers.keys()].sort();
  const outOfTurn = chain.filter(({ slot, genesisKey }) => genesisKey !== turns[slot % turns.length]);
  return {
    chain,
    makers,
    violations: [
      ...(different < 0 ? [] : [`nodes 1 and ${different + 2} have different chains`]),
      ...outOfTurn.map(({ slot }) => `the block of slot ${slot} is by a node whose turn it was not`),
      ...members.flatMap(({ node }) => signedTwice(node.status.log).map((slot) => `node ${node.number}: ${slot}`)),
    ],
  };
}

function genesisKeyOf({ node }: LocalnetNode, magic: number): string {
  const { forge } = loadByronConfig(homeLayout(node.status.home));
  return hashKey(readLeaderCredentials(forge!.key_file, forge!.certificate_file, magic).genesisKey);
}

/** The entries of a node's log about its own blocks. The level is `warn` if the node did not adopt the block. */
function forgedBlocks(log: string): { slot: number; items: number; level: string }[] {
  // The last line may be incomplete.
  const lines = readFileSync(log, 'utf8').split('\n').slice(0, -1);
  return lines.filter((line) => line.includes('"forged a block')).map((line) => JSON.parse(line));
}

/** The slots for which a node's log shows more than one forged block. */
function signedTwice(log: string): string[] {
  const slots = forgedBlocks(log).map(({ slot }) => slot);
  return slots.filter((slot, index) => slots.indexOf(slot) < index).map((slot) => `slot ${slot} was signed for twice`);
}

import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { hashKey } from '../../../actors/byron/chain/hashes.ts';
import { slotStartMs } from '../../../actors/byron/chain/slots.ts';
import { readLeaderCredentials } from '../../../actors/byron/forge/io/keys.ts';
import { ByronLocalnet, type LocalnetNode } from '../../../cli/commands/byron/localnet/network.ts';
import { type NetworkPlan, prepareNetwork } from '../../../cli/commands/byron/localnet/prepare.ts';
import { localnetLayout } from '../../../cli/commands/localnet/files.ts';
import { loadByronConfig } from '../../../config/byron.ts';
import { homeLayout } from '../../../runtime/files/home-layout.ts';
import { BIN, until } from '../../support/command.ts';
import { type BlockSummary, readStoredChain } from './stored-chain.ts';

/** Time for the last payments to be in blocks on all nodes, one of which may still wait to be dialled again. */
const SETTLE_MS = 240_000;
/** When a slot is half over, its block is everywhere, and what is submitted waits for the next one. */
const MIDDLE = 0.5;
const AMOUNT = 1_000_000n;

export type Reporter = (text: string) => void;

/** What is left of a network that has stopped. */
export interface StoppedNetwork {
  /** That all nodes have, up to the slot in which it was seen that they agree. */
  readonly chain: readonly BlockSummary[];
  /** What did not hold. */
  readonly broken: string[];
  /** By the names of the genesis keys: the numbers of the nodes. */
  readonly makers: ReadonlyMap<string, number>;
}

/**
 * Runs nodes in a new folder for some slots. In the middle of each slot somebody is paid through the first node, and `act` is called.
 * In the end every payment must be in a block, all nodes have the same chain, and each of its blocks is by the one whose turn it was.
 */
export async function runNetwork(
  folder: string,
  plan: NetworkPlan & { readonly slots: number },
  say: Reporter,
  act: (network: ByronLocalnet, slot: number) => Promise<void> | undefined,
): Promise<StoppedNetwork> {
  const layout = localnetLayout(folder);
  const network = new ByronLocalnet(layout, await prepareNetwork(layout, plan), BIN, say);
  const lastResort = (): void => network.killNow();
  process.once('exit', lastResort);
  try {
    await network.start();
    const first = Math.max(0, Number(network.slot));
    for (let slot = first; slot < first + plan.slots; slot++) {
      await untilMiddle(network, slot);
      await pay(network, slot, say);
      await act(network, slot - first);
    }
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

async function pay(network: ByronLocalnet, slot: number, say: Reporter): Promise<void> {
  const { payments, current } = network;
  const [member] = current;
  if (member === undefined) return;
  const from = (slot % payments.accounts) + 1;
  const wish = { from, to: (from % payments.accounts) + 1, lovelace: AMOUNT };
  await network.repeat(member).catch(() => undefined);
  await network.pay(wish, member).catch((error: Error) => say(`slot ${slot}: no payment: ${error.message}`));
}

/** Reads what the nodes have on their disks. */
async function examine({ members, genesis }: ByronLocalnet): Promise<StoppedNetwork> {
  const makers = new Map(members.map((member) => [genesisKeyOf(member, genesis.magic), member.node.number]));
  const chains: BlockSummary[][] = [];
  for (const { node } of members) chains.push(await readStoredChain(node.status.home, genesis));
  // They do not stop in the same moment.
  const end = Math.min(...chains.map((chain) => chain.at(-1)?.slot ?? 0));
  const [chain = [], ...others] = chains.map((one) => one.filter(({ slot }) => slot <= end));
  const hashes = (one: readonly BlockSummary[]): string => one.map(({ hash }) => hash).join();
  const different = others.findIndex((one) => hashes(one) !== hashes(chain));
  const turns = [...makers.keys()].sort();
  const usurped = chain.filter(({ slot, genesisKey }) => genesisKey !== turns[slot % turns.length]);
  return {
    chain,
    makers,
    broken: [
      ...(different < 0 ? [] : [`nodes 1 and ${different + 2} have different chains`]),
      ...usurped.map(({ slot }) => `the block of slot ${slot} is by a node whose turn it was not`),
      ...members.flatMap(({ node }) => signedTwice(node.status.log).map((slot) => `node ${node.number}: ${slot}`)),
    ],
  };
}

function genesisKeyOf({ node }: LocalnetNode, magic: number): string {
  const { forge } = loadByronConfig(homeLayout(node.status.home));
  return hashKey(readLeaderCredentials(forge!.key_file, forge!.certificate_file, magic).genesisKey);
}

/** By the log of a node, the slots for which it made more than one block. */
function signedTwice(log: string): string[] {
  const made = new Set<number>();
  return readFileSync(log, 'utf8')
    .split('\n')
    .filter((line) => line.includes('"forged a block'))
    .flatMap((line) => {
      const { slot } = JSON.parse(line) as { slot: number };
      if (!made.has(slot)) {
        made.add(slot);
        return [];
      }
      return [`slot ${slot} was signed for twice`];
    });
}

import { outlineJson } from '#actors/pocket/relay/wire/json-outline.ts';
import { type CodedError, toErrorRecord } from '#runtime/errors.ts';
import { type BlockId, formatBlockNumber, parseBlockId } from '../core/rpc/block-number.ts';
import { classifyError, isBackendError } from '../core/rpc/error-kind.ts';
import { gatewayError } from '../errors.ts';
import { type RpcClient, SERVICE_ERROR } from '../rpc-client.ts';

/**
 * Fetches blocks for a read of several calls. A height may have no block, as in Filecoin's null rounds. Nodes then
 * return an error, null or a neighbouring block. A faulty node does the same, so only a parent hash proves a gap.
 */

/** The most parents that are fetched to find the ends of a gap. A gap needs fewer than it has heights. */
const MAX_PARENTS = 256;

export interface Block extends BlockId {
  readonly text: string;
}

/** The nearest blocks to a height. If the height has a block, both are that one. */
interface Neighbours {
  readonly below: Block;
  readonly above: Block;
}

/** Fetches a block that must exist. @param number may also be a tag */
export async function fetchBlock(rpc: RpcClient, number: bigint | string): Promise<Block> {
  const block = await requestBlock(rpc, number);
  if (block === undefined) throw missingBlock(number);
  return block;
}

/** Returns undefined if the backend shows no block at this height. */
export function findBlock(rpc: RpcClient, number: bigint, minBlock?: BlockId): Promise<Block | undefined> {
  return requestBlock(rpc, number, minBlock).catch((error: unknown) => {
    const { code, data } = toErrorRecord(error);
    if (code !== SERVICE_ERROR || isBackendError(classifyError('eth_getBlockByNumber', data.error))) throw error;
    return undefined;
  });
}

/** @param head if given, only a node on its branch may answer. @throws GATEWAY_NO_ANSWER above the backend's head */
export async function fetchNeighbours(rpc: RpcClient, number: bigint, head?: Block): Promise<Neighbours> {
  const block = await findBlock(rpc, number, head);
  if (block !== undefined) return { below: block, above: block };
  let above = await fetchAnyAbove(rpc, number, head ?? (await fetchBlock(rpc, 'latest')));
  for (let i = 0; i < MAX_PARENTS && above.number > number && above.parentHash !== null; i++) {
    const parent = parseBlock(await rpc.callForText('eth_getBlockByHash', [above.parentHash, false]));
    if (parent?.hash !== above.parentHash || parent.number >= above.number) break;
    if (parent.number < number) return { below: parent, above };
    above = parent;
  }
  if (above.number !== number) throw missingBlock(number);
  return { below: above, above };
}

/** Ends a read of several calls, which starts over if its last block has been replaced meanwhile. */
export async function ensureUnchanged(rpc: RpcClient, { number, hash }: BlockId): Promise<void> {
  if ((await fetchBlock(rpc, number)).hash !== hash) throw changedBlocks();
}

export function changedBlocks(): CodedError {
  return gatewayError('GATEWAY_NO_ANSWER', "A backend's blocks keep changing.");
}

async function fetchAnyAbove(rpc: RpcClient, number: bigint, head: Block): Promise<Block> {
  for (let distance = 1n; number + distance < head.number; distance *= 2n) {
    const block = await findBlock(rpc, number + distance, head);
    if (block !== undefined) return block;
  }
  return head;
}

async function requestBlock(rpc: RpcClient, number: bigint | string, minBlock?: BlockId): Promise<Block | undefined> {
  const name = typeof number === 'string' ? number : formatBlockNumber(number);
  const block = parseBlock(await rpc.callForText('eth_getBlockByNumber', [name, false], minBlock));
  return typeof number === 'string' || block?.number === number ? block : undefined;
}

function parseBlock(text: string): Block | undefined {
  const block = parseBlockId(outlineJson(text));
  return block === null ? undefined : { ...block, text };
}

function missingBlock(number: bigint | string): CodedError {
  return gatewayError('GATEWAY_NO_ANSWER', `A backend did not return block ${number}.`);
}

import { type Block, findBlockIn, hex } from '../oracle/block-tree.ts';
import type { Call, Outcome } from '../oracle/history.ts';
import { answerAt, type LogQuery, logsOf, numberOf, REVERTING_CONTRACT } from '../oracle/reference-node.ts';
import { Node } from './node.ts';
import { GETH_MISTAKES, NULL, refusal } from './software.ts';

/** Its state is the same in every block. */
export const IDLE_ACCOUNT = `0x${'1'.repeat(40)}`;
/** Its state is really zero. */
export const EMPTY_ACCOUNT = `0x${'0'.repeat(40)}`;
export const BROKEN_CONTRACT = `0x${'e'.repeat(40)}`;

const MAX_TOPICS = 4;
const BLOCK_NAME = /^(?:0x[0-9a-f]+|latest|pending|safe|finalized|earliest)$/;
const REVERT = refusal(3, 'execution reverted', '0x01');

/** A transaction of the model is its own hash: the sender's address, followed by the nonce. */
export function signTransaction(sender: string, nonce: number): string {
  return sender + nonce.toString(16).padStart(24, '0');
}

/** A replica of a rollup: it passes transactions to the sequencer, and shares its pool with no other node. */
export class EthereumNode extends Node {
  readonly #pool = new Set<string>();
  readonly #filters: { readonly query: LogQuery | undefined; last: number }[] = [];

  answer(head: Block, call: Call): Outcome | undefined {
    const [first, second, third] = call.params;
    switch (call.method) {
      case 'eth_getBalance':
      case 'eth_getCode':
      case 'eth_getTransactionCount':
      case 'eth_call':
        return this.#readState(head, call, second);
      case 'eth_getStorageAt':
        return this.#readState(head, call, third);
      case 'eth_estimateGas':
        return this.#readState(head, call, second ?? (this.software.estimatesAtPending ? 'pending' : 'latest'));
      case 'eth_fillTransaction':
        return { result: { tx: { nonce: hex(this.#count((first as { from: string }).from, head.number, true)) } } };
      case 'eth_sendRawTransaction':
        return this.#send(String(first));
      case 'eth_getBlockByNumber':
      case 'eth_getBlockByHash':
      case 'eth_getBlockReceipts':
        return this.#readBlock(head, call);
      case 'eth_getTransactionByHash':
      case 'eth_getTransactionReceipt':
        return this.findLack(head, 'transactions', this.heightOf(first)) ?? this.#readIdeally(head, call);
      case 'eth_getLogs':
        return this.#readLogs(head, first as LogQuery);
      case 'eth_newFilter':
      case 'eth_newBlockFilter':
        return { result: hex(this.#filters.push({ query: first as LogQuery | undefined, last: head.number })) };
      case 'eth_getFilterChanges':
        return this.#poll(head, Number(first));
      default:
        return this.#readIdeally(head, call);
    }
  }

  #readIdeally(head: Block, call: Call): Outcome | undefined {
    const outcome = answerAt({ tree: this.chain, head }, call);
    return typeof outcome === 'string' ? undefined : outcome;
  }

  #blame(mistake: keyof typeof GETH_MISTAKES): Outcome {
    return this.software.mistakes?.[mistake] ?? GETH_MISTAKES[mistake];
  }

  /** The height that a block parameter names, or what is wrong with it. */
  #resolve(head: Block, parameter: unknown = 'latest'): number | 'malformed' | 'hash' {
    const name = String(parameter instanceof Object ? Object.values(parameter)[0] : parameter);
    if (!BLOCK_NAME.test(name)) return 'malformed';
    if (name.length === head.hash.length) {
      const block = findBlockIn(this.chain, name);
      return block?.hash === name && block.number <= head.number ? block.number : 'hash';
    }
    return numberOf({ tree: this.chain, head }, name);
  }

  #readBlock(head: Block, call: Call): Outcome | undefined {
    const number = this.#resolve(head, call.params[0]);
    if (typeof number === 'string') return number === 'hash' ? NULL : this.#blame(number);
    if (call.method === 'eth_getBlockReceipts' && number < this.lowest('logs')) return NULL;
    return this.findLack(head, 'blocks', number) ?? this.#readIdeally(head, call);
  }

  #readState(head: Block, { method, params: [subject] }: Call, block: unknown): Outcome {
    const number = this.#resolve(head, block);
    if (typeof number === 'string') return this.#blame(number);
    const lack = this.findLack(head, 'state', number, method);
    if (lack !== undefined) return lack;
    const { to, nonce } = (typeof subject === 'string' ? { to: subject } : subject) as { to: string; nonce?: string };
    if (to === IDLE_ACCOUNT) return { result: '0x2a' };
    if (to === BROKEN_CONTRACT) return this.#blame('jump');
    const count = this.#count(to, number, block === 'pending');
    // An estimate depends on the transactions before its nonce.
    return to === REVERTING_CONTRACT || count < Number(nonce) ? REVERT : { result: hex(count) };
  }

  #count(sender: string, number: number, isPending: boolean): number {
    for (let nonce = 0; ; nonce++) {
      const hash = signTransaction(sender, nonce);
      if (this.heightOf(hash) > number && !(isPending && this.#pool.has(hash))) return nonce;
    }
  }

  #send(hash: string): Outcome {
    if (this.chain.inclusions.has(hash)) return refusal(-32_000, 'nonce too low');
    this.chain.submit(hash);
    this.#pool.add(hash);
    return { result: hash };
  }

  #readLogs(head: Block, query: LogQuery & { readonly topics?: readonly unknown[] }): Outcome {
    const first = this.#resolve(head, query.blockHash ?? query.fromBlock);
    const last = this.#resolve(head, query.blockHash ?? query.toBlock);
    if (typeof first === 'string') return this.#blame(first);
    if (typeof last === 'string') return this.#blame(last);
    if ((query.topics?.length ?? 0) > MAX_TOPICS) return this.#blame('topics');
    if (first > last) return this.#blame('reversed');
    const { maxRange } = this.software;
    if (maxRange !== undefined && last - first > maxRange[0]) return maxRange[1];
    const lack = this.findLack(head, 'logs', first) ?? this.findLack(head, 'logs', last);
    const blocks = head.branch.slice(Math.max(first, this.lowest('logs')), Math.min(last, head.number) + 1);
    return lack ?? { result: blocks.flatMap((block) => logsOf(block, query.address)) };
  }

  #poll(head: Block, id: number): Outcome {
    const filter = this.#filters[id - 1]!;
    const { query, last } = filter;
    const blocks = head.branch.slice(last + 1, head.number + 1).filter(({ isSkipped }) => !isSkipped);
    filter.last = head.number;
    return { result: blocks.flatMap<unknown>((block) => (query ? logsOf(block, query.address) : block.hash)) };
  }
}

import { type Block, findBlockIn } from '../oracle/block-tree.ts';
import type { Call, Outcome } from '../oracle/history.ts';
import { Node } from './node.ts';
import { refusal } from './software.ts';

/** A transaction of the model contains its recent blockhash, and is its own signature. */
export class SolanaNode extends Node {
  answer(head: Block, { method, params: [first] }: Call): Outcome | undefined {
    switch (method) {
      case 'getSlot':
        return { result: head.number };
      case 'getLatestBlockhash':
        return { result: { context: { slot: head.number }, value: { blockhash: head.hash } } };
      case 'getBlock':
        if (typeof first !== 'number') return refusal(-32_602, 'Invalid params: invalid type: string, expected u64.');
        return this.findLack(head, 'blocks', first) ?? { result: { blockhash: head.branch[first]!.hash } };
      case 'getTransaction':
        return this.findLack(head, 'transactions', this.heightOf(first)) ?? { result: { slot: this.heightOf(first) } };
      case 'sendTransaction':
        if (findBlockIn(this.chain, String(first))!.number > head.number)
          return refusal(-32_002, 'Transaction simulation failed: Blockhash not found');
        this.chain.submit(String(first));
        return { result: first };
      default:
        return undefined;
    }
  }
}

import type { Block } from '../oracle/block-tree.ts';
import type { Call, Outcome } from '../oracle/history.ts';
import { Node } from './node.ts';
import { cometError } from './software.ts';

/** Each method of the model has one parameter: a height or a transaction. */
export class CometBftNode extends Node {
  answer(head: Block, { method, params: [first] }: Call): Outcome | undefined {
    const height = Number(first);
    const hash = head.branch[height]?.hash;
    switch (method) {
      case 'status':
        return { result: { sync_info: { latest_block_height: String(head.number) } } };
      case 'block':
      case 'block_results':
        if (height <= 0) return cometError(`height must be greater than 0, but got ${height}`);
        return this.findLack(head, 'blocks', height) ?? { result: { block_id: { hash } } };
      case 'abci_query':
        return this.findLack(head, 'state', height) ?? { result: { response: { code: 0, value: hash } } };
      case 'tx':
        return (
          this.findLack(head, 'transactions', this.heightOf(first)) ?? { result: { height: this.heightOf(first) } }
        );
      case 'broadcast_tx_sync':
        this.chain.submit(String(first));
        return { result: { code: 0, hash: first } };
      default:
        return undefined;
    }
  }
}

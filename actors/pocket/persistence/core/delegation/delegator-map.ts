import { type Delegator, decodeDelegator, encodeDelegator } from '../../../chain/state/delegation/delegator.ts';

/**
 * Delegators by hex address, each as a string of its encoded bytes. Decoded, one with all its entries and votes would
 * take several times the memory that `state_bytes` counts for it.
 */
export class DelegatorMap {
  readonly #packed = new Map<string, string>();

  get size(): number {
    return this.#packed.size;
  }

  has(key: string): boolean {
    return this.#packed.has(key);
  }

  get(key: string): Delegator | undefined {
    const packed = this.#packed.get(key);
    return packed === undefined ? undefined : unpack(packed);
  }

  getEncoded(key: string): Uint8Array | undefined {
    const packed = this.#packed.get(key);
    return packed === undefined ? undefined : Buffer.from(packed, 'latin1');
  }

  set(key: string, delegator: Delegator): void {
    this.setEncoded(key, encodeDelegator(delegator));
  }

  setEncoded(key: string, bytes: Uint8Array): void {
    this.#packed.set(key, Buffer.from(bytes).toString('latin1'));
  }

  delete(key: string): void {
    this.#packed.delete(key);
  }

  keys(): Iterable<string> {
    return this.#packed.keys();
  }

  *values(): Iterable<Delegator> {
    for (const packed of this.#packed.values()) yield unpack(packed);
  }
}

function unpack(packed: string): Delegator {
  return decodeDelegator(Buffer.from(packed, 'latin1'));
}

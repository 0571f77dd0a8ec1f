import { NATIVE_DENOM, parseTransferData, pathPrefix, sourceOf, voucherDenom } from '#chain/ibc/packet.ts';
import { decodeDenom, decodePacket, decodeTokenAmount } from '#chain/ibc/values.ts';

/** What one entry adds to the tokens of a denomination that are held. What backs them counts as negative. */
interface Holding {
  readonly denom: string;
  readonly amount: bigint;
}

const HOLDING_KEY = /^(?:balance|escrow)\/[^/]+\/(.+)$/;
const DENOM_KEY = /^denom\/(.+)$/;
/** Stands for the pool among the keys of the trie. */
const POOL_KEY = 'pool';

/**
 * Follows the trie `token` and checks that no token is created or lost. The uPOKT in escrow equals the pool IbcEscrow.
 * The supply of a voucher equals its balances, its escrows, and the open packets that burned it on the way back to its
 * origin.
 */
export class TokenAudit {
  readonly #holdings = new Map<string, Holding>();
  /** The denominations whose holdings do not add up to zero. */
  readonly #differences = new Map<string, bigint>();

  /** @param value null deletes the key */
  setEntry(key: string, value: Uint8Array | null): void {
    this.#set(key, value && holdingOf(key, value));
  }

  /** Like `setEntry`, for a key that is set only once. It takes no memory. */
  addLastingEntry(key: string, value: Uint8Array): void {
    const holding = holdingOf(key, value);
    if (holding !== null) this.#add(holding.denom, holding.amount);
  }

  setPool(amount: bigint): void {
    this.#set(POOL_KEY, { denom: NATIVE_DENOM, amount: -amount });
  }

  get faults(): string[] {
    return [...this.#differences.keys()].map((denom) =>
      denom === NATIVE_DENOM
        ? 'the escrows of the IBC channels do not add up to the pool IbcEscrow'
        : `the balances, escrows and open packets of ${denom} do not add up to its supply`,
    );
  }

  #set(key: string, holding: Holding | null): void {
    const before = this.#holdings.get(key);
    if (before !== undefined) this.#add(before.denom, -before.amount);
    if (holding === null) {
      this.#holdings.delete(key);
    } else {
      this.#holdings.set(key, holding);
      this.#add(holding.denom, holding.amount);
    }
  }

  #add(denom: string, amount: bigint): void {
    const difference = (this.#differences.get(denom) ?? 0n) + amount;
    if (difference === 0n) this.#differences.delete(denom);
    else this.#differences.set(denom, difference);
  }
}

function holdingOf(key: string, value: Uint8Array): Holding | null {
  const held = HOLDING_KEY.exec(key)?.[1];
  const minted = DENOM_KEY.exec(key)?.[1];
  try {
    if (held !== undefined) return { denom: held, amount: decodeTokenAmount(value) };
    if (minted !== undefined) return { denom: minted, amount: -decodeDenom(value).supply };
    return key.startsWith('packet/') ? burnedBy(value) : null;
  } catch {
    // A damaged row holds nothing. The check of the state hash reports it too.
    return null;
  }
}

/** Null if the packet's tokens went into an escrow instead. */
function burnedBy(value: Uint8Array): Holding | null {
  const packet = decodePacket(value);
  const data = parseTransferData(packet.data);
  if (data === null || !data.denom.startsWith(pathPrefix(sourceOf(packet)))) return null;
  return { denom: voucherDenom(data.denom), amount: data.amount };
}

import { toHex } from '#chain/encoding/hex.ts';
import { POOL_IBC_ESCROW } from '#chain/state/pools.ts';
import { TokenAudit } from '../../core/ibc/token-audit.ts';
import type { Transaction } from '../database.ts';
import { HeightRows } from '../height-rows.ts';

/** A change of the trie `token`, or of the pool IbcEscrow. */
type TokenRow = { readonly height: bigint } & (
  | { readonly key: string; readonly value: Uint8Array | null; readonly amount: null }
  | { readonly amount: bigint }
);

/** Returns a function that audits the tokens of IBC at a height and returns the faults. Call it with rising heights. */
export async function openTokenCheck(tx: Transaction): Promise<(height: bigint) => Promise<string[]>> {
  const rows = await HeightRows.open<TokenRow>(
    tx,
    'token',
    `select height, key, value, null::numeric as amount from ibc_value where tree = 'token'
      union all select height, null, null, amount from pool where address = '\\x${toHex(POOL_IBC_ESCROW)}'
      order by height`,
  );
  const audit = new TokenAudit();
  return async (height) => {
    for (const row of await rows.upTo(height)) {
      if (row.amount === null) audit.setEntry(row.key, row.value);
      else audit.setPool(row.amount);
    }
    return audit.faults;
  };
}

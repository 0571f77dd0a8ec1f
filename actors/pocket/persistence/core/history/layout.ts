/**
 * The numbers of the packed history that both the encoders and the SQL (`io/schema/layout.ts`) use. They describe
 * stored bytes, so they change only with a migration.
 */
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { HEIGHT_BYTES } from '#chain/transactions/receipts.ts';

// The items in a full row of `block_page`.
export const PAGE_TRANSACTIONS = 128;
export const PAGE_BALANCES = 1_024;

// A transaction's record in its page: see `transaction-pages.ts`.
export const VALID_UNTIL_AT = HASH_BYTES;
export const START_AT = VALID_UNTIL_AT + HEIGHT_BYTES;
export const LENGTH_AT = START_AT + 4;
export const RECORD_BYTES = LENGTH_AT + 2;
export const IS_DETAILED = 0x8000;
export const IS_LONG = 0x7fff;
export const LONG_LENGTH_BYTES = 4;

// An index entry: see `index-entries.ts`.
export const HASH_KEY = 0;
export const ADDRESS_KEY = 1;
export const HASH_PREFIX_BYTES = 6;
export const HASH_KEY_BYTES = 1 + HASH_PREFIX_BYTES;
export const ADDRESS_KEY_BYTES = 1 + ADDRESS_BYTES;
export const POSITION_AT = 24;
export const POSITION_BYTES = 8;

// A position, from its highest bits: kind, height, slot.
export const TRANSACTION_KIND = 0;
export const BALANCE_KIND = 1;
export const KIND_SHIFT = 62;
export const HEIGHT_SHIFT = 24;
export const HEIGHTS = 2 ** (KIND_SHIFT - HEIGHT_SHIFT);
export const SLOTS = 1 << HEIGHT_SHIFT;

// A pair, from its highest bits: kind, height, the transaction's slot, the balance's slot.
export const PAIR_KIND = 3;
export const PAIR_HEIGHT_SHIFT = 29;
export const PAIR_TRANSACTION_SHIFT = 15;
export const PAIR_HEIGHTS = 2 ** (KIND_SHIFT - PAIR_HEIGHT_SHIFT);
export const PAIR_TRANSACTIONS = 1 << (PAIR_HEIGHT_SHIFT - PAIR_TRANSACTION_SHIFT);
export const PAIR_BALANCES = 1 << PAIR_TRANSACTION_SHIFT;

// An index page: see `index-pages.ts`.
export const HEAD_BYTES = 3;
export const COUNT_BYTES = 2;
/** Set in the key count of a page that has pairs. Pages that version 0.6.0 stored have none. */
export const HAS_PAIRS = 0x8000;

// A row of `index_tail`: see `tail-block.ts`.
export const TAG_BYTES = 4;
export const NUMBER_BYTES = 3;

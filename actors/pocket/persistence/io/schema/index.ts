import { ACCOUNT_HISTORY } from './account-history.ts';
import { ACTORS } from './actors.ts';
import { ADDRESSES } from './addresses/addresses.ts';
import { BALANCE_CHANGE_SCANS } from './balance-changes/scans.ts';
import { BALANCES } from './balances.ts';
import { BLOCKS } from './blocks.ts';
import { FEES } from './fees.ts';
import { GOVERNANCE } from './governance.ts';
import { GROUPS } from './groups.ts';
import { HASH_PREFIXES } from './hash-prefixes.ts';
import { DELEGATIONS } from './holders/delegations.ts';
import { REFERENDA } from './holders/referenda.ts';
import { HOLDER_SCANS } from './holders/scans.ts';
import { IBC } from './ibc/state.ts';
import { IBC_TRANSFERS } from './ibc/transfers.ts';
import { VOUCHER_CHANGES } from './ibc/voucher-changes.ts';
import { LOOKUPS } from './lookups.ts';
import { MESSAGES } from './messages.ts';
import { PAGES } from './pages.ts';
import { RELAYS } from './relays.ts';
import { STATE_VALUES } from './state-values.ts';
import { TRANSACTION_PAGES } from './transaction-pages.ts';
import { TRANSACTIONS } from './transactions.ts';
import { VALIDATORS } from './validators.ts';

/** The statements that create or replace all views and functions. Each uses only tables and what stands before it. */
export const DEFINITIONS_SQL: string = [
  ADDRESSES,
  BLOCKS,
  PAGES,
  LOOKUPS,
  GOVERNANCE,
  MESSAGES,
  FEES,
  TRANSACTION_PAGES,
  TRANSACTIONS,
  BALANCES,
  ACCOUNT_HISTORY,
  BALANCE_CHANGE_SCANS,
  ACTORS,
  STATE_VALUES,
  VALIDATORS,
  DELEGATIONS,
  REFERENDA,
  HOLDER_SCANS,
  RELAYS,
  GROUPS,
  IBC,
  IBC_TRANSFERS,
  VOUCHER_CHANGES,
  HASH_PREFIXES,
].join('');

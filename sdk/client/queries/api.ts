/** What QueryClient loads on first use: everything that needs zod or the chain's codecs. */

export { followCursor, readAllPages } from '#api/client/paging.ts';
export { subscribe } from '#api/client/subscribe.ts';
export { ACTOR_ROUTES, actorsOn, getEpoch } from '#api/routes/actors.ts';
export { getBlock } from '#api/routes/blocks.ts';
export { getGovernance } from '#api/routes/governance/governance.ts';
export {
  getGroup,
  getProposal,
  listGroups,
  listProposals,
} from '#api/routes/governance/groups.ts';
export { getReferendum } from '#api/routes/governance/referenda.ts';
export {
  getAccount,
  getAccountBalances,
  getSupply,
  listBalances,
  MAX_BALANCE_ADDRESSES,
} from '#api/routes/holders/accounts.ts';
export { listTokenBalances } from '#api/routes/ibc.ts';
export { getHealth, getRetention } from '#api/routes/node.ts';
export { getSession, listClaims } from '#api/routes/relays/relays.ts';
export { listServices } from '#api/routes/relays/services.ts';
export { getTx, listAccountTxs, listBlockTxs } from '#api/routes/transactions/transactions.ts';
export { looksLikeBech32 } from '#chain/encoding/address-text.ts';
export { DEFAULT_TOKEN } from '#chain/encoding/token-name.ts';
export { checkTypeFilter } from '#chain/transactions/message-codecs.ts';
export { addressToHex } from '../address.ts';
export { hashToHex } from '../arguments.ts';
export { readBalanceChanges } from './balance-changes.ts';
export { readDelegations, readReferenda } from './holder-lists.ts';
export { readParams } from './params.ts';
export * from './results.ts';

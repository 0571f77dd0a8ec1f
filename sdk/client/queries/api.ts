/** What QueryClient loads on first use: everything that needs zod or the chain's codecs. */

export { followCursor, readAllPages } from '../../../actors/pocket/api/client/paging.ts';
export { subscribe } from '../../../actors/pocket/api/client/subscribe.ts';
export { ACTOR_ROUTES, actorsOn, getEpoch } from '../../../actors/pocket/api/routes/actors.ts';
export { getBlock } from '../../../actors/pocket/api/routes/blocks.ts';
export { getGovernance } from '../../../actors/pocket/api/routes/governance/governance.ts';
export {
  getGroup,
  getProposal,
  listGroups,
  listProposals,
} from '../../../actors/pocket/api/routes/governance/groups.ts';
export { getReferendum } from '../../../actors/pocket/api/routes/governance/referenda.ts';
export {
  getAccount,
  getAccountBalances,
  getSupply,
  listBalances,
  MAX_BALANCE_ADDRESSES,
} from '../../../actors/pocket/api/routes/holders/accounts.ts';
export { listTokenBalances } from '../../../actors/pocket/api/routes/ibc.ts';
export { getHealth, getRetention } from '../../../actors/pocket/api/routes/node.ts';
export { getSession, listClaims } from '../../../actors/pocket/api/routes/relays/relays.ts';
export { listServices } from '../../../actors/pocket/api/routes/relays/services.ts';
export { getTx, listAccountTxs, listBlockTxs } from '../../../actors/pocket/api/routes/transactions/transactions.ts';
export { looksLikeBech32 } from '../../../actors/pocket/chain/encoding/address-text.ts';
export { DEFAULT_TOKEN } from '../../../actors/pocket/chain/encoding/token-name.ts';
export { checkTypeFilter } from '../../../actors/pocket/chain/transactions/message-codecs.ts';
export { addressToHex } from '../address.ts';
export { hashToHex } from '../arguments.ts';
export { readBalanceChanges } from './balance-changes.ts';
export { readDelegations, readReferenda } from './holder-lists.ts';
export { readParams } from './params.ts';
export * from './results.ts';

/** What Client loads for its first verified read. */

export { fetchVerifiedBalance } from './balance.ts';
export { fetchGenesisTrust } from './genesis.ts';
export { fetchVerifiedDelegations, fetchVerifiedReferendum } from './holders.ts';

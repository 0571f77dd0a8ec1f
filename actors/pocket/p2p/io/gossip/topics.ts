export function gossipTopic(networkId: string): string {
  return `potoroo/tx/${networkId}/1`;
}

/** For transactions above MAX_TRANSACTION_BYTES. */
export function ibcGossipTopic(networkId: string): string {
  return `potoroo/tx-ibc/${networkId}/1`;
}

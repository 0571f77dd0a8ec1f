export function gossipTopic(networkId: string): string {
  return `potoroo/tx/${networkId}/1`;
}

/** For transactions above MAX_TRANSACTION_BYTES. A release without IBC would penalize their sender, and does not subscribe to it. */
export function ibcGossipTopic(networkId: string): string {
  return `potoroo/tx-ibc/${networkId}/1`;
}

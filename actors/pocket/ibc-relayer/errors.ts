export const IBC_RELAYER_ERRORS = {
  IBC_CHAIN_UNKNOWN: 'ibc.json has no chain of that name. Add it with `potoroo ibc add-chain`.',
  IBC_CHAIN_EXISTS: 'ibc.json already has a chain of that name. Choose another name, or edit the file.',
  IBC_LINK_MISSING: 'ibc.json has no complete link. Run `potoroo ibc link`.',
  IBC_LINK_INVALID:
    'A client, connection or channel in ibc.json does not exist, or leads to another chain. Check the URLs and the IDs.',
  IBC_TRUSTING_PERIOD: "The trusting period is not shorter than the chain's unstaking time, or is dangerously short.",
  IBC_UNBONDING_UNKNOWN:
    'A Cosmos chain has no staking module that tells its unbonding period. Pass --unbonding-period.',
  IBC_CHECK_FAILED:
    'A node, account or link lacks something that the relayer needs. Nothing was sent. The message gives the fix.',
  IBC_ENDPOINT_LIMITED:
    "A chain's endpoint limits the rate of requests. The relayer waits. Add fallback_urls, or use your own node.",
  IBC_FAILOVER:
    'An endpoint failed, stalled or lied, so the relayer uses the next one of its chain. If that goes on, add fallback_urls or use your own node.',
  IBC_BALANCE_LOW: "The relayer's account has less than min_balance. Send funds to it.",
  IBC_ENDPOINT_ERROR: "A chain's RPC endpoint returned an error. The message quotes it. Run `potoroo ibc check`.",
  IBC_ENDPOINT_INVALID: "A chain's RPC endpoint returned a malformed or inconsistent response. Use another endpoint.",
  IBC_HEADER_UNAVAILABLE:
    'A header or proof that the relayer needs is pruned or not there yet. Use a synced node. For a pruned header, add one with more history to fallback_urls.',
  IBC_PACKET_UNAVAILABLE:
    "A packet or acknowledgement is not in a Cosmos node's transaction index. Use a node that indexed the block.",
  IBC_ACCOUNT_UNFUNDED:
    "The relayer's account does not exist on a Cosmos chain. Send funds to it. If it has funds, check address_prefix.",
  IBC_TX_REJECTED:
    "A node did not admit the relayer's transaction. Check the account's balance and the gas price. max_gas_price must be at least the minimum of the node.",
  IBC_TX_FAILED:
    "A message of the relayer's transaction failed, or the transaction exceeds the chain's limits. Occasional failures are normal, as when a packet times out on its way.",
  IBC_TX_UNCONFIRMED:
    "The relayer's transaction was not committed in time. It is safe to send again. The relayer does so. The chain has halted, or its node loses transactions.",
  IBC_CLIENT_CONFLICT:
    "A client holds a header that contradicts the chain that it follows. Stop transfers on the client's channels.",
  IBC_RECOVERY_DISABLED: 'The parameter ibc_recovery_address is empty, so nobody may recover a client.',
  IBC_RELAY_STUCK: '`potoroo ibc relay --once` could not finish all open packets. The log names the causes.',
} as const;

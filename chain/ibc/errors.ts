/** Every code that the IBC formats and verifiers raise. The reference in the docs is generated from this list. */
export const IBC_ERRORS = {
  TX_IBC_INVALID: 'The IBC transaction, or a message in it, is malformed. The message names the field.',
  IBC_UNKNOWN: 'There is no IBC client, connection or channel with this ID.',
  IBC_STATE: 'The IBC client, connection or channel is not in the state that the message needs.',
  IBC_UNSUPPORTED:
    'The message needs a part of IBC that Potoroo lacks. It has unordered ICS-20 channels without delay.',
  CHECKPOINT_MALFORMED: 'A checkpoint vote cannot be parsed, or a field has the wrong length.',
  CHECKPOINT_NOT_CANONICAL: 'A checkpoint vote is not in its canonical encoding.',
  CHECKPOINT_TOO_LARGE: 'A checkpoint vote has more than 256 bytes.',
  IBC_CLIENT_INVALID: 'The state of a new IBC client has an invalid field. The message names it.',
  IBC_CLIENT_EXPIRED: 'The IBC client was not updated within its trusting period. It must be recovered.',
  IBC_CLIENT_FROZEN: 'The other chain signed conflicting headers, so its IBC client is frozen. It must be recovered.',
  IBC_HEIGHT_UNKNOWN: 'The IBC client has no consensus state at this height. Update the client to that height first.',
  IBC_HEADER_INVALID: "The other chain's header, its validator sets or its signatures are invalid.",
  IBC_NOT_ENOUGH_TRUST: 'Too few trusted validators signed the header. Update the client to an earlier height first.',
  IBC_PROOF_INVALID: "The ICS-23 proof does not show the expected value in the other chain's state.",
  IBC_PACKET_INVALID: 'The packet does not belong to this channel, or differs from the one that was sent.',
  IBC_TIMEOUT: 'The packet has timed out and cannot be sent or received, or has not timed out and cannot be refunded.',
  IBC_ACK_INVALID: 'The acknowledgement is not a JSON object with the single key result or error.',
  IBC_RATE_LIMITED:
    'The transfer exceeds what the rate limit of its channel and token lets leave now. `potoroo ibc limits` shows what is available.',
  IBC_DATA_INVALID: 'In an acknowledgement: the packet data is not a valid ICS-20 transfer. The sender is refunded.',
  IBC_RECEIVER_INVALID:
    'In an acknowledgement: the receiver is a pool, or is neither 40 lower-case hex digits nor, from protocol version 4, Bech32 with the prefix of the network.',
  IBC_AMOUNT_INVALID:
    "In an acknowledgement: the amount exceeds the channel's rate limit, its escrow or the largest supply.",
} as const;

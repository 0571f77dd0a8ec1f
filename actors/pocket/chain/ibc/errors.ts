/** Every code that the IBC formats and verifiers raise. The reference in the docs is generated from this list. */
export const IBC_ERRORS = {
  IBC_CLIENT_INVALID: 'The state of a new IBC client has an invalid field. The message names it.',
  IBC_CLIENT_EXPIRED: 'The IBC client was not updated within its trusting period. It must be recovered.',
  IBC_HEADER_INVALID: "The other chain's header, its validator sets or its signatures are invalid.",
  IBC_NOT_ENOUGH_TRUST: 'Too few trusted validators signed the header. Update the client to an earlier height first.',
  IBC_PROOF_INVALID: "The ICS-23 proof does not show the expected value in the other chain's state.",
} as const;

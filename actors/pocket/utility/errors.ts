/** Utility's error codes. Clients see the first group as result codes (core/ledger/result-codes.ts). */
export const UTILITY_ERRORS = {
  TX_WRONG_NETWORK: 'The transaction is for another network.',
  TX_UNBOUND:
    'The transaction has no network ID and no last valid height. This network requires both, and claims and proofs always do.',
  TX_EXPIRED: "The transaction's last valid height has passed.",
  TX_TOO_FAR: "The transaction's last valid height is too far in the future.",
  TX_SIGNER_INVALID:
    "The signing key does not belong to the paying account, or the signer is not the actor's operator or output address.",
  TX_SIGNATURE_INVALID: 'The transaction has an invalid signature.',
  TX_RECIPIENT_POOL: 'The recipient is a pool address. Funds sent there could not be recovered.',
  TX_DUPLICATE: 'The transaction is already in the mempool.',
  TX_COMMITTED: 'The transaction is already committed.',
  INSUFFICIENT_FUNDS:
    "The balance does not cover the amount and fee in addition to the account's pending transactions.",
  STATE_FULL:
    'The message would grow the state beyond max_state_bytes. Its fee was paid. Retry after governance has raised the limit.',
  MAX_FEE_EXCEEDED:
    "The fee and the price of state growth exceed the transaction's max_fee. Sign it again with a higher one.",
  MEMPOOL_FULL:
    'The mempool has reached its transaction or byte limit, of which IBC transactions may fill a quarter. Retry later.',
  SENDER_LIMIT:
    'The account has too many pending transactions, or the same claim, proof or offence is already pending. Retry later.',
  TX_CHAINS_TOO_MANY: 'The actor lists more relay chains than its type allows. Validators cannot list any.',
  STAKE_BELOW_MINIMUM: 'The stake is below the minimum for this actor type.',
  VALIDATOR_SLASHED:
    'A stake cannot be raised or delegated to for 100,000 blocks after a slash for evidence. Wait, or use another validator. That slash covers further offences in those blocks. `potoroo validator status` shows the height at which they end.',
  STAKE_LOWERED: 'A stake cannot be lowered. Unstake to withdraw it.',
  ACTOR_EXISTS: 'An actor of this type is already staked with this key.',
  ACTOR_UNKNOWN:
    'No actor of this type is staked at this address. From `potoroo actor` or a supervisor: no thread has that name.',
  ACTOR_STATUS: 'The actor is unstaking and accepts no further messages.',
  ACTOR_PAUSED: 'The actor is already paused.',
  ACTOR_NOT_PAUSED: 'The actor is not paused.',
  UNPAUSE_TOO_EARLY: 'The minimum pause has not passed. The message gives the first allowed height.',
  LAST_VALIDATOR: 'The last active validator cannot pause or unstake, because the chain would halt.',
  QUORUM_AT_RISK:
    'The validators that are signing would lose their quorum, and the chain would halt. Retry when the absent ones are back or paused.',
  ACTORS_FULL: 'The maximum number of actors of this type is staked. Retry after one has unstaked.',
  EVIDENCE_TERMS:
    'The evidence is for a future height, or its last valid height is not the offence height plus the maximum evidence age.',
  EVIDENCE_OFFENDER_UNKNOWN: 'The offender is not a staked validator.',
  EVIDENCE_PUNISHED: 'The validator was already slashed for an offence at this height or a later one.',
  EVIDENCE_NOT_FALSE: 'The reported vote is for the true checkpoint of its height.',
  EVIDENCE_EXPIRED:
    'The reported checkpoint vote is older than the unstaking period, or for a height at which the feature `ibc` was off.',
  EVIDENCE_SIGNATURE_INVALID: 'A signature in the evidence was not made by the accused validator.',
  GATEWAYS_TOO_MANY: 'The application has delegated to the maximum number of gateways. Undelegate one first.',
  NOT_DELEGATED: 'The application has not delegated to this gateway.',
  WINDOW_CLOSED:
    'The claim, report or proof is outside its window, or is valid beyond it. The message gives the window.',
  NOT_IN_SESSION: 'The servicer or fisherman was not assigned to the application in this session.',
  CLAIM_ROOT: "The claim's root has zero compute units.",
  CLAIM_EXISTS: 'The servicer has already submitted a claim for this application, service and session.',
  CLAIM_UNKNOWN: 'The claim for this proof does not exist or is already settled.',
  PROOF_NOT_NEEDED: 'The claim or report was not selected for a proof, or is already proved.',
  PROOF_INVALID: 'The record does not prove the selected relay of the claim or report. The message gives the reason.',
  CLAIMS_TOO_MANY: 'The block exceeds claims_per_block, proofs_per_block or reports_per_block.',
  SERVICE_TAKEN: 'The service has another owner, or servicers are staked for its ID and only acl_owner can add it.',
  SERVICES_FULL: 'The state holds the maximum number of services.',
  FISHERMAN_NOT_LISTED: 'The address is not in the parameter fisherman_allow_list.',
  VALIDATOR_NOT_LISTED: 'The address is not in the validator_allow_list that is in force.',
  REPORT_EXISTS: 'The fisherman has already reported on this servicer, application, service and session.',
  REPORT_UNKNOWN: 'The report for this proof does not exist or is already settled.',
  GROUP_UNKNOWN: 'No group has this address.',
  GROUP_EXISTS: 'The creator has already made a group with this policy and salt.',
  NOT_MEMBER: 'The signer is not a member of the group.',
  PROPOSALS_TOO_MANY: 'The member already has the maximum number of open proposals in this group.',
  PROPOSAL_UNKNOWN: 'The group has no open proposal with this ID. It may be executed, cancelled or expired.',
  PROPOSAL_MISMATCH: 'The signed messages differ from those of the proposal or referendum.',
  PROPOSAL_NOT_EXECUTABLE: "The proposal has too few approvals, or has not held them for the group's delay.",
  APPROVAL_EXISTS: 'The member has already approved the proposal.',
  APPROVAL_MISSING: 'The member has no approval to revoke.',
  VALIDATOR_RETIRED:
    'The key was a validator whose delegators have not all withdrawn. Withdraw for them, or stake a new key.',
  COMMISSION_RISE: 'A commission can rise by at most 100 basis points above the rate in force.',
  DELEGATION_CLOSED:
    'The validator has no profile, or its bond cannot issue shares at a fair price. Choose another validator.',
  DELEGATION_TOO_SMALL: 'The delegated amount, or what would remain delegated, is below minimum_delegation.',
  DELEGATION_EXCEEDED: 'The amount is above the value of the delegation.',
  DELEGATION_UNKNOWN: 'The account has no such delegation.',
  DELEGATIONS_TOO_MANY: 'The account has positions with 16 validators. Undelegate and withdraw one first.',
  UNBONDINGS_TOO_MANY: 'The position has too many unbonding entries. Withdraw one first.',
  NOTHING_TO_WITHDRAW: 'No entry of the position has finished unbonding.',
  REFERENDA_FULL: '16 referenda are open. Retry after one has ended.',
  DEPOSIT_TOO_LOW: 'The deposit is above max_deposit. It doubles with each open referendum.',
  REFERENDUM_UNKNOWN: 'No open referendum has this ID. It may have ended, been executed or expired.',
  VOTING_CLOSED: 'The vote has ended. Validators can vote only in the first three quarters of the period.',
  REFERENDUM_NOT_EXECUTABLE:
    'The vote or the delay after it is not over, or an execution has already failed in this block.',

  SUBMIT_TOO_MANY: 'The request contains too many transactions.',
  INTAKE_FULL: 'The admission queue is full. Retry later.',
  JOURNAL_FULL: 'Too many accepted transactions (200,000) are waiting to be committed.',
  JOURNAL_IO:
    'The mempool journal cannot be read or written. Check the free space and the owner of mempool/ in the home.',
  JOURNAL_DAMAGED:
    'The mempool journal is corrupt. The node restores its intact records, and keeps a copy as mempool/journal.damaged. Check the disk.',
  BLOCK_INVALID: 'The block violates a ledger rule. The message names the rule.',
  PAGE_INVALID: 'The requested mempool page number or size is out of range.',
  PROPOSAL_INVALID: 'A proposal was requested with an invalid height, time or proposer.',
} as const;

export type UtilityErrorCode = keyof typeof UTILITY_ERRORS;

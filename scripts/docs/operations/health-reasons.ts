import { HALT_CAUSES } from '#actors/pocket/rpc/core/health/halt-causes.ts';

/** The start of each health reason of a node and its meaning, by section. The fixes come from the node's own table. */
export const HEALTH_REASONS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'Blocks and peers': {
    'consensus: SYNCING': 'The node is catching up. It is not ready, but not degraded',
    'consensus: SYNC_BLOCKS_PRUNED': 'No peer has the next block, and the node has no snapshot that it may use',
    'consensus: NO_BLOCK_FOR': 'No block was committed [for a minute](#when-a-reason-appears)',
    ...Object.fromEntries(
      Object.entries(HALT_CAUSES).map(([reason, { meaning }]) => [reason.replace('*', 'CODE'), meaning]),
    ),
    'protocol: UPGRADE_NEEDED': 'The network has scheduled a version or feature that this release lacks',
    'clock: AHEAD_BY':
      'The clock is ahead of those of most recent proposers. The others reject its proposals, so each of its turns costs a round and earns nothing',
    'clock: BEHIND_BY': 'The clock is behind. A validator rejects the proposals of the others, and misses blocks',
  },
  'The validator': {
    'consensus: CONSENSUS_STARTING':
      'Consensus waits for a remote signer that it has never reached. `/v1/consensus/state` returns 503 with the same text',
    'signer: SIGNER_STANDBY_NOT_READY': 'This node is a standby that could not take over',
    'signer: SIGNER_NO_ACTIVE_NODE': 'The remote signer serves none of its nodes, so the validator does not vote',
    'signer: SIGN_BEHIND': 'The node has no block, but its key has signed later heights under this network ID',
    'validator: MISSED_BLOCKS':
      'Its signature is missing from 20 blocks in a row, or from half of the limit if that is fewer. The text gives the limit',
    'validator: LOW_UPTIME':
      'Apart from its longest outage, it has missed at least 10 and 2 % of the last 1,000 blocks. The text gives the causes',
    'validator: PAUSED': 'It does not vote. The text gives the height after which it is unstaked',
    'validator: UNSTAKING': 'The text gives the cause, and the height at which the stake is returned',
    'validator: FOREIGN_OUTPUT':
      'Its output address is neither its own nor in `output_addresses`. If that key is not set, only the log warns, once after each start',
    'route: ONLY_FULL_NODES': 'No peer is a validator or one of its sentries',
    'route: SENTRY_UNREACHABLE': 'That sentry is down, its address or peer id is wrong, or a firewall blocks it',
    'route: SENTRY_REFUSED': "Usually this node is missing from the sentry's `p2p.private_peers`",
    'route: SENTRY_ISOLATED': 'The sentry reaches no other validator, or is not synced',
  },
  Transactions: {
    'transactions: PENDING': "Transactions from this node's clients have waited for over a minute. The text says why",
    'transactions: DROPPED':
      'Some left the mempool in the last ten minutes without being committed: `expired` (past `valid_until_height`), `unpayable` (no funds for the fee), `unfunded` (none for the amount, with the mempool nearly full), `max_fee` (the cost rose above it) or `outdated` (invalid after a parameter change or an upgrade)',
  },
  'The database': {
    'persistence: DISK_FULL': 'The volume of the embedded server is almost full. The text gives the amount to free',
    'persistence: 53100': 'PostgreSQL cannot write, because its disk is full',
    'database: CHAIN_MISSING': 'This new node expects a snapshot, and has not stored a state yet',
    'database: CODE': 'A request to the database failed with this code. Likewise `persistence: CODE`',
    'standby: LAGGING':
      'A host of `database.read_url` has been behind for 10 s. `standbys` in the response has the blocks that it lacks, and for how long',
    'standby: UNREACHABLE':
      "It has not answered for 10 s. The log has the cause: `42P01` means that it lacks the node's schema, or that the user may not use it",
    'standby: DIVERGED': 'It holds another chain',
  },
  Actors: {
    'ACTOR: RESTARTING':
      'The actor is not running. The code of its last crash follows. Likewise `STARTING` and `ENDED`',
    'ACTOR: RESTING': "The actor's group crashed too often, and is backing off",
    'ACTOR: CODE': 'A request to the actor failed, as with `DEADLINE_EXCEEDED`, `MAILBOX_FULL` or `ACTOR_RESTARTED`',
  },
};

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseReason, renderReason } from '#api/health-reason.ts';
import { getAdvice, listProblems } from './advice.ts';

/** Reasons as release 1.0.0 words them, by the section and the first words of their advice. */
const RELEASED: readonly (readonly [section: string, todo: string, ...reasons: string[]])[] = [
  [
    'the-disk-is-full',
    'free space',
    'database: 53100',
    'database: DISK_FULL',
    'persistence: DISK_FULL: The disk of the database is full. Free 5 MB.',
    'persistence: 53100: its disk is full: free some space, and the node resumes',
  ],
  [
    'the-database-is-unavailable',
    'check that PostgreSQL',
    'database: DATABASE_UNAVAILABLE',
    'persistence: 25006: cannot execute INSERT in a read-only transaction',
    'persistence: RESTING ACTOR_EXITED',
  ],
  [
    'the-genesis-file-has-changed',
    'for a second launch',
    'signer: SIGN_BEHIND: this key has signed height 9 under this chain_id',
  ],
  [
    'the-validator-is-not-signing',
    'run `potoroo signer status`',
    'signer: SIGNER_UNREACHABLE: away',
    'signer: RESTARTING ACTOR_STALLED',
    'consensus: CONSENSUS_STARTING: Consensus is waiting for its signer: SIGNER_UNREACHABLE: away.',
  ],
  ['no-peers', 'check p2p.peers', 'p2p: NO_PEERS_FOR 61 s'],
  ['no-new-blocks', 'wait for the other', 'validators: NO_QUORUM'],
  [
    'no-new-blocks',
    'have the operators',
    'halt: VALIDATORS_SILENT: 75% of the voting power has not entered round 1: ab, cd',
  ],
  [
    'the-clock-is-wrong',
    'synchronize the clock of this machine with NTP; if',
    "halt: CLOCKS_DIFFER: proposals are ahead of this machine's clock",
  ],
  ['no-new-blocks', 'have the other', 'halt: ROUNDS_FAIL: a quorum is present, but block 8 is undecided in round 3'],
  ['no-new-blocks', 'run `potoroo status` on', 'halt: PEERS_STALLED: no peer has block 8'],
  ['no-new-blocks', 'wait; if', 'halt: BEFORE_GENESIS: the chain starts in 90 s'],
  [
    'a-standby-is-not-used',
    'check the replication',
    'standby: LAGGING two:5432, DIVERGED three:5432',
    'standby: UNREACHABLE two:5432',
  ],
  ['the-validator-has-no-route', 'connect to another', 'route: ONLY_FULL_NODES'],
  [
    'the-validator-has-no-route',
    'correct the sentry',
    'route: SENTRY_REFUSED /dns4/a/tcp/1 (it is a validator itself, and a sentry must be a full node)',
  ],
  ['the-validator-has-no-route', 'check p2p.peers', 'route: SENTRY_ISOLATED /dns4/a/tcp/1'],
  [
    'the-validator-has-no-route',
    'check that the sentry',
    'route: SENTRY_UNREACHABLE /dns4/a/tcp/1, SENTRY_ISOLATED /dns4/b/tcp/1',
  ],
  [
    'someone-else-has-staked-your-key',
    'add the address',
    'validator: FOREIGN_OUTPUT ab12: it is not in output_addresses',
  ],
  [
    'the-validator-is-paused',
    'run `potoroo validator unpause`',
    'validator: PAUSED since height 7: unstaked after height 57',
  ],
  [
    'the-validator-misses-blocks',
    'check the signer',
    'validator: MISSED_BLOCKS 20 in a row: slashed and paused at 500',
  ],
  [
    'the-validator-is-unstaking',
    'wait until the stake',
    'validator: UNSTAKING until height 1057: requested by an unstake transaction',
  ],
  [
    'an-upgrade-is-needed',
    'install a release',
    'protocol: UPGRADE_NEEDED: this node lacks protocol version 9 and will stop before block 600',
  ],
  ['the-clock-is-wrong', 'synchronize', 'clock: AHEAD_BY 30.0 s', 'clock: BEHIND_BY 7.5 s'],
  ['transactions-are-not-committed', 'the node keeps', 'transactions: PENDING 90 for over 60 s: blocks are full'],
  ['transactions-are-not-committed', 'look up', 'transactions: DROPPED 2 expired, 1 unpayable'],
  ['no-peer-has-the-next-block', 'connect to an archive', 'consensus: SYNC_BLOCKS_PRUNED: no peer has block 7'],
  ['no-new-blocks', 'check whether', 'consensus: NO_BLOCK_FOR 75 s'],
  ['the-node-is-behind', 'wait until the node', 'consensus: SYNCING'],
  ['an-actor-keeps-restarting', 'run `potoroo actor report`', 'ibc-relayer: RESTING ACTOR_EXITED'],
  [
    'an-actor-keeps-restarting',
    'wait a few seconds, then',
    'p2p: RESTARTING ACTOR_STALLED',
    'utility: RESTARTING',
    'consensus: STARTING',
    'telemetry: ENDED',
    'my_hook: ENDED ACTOR_EXITED',
  ],
  [
    'an-actor-does-not-respond',
    'wait a few seconds; the',
    'supervisor: DEADLINE_EXCEEDED',
    'p2p: MAILBOX_FULL',
    'rpc: NODE_TIMEOUT: No response.',
  ],
];

test('each released reason keeps its text and its advice', () => {
  for (const [section, start, ...texts] of RELEASED) {
    for (const text of texts) {
      const reason = parseReason(text);
      assert.equal(renderReason(reason), text);
      const { todo, page } = getAdvice(reason);
      assert.deepEqual([page.split('#')[1], todo.slice(0, start.length)], [section, start], text);
    }
  }
});

test('a reason that follows from another is not listed as a problem', () => {
  const listed = (...texts: string[]): string[] => listProblems(texts).map(({ reason }) => reason);
  const [alone, stalled, halt] = ['p2p: NO_PEERS_FOR 61 s', 'consensus: NO_BLOCK_FOR 75 s', 'halt: ROUNDS_FAIL: …'];
  assert.deepEqual(listed(alone, stalled, 'validators: NO_QUORUM', halt, 'consensus: SYNCING'), [alone]);
  assert.deepEqual(listed(stalled, 'validators: NO_QUORUM', halt), ['validators: NO_QUORUM', halt]);
  assert.deepEqual(listed(stalled, 'gateway: ENDED', 'any text'), [stalled, 'gateway: ENDED', 'any text']);
});

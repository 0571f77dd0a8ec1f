import type { Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';
import type { SyncStatus } from './protocol.ts';

/** A phase can take anything from a millisecond to the longest timeout. */
const PHASE_SECONDS = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 60];

/** The metrics of consensus. */
export type ConsensusMetrics = ReturnType<typeof consensusMetrics>;

/** @param sync returns the current sync status, if known. It is called at every scrape. */
export function consensusMetrics(registry: Registry, sync: () => SyncStatus | null = () => null) {
  const { collected, counter, gauge, histogram } = metricFactory(registry, 'potoroo_consensus');
  const syncGauge = (name: string, help: string, of: (status: SyncStatus) => number) =>
    collected(name, help, [], (gauge) => {
      const status = sync();
      if (status) gauge.set(of(status));
    });
  syncGauge('sync_target_height', 'Highest height known to be decided', ({ target }) => Number(target));
  syncGauge('sync_blocks_per_second', 'Recent rate of committed blocks per second', (sync) => sync.rate_blocks_per_s);
  return {
    height: gauge('height', 'Height being decided (last committed height + 1). It should keep increasing'),
    round: gauge('round', 'Current round. A value above 0 means that a leader failed or messages were late'),
    step: gauge('step', 'Current step: 1 NEWROUND, 2 PREPARE, 3 PRECOMMIT, 4 COMMIT, 5 DECIDE'),
    syncing: gauge('syncing', '1 while the node is fetching blocks to catch up'),
    syncPhase: gauge(
      'sync_state',
      '1 for the current sync state: unsynced, sync_mode, pacemaker (synced validator) or synced (synced full node)',
      'state',
    ),
    syncBlocks: counter(
      'sync_blocks_fetched',
      'Blocks fetched during sync, by peer address. Peers after the first 100 are labelled other',
      'peer',
    ),
    syncRequests: counter(
      'sync_requests',
      'Block range requests, by peer address (other after the first 100 peers) and outcome: ok, empty, unreachable, stalled or lie. A block that came without a request counts as pushed',
      'peer',
      'outcome',
    ),
    snapshots: counter('snapshot_stages', 'Snapshot sync stages entered, by stage', 'stage'),
    validators: gauge(
      'connected_validators',
      'Validators connected to this node with an authenticated consensus stream',
    ),
    views: counter(
      'views',
      'Views entered, by cause: height, timeout, invalid (proposal), jump (to the round of other validators), trigger or recovery (after an actor restart)',
      'cause',
    ),
    timeouts: counter('timeouts', 'Views that timed out because the leader was offline, slow or unreachable'),
    lostRounds: counter(
      'lost_rounds',
      'Rounds that ended without a decision, by the address of their leader (other after the first 100)',
      'leader',
    ),
    signedBlocks: counter('signed_blocks', "Blocks that the chain counts as signed by this node's validator"),
    missedBlocks: counter(
      'missed_blocks',
      "Blocks that the chain counts as missed by this node's validator, by what took most of their time: " +
        'no_proposal (no valid one), late_execution (executing or storing a block), signer (waiting or refused), ' +
        'late_vote, down (stopped, frozen or catching up) or standby. Blocks that a snapshot skips are not counted',
      'cause',
    ),
    phase_seconds: histogram(
      'phase_seconds',
      'Duration of each consensus step (newround includes the block interval), and of the sign, propose, execute, save and commit_db requests within them',
      PHASE_SECONDS,
      'phase',
    ),
    blocks: counter('blocks', 'Blocks committed, by source: vote or sync', 'how'),
    received: counter('messages_received', 'Consensus messages received from other validators'),
    sent: counter('messages_sent', 'Consensus messages passed to p2p, by method: send or broadcast', 'how'),
    dropped: counter(
      'messages_dropped',
      'Messages and late responses that were ignored, by reason. Repeats are normal',
      'reason',
    ),
    unsent: counter('messages_unsent', 'Messages dropped because the p2p actor was overloaded. They are resent'),
    rejected: counter(
      'proposals_rejected',
      'Invalid proposals, by reason and proposer address (other after the first 100). time_ahead and time_behind mean that a clock is wrong',
      'reason',
      'proposer',
    ),
    clockOffsetSeconds: gauge(
      'clock_offset_seconds',
      "How far this machine's clock is ahead of the timestamps of recent blocks, including their travel time. Negative if it is behind",
    ),
    clockWrong: gauge('clock_wrong', '1 while that offset is steadily beyond consensus.max_clock_drift_ms'),
    equivocations: counter(
      'equivocations',
      'Double-signing validators detected, counted once per height. Each is faulty or is running twice',
    ),
    ownKey: counter(
      'own_key_abuses',
      "Messages signed with this validator's key that this node did not send. Another process has the key",
    ),
    signs: gauge('signs', '1 if this validator can sign, 0 while its signer is unreachable or refuses all requests'),
    refusals: counter('sign_refusals', 'Messages that the signer refused to sign, by error code', 'code'),
    failures: counter(
      'failures',
      'Requests to other actors that failed permanently, by request and error code',
      'ask',
      'code',
    ),
    badPeers: counter(
      'bad_peers',
      'Peers that stalled or served invalid blocks, headers or snapshots, by reason. Every reason except stalled is provable misbehaviour',
      'reason',
    ),
    staleRecords: counter(
      'stale_records',
      "Starts at which the signer's record lacked a message that this validator had sent. The record is an old copy",
    ),
    journal: {
      active: gauge(
        'journal_active',
        '1 while the journal is being written, 0 while syncing or after a journal failure',
      ),
      bytes: gauge('journal_bytes', 'Size of the journal of the current height'),
      records: counter('journal_records', 'Records written to the journal'),
      replayed: counter(
        'journal_replayed',
        'Inputs replayed when this actor started. 0 means that it started without a journal',
      ),
      tornBytes: counter('journal_torn_bytes', 'Bytes of torn writes truncated from the end of the journal'),
      discarded: counter(
        'journal_discarded',
        'Journals discarded, by reason. other_tip is normal. With any other reason, a restart costs the current round',
        'reason',
      ),
      failures: counter('journal_failures', 'Failed reads and writes of the journal. Check the disk'),
    },
  };
}

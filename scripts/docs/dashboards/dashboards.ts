import { type Dashboard, gauge, increase, named, p99, panel, query, rate, sum } from './panels.ts';
import { RELAYS_DASHBOARD } from './relays.ts';

/** The dashboards, by file name in deploy/grafana. */
export const DASHBOARDS: Readonly<Record<string, Dashboard>> = {
  network: {
    title: 'network',
    rows: {
      Chain: [
        panel('Height', 'none', 'All nodes should overlap. A flat line is an isolated node.', [
          gauge('potoroo_persistence_height'),
        ]),
        panel('Blocks per second', 'short', 'By source: vote, or sync for missed blocks.', [
          rate('potoroo_consensus_blocks_total', 'how'),
        ]),
        panel('Transactions per second', 'short', 'In proposed or executed blocks.', [
          rate('potoroo_utility_block_transactions_sum'),
        ]),
        panel('Round', 'none', 'Above 0: a leader failed, or messages were late.', [gauge('potoroo_consensus_round')]),
        panel(
          'Block phases, p99',
          's',
          'sign, propose, execute, save and commit_db are included in the other phases.',
          [p99('potoroo_consensus_phase_seconds', 'phase')],
        ),
        panel('View timeouts', 'short', 'Per second. The leader was down, slow or unreachable.', [
          rate('potoroo_consensus_timeouts_total'),
        ]),
        panel('Lost rounds', 'short', 'Per second, by leader.', [
          rate('potoroo_consensus_lost_rounds_total', 'leader'),
        ]),
      ],
      Validator: [
        panel(
          'Validator status',
          'none',
          'The current status of each validator: not_staked, active, paused or unstaking.',
          [query('potoroo_validator_status{instance=~"$node"} == 1', 'status')],
        ),
        panel(
          'Missed blocks in a row',
          'none',
          'At potoroo_validator_missed_blocks_limit the validator is slashed and paused.',
          [gauge('potoroo_validator_missed_blocks')],
        ),
        panel('Missed blocks', 'short', 'Per second, by cause.', [
          rate('potoroo_consensus_missed_blocks_total', 'cause'),
        ]),
        panel('Active node', 'none', 'With a remote signer: 1 on the node that it serves, and 0 on a standby.', [
          gauge('potoroo_signer_remote_active'),
        ]),
        panel('Epoch', 'none', 'A new validator has turns after one to two epochs.', [
          gauge('potoroo_persistence_epoch'),
        ]),
        panel('Stake (uPOKT)', 'none', 'A drop is a slash. Below validator_minimum_stake the validator is unstaked.', [
          gauge('potoroo_validator_stake_upokt'),
        ]),
      ],
      'Delegation and referenda': [
        panel('Delegated stake (uPOKT)', 'none', "What is delegated to each node's validator, rewards included.", [
          gauge('potoroo_validator_delegated_upokt'),
        ]),
        panel('Delegated in the network (uPOKT)', 'none', 'The delegated stake that counts in this epoch.', [
          gauge('potoroo_persistence_delegated_upokt'),
        ]),
        panel('Delegators', 'none', 'Accounts with shares or unbonding tokens.', [
          gauge('potoroo_validator_delegators'),
        ]),
        panel('Open referenda', 'none', 'At most 16. Each doubles the deposit of the next.', [
          gauge('potoroo_referendum_open'),
        ]),
        panel('Blocks left to vote', 'none', 'For each referendum on which the validator has not voted.', [
          query('potoroo_referendum_vote_blocks_left{instance=~"$node"}', 'referendum'),
        ]),
        panel('Blocks left to execute', 'none', 'A passed referendum expires unless someone executes it.', [
          query('potoroo_referendum_execution_blocks_left{instance=~"$node"}', 'referendum'),
        ]),
      ],
      Peers: [
        panel('Connected peers', 'none', 'A node without peers receives no blocks.', [
          gauge('potoroo_p2p_peers_connected'),
        ]),
        panel(
          'Connected validators',
          'none',
          'A commit needs more than two thirds of the validators, this node included.',
          [gauge('potoroo_consensus_connected_validators')],
        ),
        panel('Traffic', 'Bps', 'Payload by protocol.', [rate('potoroo_p2p_bytes_total', 'protocol', 'direction')]),
        panel('Dropped messages', 'short', 'Per second, by type. A peer was slow, or none was connected.', [
          rate('potoroo_p2p_dropped_total', 'what'),
        ]),
        panel('Protocol violations', 'short', 'Per second, by reason. Indicates a faulty or hostile peer.', [
          rate('potoroo_p2p_violations_total', 'reason'),
        ]),
        panel('Blocks behind', 'none', 'Committed blocks that this node has not fetched yet.', [
          query(
            'clamp_min(max by (instance) (potoroo_consensus_sync_target_height{instance=~"$node"}) - max by (instance) (potoroo_persistence_height{instance=~"$node"}), 0)',
          ),
        ]),
      ],
      'Broadcast tree': [
        panel(
          'Copies received',
          'short',
          'Per second. neighbour and author are repairs. Empty while messages go directly.',
          [rate('potoroo_p2p_tree_bodies_total', 'source')],
        ),
        panel(
          'Copies per message',
          'none',
          'The redundancy. Far above 1: links are slower than the repair timers assume.',
          [query(`${rate('potoroo_p2p_tree_bodies_total').expr} / ${rate('potoroo_p2p_tree_seconds_count').expr}`)],
        ),
        panel(
          'Delivery time, p99',
          's',
          'From the announcement to the first copy. It must stay below the view timeout.',
          [p99('potoroo_p2p_tree_seconds')],
        ),
        panel('Repair requests', 'short', 'Per second. Validators above this node are dead, silent or slow.', [
          rate('potoroo_p2p_tree_requests_total'),
        ]),
        panel('Copies sent', 'short', 'Per second, to children and for repairs.', [
          rate('potoroo_p2p_tree_copies_sent_total'),
        ]),
        panel('Compact proposals', 'short', 'Per second. requested means that gossip reaches this node late.', [
          rate('potoroo_p2p_compact_proposals_total', 'outcome'),
        ]),
        panel('Certificates by reference', 'short', 'Per second. fetched and dropped mean that this node lags.', [
          rate('potoroo_p2p_certificate_references_total', 'outcome'),
        ]),
      ],
    },
  },
  node: {
    title: 'node and actors',
    rows: {
      Actors: [
        panel('Restarts', 'none', 'In the last ten minutes, by error code.', [
          increase('potoroo_actor_restarts_total', '10m', 'actor', 'reason'),
        ]),
        panel('Mailbox depth', 'none', 'A deep mailbox means that the actor cannot keep up.', [
          sum('potoroo_actor_mailbox_depth{instance=~"$node"}', 'actor'),
        ]),
        panel('Event loop lag, p99', 's', 'Lag in consensus or signer delays votes.', [
          query('potoroo_thread_event_loop_lag_seconds{instance=~"$node", quantile="0.99"}', 'actor'),
        ]),
        panel('CPU cores', 'short', 'CPU usage per thread.', [
          query('rate(potoroo_thread_cpu_seconds{instance=~"$node"}[$__rate_interval])', 'actor'),
        ]),
        panel('Thread memory', 'bytes', 'Heap in use and external memory.', [
          sum('potoroo_thread_memory_bytes{instance=~"$node", kind!="heap_limit"}', 'actor'),
        ]),
        panel('Actor message latency, p99', 's', 'From sending a message to the start of its handler.', [
          p99('potoroo_actor_hop_seconds', 'actor'),
        ]),
      ],
      Process: [
        panel('Resident memory', 'bytes', 'All threads, without the database.', [
          gauge('process_resident_memory_bytes'),
        ]),
        panel('Open files', 'none', 'A rise over several hours indicates a leak.', [gauge('process_open_fds')]),
        panel('Transactions in the mempool', 'none', 'Grows when transactions arrive faster than they are committed.', [
          gauge('potoroo_mempool_transactions'),
        ]),
      ],
      API: [
        panel('Requests', 'reqps', 'By status.', [rate('potoroo_rpc_requests_total', 'status')]),
        panel('Request duration, p99', 's', 'By route.', [p99('potoroo_rpc_request_duration_seconds', 'route')]),
        panel('Subscribers', 'none', 'Clients connected to /v1/subscribe.', [gauge('potoroo_rpc_subscribers')]),
      ],
    },
  },
  database: {
    title: 'database',
    rows: {
      'Block latency': [
        panel('Commit, p99', 's', 'One database transaction per block, including the disk flush.', [
          p99('potoroo_persistence_commit_seconds'),
        ]),
        panel('Stage, p99', 's', 'Hashing and persisting the state of a proposal. Every vote waits for this.', [
          p99('potoroo_persistence_stage_seconds'),
        ]),
        panel('Hashing, p99', 's', 'The part of stage that needs no disk.', [p99('potoroo_persistence_hash_seconds')]),
        panel('Balance reads, p99', 's', '', [p99('potoroo_persistence_read_seconds')]),
        panel('Journal, p99', 's', 'Time to persist an accepted transaction before the response is sent.', [
          p99('potoroo_persistence_journal_seconds'),
        ]),
        panel('Database retries', 'short', 'Per second, after a lost connection. Indicates an unstable server.', [
          rate('potoroo_persistence_retries_total'),
        ]),
      ],
      State: [
        panel('Pending journaled transactions', 'none', 'Accepted by this node and not yet committed.', [
          gauge('potoroo_persistence_journal_transactions'),
        ]),
        panel(
          'Replay window',
          'none',
          'Committed transactions that have not expired. Each takes about 60 bytes of memory.',
          [gauge('potoroo_persistence_replay_keys')],
        ),
        panel('State size', 'bytes', 'Growth has a price above half of the limit.', [
          gauge('potoroo_persistence_state_bytes'),
          named('limit', gauge('potoroo_persistence_max_state_bytes')),
        ]),
        panel('Price of state growth', 'none', 'uPOKT for each byte that a message adds.', [
          gauge('potoroo_persistence_state_byte_price'),
        ]),
        panel('State trie leaves', 'none', 'Determines how much memory the chain state uses.', [
          gauge('potoroo_persistence_trie_leaves', 'tree'),
        ]),
      ],
      Disk: [
        panel('Database size', 'bytes', 'Tables and indexes. Levels off with database.retention.', [
          gauge('potoroo_persistence_database_bytes'),
        ]),
        panel('Free disk space', 'bytes', 'Of the home, and of the embedded database.', [
          gauge('potoroo_persistence_disk_free_bytes', 'volume'),
        ]),
        panel('First stored block', 'none', 'Rises as the node prunes. 0 on an archive node.', [
          gauge('potoroo_persistence_earliest_height'),
        ]),
      ],
      Queries: [
        panel('API query duration, p99', 's', 'By query, including the wait for a connection.', [
          p99('potoroo_rpc_query_duration_seconds', 'query'),
        ]),
        panel('Failed queries', 'short', 'Per second, by code.', [rate('potoroo_rpc_query_errors_total', 'code')]),
        panel('Standby lag', 'short', 'Blocks that each host of database.read_url lacks.', [
          gauge('potoroo_rpc_standby_lag_blocks', 'standby'),
        ]),
        panel('Queries that standbys did not answer', 'short', 'Per second, by reason. The primary answers them.', [
          rate('potoroo_rpc_standby_fallbacks_total', 'reason'),
        ]),
        panel('Failed snapshots', 'short', 'Affects peers that are far behind, not this node.', [
          rate('potoroo_persistence_snapshot_failures_total'),
        ]),
      ],
    },
  },
  relays: RELAYS_DASHBOARD,
};

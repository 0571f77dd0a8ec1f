# promtool test rules potoroo.test.yml
rule_files:
  - potoroo.rules.yml
evaluation_interval: 1m
tests:
  - name: a healthy node fires no alert
    interval: 1m
    input_series:
      - series: up{job="potoroo", instance="a"}
        values: 1x40
      - series: potoroo_persistence_height{instance="a", actor="persistence"}
        values: 1+60x40
      - series: potoroo_consensus_sync_target_height{instance="a", actor="consensus"}
        values: 1+60x40
      - series: potoroo_p2p_peers_connected{instance="a", actor="p2p"}
        values: 3x40
      - series: potoroo_consensus_signs{instance="a", actor="consensus"}
        values: 1x40
      - series: potoroo_consensus_own_key_abuses_total{instance="a", actor="consensus"}
        values: 0x40
      - series: potoroo_actor_restarts_total{instance="a", actor="rpc", reason="ORDERED"}
        values: 0+1x40
    promql_expr_test:
      - expr: count(ALERTS) or vector(0)
        eval_time: 30m
        exp_samples: [{ labels: "{}", value: 0 }]

  - name: a referendum that waits for a vote or its execution, but not on a node that is syncing
    interval: 1m
    input_series:
      - { series: 'potoroo_referendum_vote_blocks_left{instance="a", referendum="3"}', values: 2000000-100x15 stale }
      - { series: 'potoroo_referendum_vote_blocks_left{instance="a", referendum="4"}', values: 900x5 stale }
      - { series: 'potoroo_referendum_vote_blocks_left{instance="b", referendum="1"}', values: 900x20 }
      - { series: 'potoroo_referendum_execution_blocks_left{instance="a", referendum="2"}', values: 5000-100x15 stale }
      - { series: 'potoroo_referendum_execution_blocks_left{instance="b", referendum="2"}', values: 900x20 }
      - { series: 'potoroo_consensus_syncing{instance="a"}', values: 0x20 }
      - { series: 'potoroo_consensus_syncing{instance="b"}', values: 1x20 }
    alert_rule_test:
      - { eval_time: 5m, alertname: PotorooReferendumNotVoted }
      - { eval_time: 5m, alertname: PotorooReferendumNotExecuted }
      - eval_time: 12m
        alertname: PotorooReferendumNotVoted
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, referendum: "3" }
            exp_annotations:
              summary: The validator of a has 1998800 blocks left to vote on referendum 3
              page: docs/operate/troubleshooting.md#a-referendum-needs-action
      - eval_time: 12m
        alertname: PotorooReferendumNotExecuted
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, referendum: "2" }
            exp_annotations:
              summary: Referendum 2 has passed, and expires in 3800 blocks unless someone executes it
              page: docs/operate/troubleshooting.md#a-referendum-needs-action
      - { eval_time: 17m, alertname: PotorooReferendumNotVoted }
      - { eval_time: 17m, alertname: PotorooReferendumNotExecuted }

  - name: a node that is down
    interval: 1m
    input_series:
      - series: up{job="potoroo", instance="a"}
        values: 1x5 0x10
    alert_rule_test:
      - { eval_time: 5m, alertname: PotorooDown }
      - eval_time: 9m
        alertname: PotorooDown
        exp_alerts:
          - exp_labels: { severity: critical, job: potoroo, instance: a }
            exp_annotations:
              summary: a is unreachable
              page: docs/operate/troubleshooting.md#the-node-is-not-running

  - name: a pod that is gone, but not one that was replaced
    interval: 1m
    input_series:
      - { series: 'up{job="potoroo", namespace="a", instance="alice-0"}', values: 1x5 stale }
      - { series: 'up{job="potoroo", namespace="b", instance="alice-0"}', values: 1x60 }
      - { series: 'up{job="potoroo-relays", namespace="a", instance="bob-0"}', values: 1x5 stale _x20 1x30 }
      - { series: 'up{job="potoroo", namespace="a", instance="carol-0", node="one"}', values: 1x5 stale }
      - { series: 'up{job="potoroo", namespace="a", instance="carol-0", node="two"}', values: _x7 1x60 }
      - { series: 'up{job="potoroo", instance="10.0.0.7:9100"}', values: 1x5 stale }
      - { series: 'up{job="potoroo-relays", instance="gateway-5d4f-x2k9"}', values: 1x5 stale }
      - { series: 'potoroo_gateway_websockets{job="potoroo-relays", instance="gateway-5d4f-x2k9"}', values: 0x5 stale }
    promql_expr_test:
      - expr: count by (namespace, instance) (ALERTS{alertname="PotorooTargetMissing", alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{namespace="a", instance="alice-0"}', value: 1 }
          - { labels: '{namespace="a", instance="bob-0"}', value: 1 }
      - expr: count by (namespace, instance) (ALERTS{alertname="PotorooTargetMissing"})
        eval_time: 50m
        exp_samples: [{ labels: '{namespace="a", instance="alice-0"}', value: 1 }]

  - name: an isolated node stalls and falls behind
    interval: 1m
    input_series:
      - series: potoroo_persistence_height{instance="a", actor="persistence"}
        values: 100x40
      - series: potoroo_consensus_sync_target_height{instance="a", actor="consensus"}
        values: 100+60x40
      - series: potoroo_p2p_peers_connected{instance="a", actor="p2p"}
        values: 0x40
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="PotorooBehind"}', value: 1 }
          - { labels: '{alertname="PotorooNoNewBlocks"}', value: 1 }
          - { labels: '{alertname="PotorooNoPeers"}', value: 1 }

  - name: an actor that crashes repeatedly, then backs off
    interval: 1m
    input_series:
      - series: potoroo_actor_restarts_total{instance="a", actor="rpc", reason="ACTOR_EXITED"}
        values: 0+1x40
      - series: potoroo_supervisor_resting{instance="a", actor="main", group="api"}
        values: 0x20 1x20
    alert_rule_test:
      - eval_time: 15m
        alertname: PotorooActorRestarts
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, actor: rpc }
            exp_annotations:
              summary: rpc of a is restarting repeatedly
              page: docs/operate/troubleshooting.md#an-actor-keeps-restarting
      - { eval_time: 15m, alertname: PotorooPartRests }
      - eval_time: 25m
        alertname: PotorooPartRests
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, group: api }
            exp_annotations:
              summary: The group api of a crashed too often and is backing off
              page: docs/operate/troubleshooting.md#an-actor-keeps-restarting

  - name: a validator whose signer is unavailable, and one whose key is used twice
    interval: 1m
    input_series:
      - series: potoroo_consensus_signs{instance="a", actor="consensus"}
        values: 0x10
      - series: potoroo_consensus_own_key_abuses_total{instance="b", actor="consensus"}
        values: 0x5 1x10
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="PotorooSignsNothing", instance="a"}', value: 1 }
          - { labels: '{alertname="PotorooKeyUsedTwice", instance="b"}', value: 1 }

  - name: a validator's only node, one with a standby, one whose standby is gone, and a standby that is left behind
    interval: 1m
    input_series:
      - { series: 'potoroo_signer_remote_nodes{instance="only", state="active"}', values: 1x15 }
      - { series: 'potoroo_signer_remote_nodes{instance="only", state="ready"}', values: 0x15 }
      - { series: 'potoroo_signer_remote_nodes{instance="pair", state="active"}', values: 1x15 }
      - { series: 'potoroo_signer_remote_nodes{instance="pair", state="ready"}', values: 1x15 }
      - { series: 'potoroo_signer_remote_nodes{instance="alone", state="active"}', values: 1x15 }
      - { series: 'potoroo_signer_remote_nodes{instance="alone", state="ready"}', values: 0x15 }
      - { series: 'potoroo_signer_remote_nodes{instance="alone", state="absent"}', values: 1x15 }
      - { series: 'potoroo_signer_remote_nodes{instance="behind", state="active"}', values: 0x15 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="PotorooNoStandbyReady", instance="alone"}', value: 1 }
          - { labels: '{alertname="PotorooNoActiveNode", instance="behind"}', value: 1 }

  - name: a slow disk, a busy thread and an unstable database
    interval: 1m
    input_series:
      - series: potoroo_persistence_commit_seconds_bucket{instance="a", actor="persistence", le="1"}
        values: 0x40
      - series: potoroo_persistence_commit_seconds_bucket{instance="a", actor="persistence", le="5"}
        values: 0+60x40
      - series: potoroo_persistence_commit_seconds_bucket{instance="a", actor="persistence", le="+Inf"}
        values: 0+60x40
      - series: potoroo_thread_event_loop_lag_seconds{instance="a", actor="signer", quantile="0.99"}
        values: 0.8x40
      - series: potoroo_persistence_retries_total{instance="a", actor="persistence"}
        values: 0+2x40
      - series: potoroo_consensus_proposals_rejected_total{instance="a", actor="consensus", reason="time_ahead"}
        values: 1+1x40
      - series: potoroo_rpc_subscribers_ended_total{instance="a", actor="rpc", code="SUBSCRIBER_TOO_SLOW"}
        values: 1+5x40
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="PotorooSlowDisk"}', value: 1 }
          - { labels: '{alertname="PotorooSlowEventLoop"}', value: 1 }
          - { labels: '{alertname="PotorooDatabaseUnsteady"}', value: 1 }
          - { labels: '{alertname="PotorooProposalsFromTheFuture"}', value: 1 }
          - { labels: '{alertname="PotorooSubscribersCutOff"}', value: 1 }

  - name: a wrong clock is reported on its own node, and the other nodes name the proposer
    interval: 1m
    input_series:
      - series: potoroo_consensus_clock_offset_seconds{instance="slow", actor="consensus"}
        values: -30x10 0x10
      - series: potoroo_consensus_clock_wrong{instance="slow", actor="consensus"}
        values: 1x10 0x10
      - series: potoroo_consensus_proposals_rejected_total{instance="slow", actor="consensus", reason="time_ahead", proposer="aa"}
        values: 1+5x10 51x10
      - series: potoroo_consensus_clock_offset_seconds{instance="right", actor="consensus"}
        values: 0.2x21
      - series: potoroo_consensus_clock_wrong{instance="right", actor="consensus"}
        values: 0x21
      - series: potoroo_consensus_proposals_rejected_total{instance="right", actor="consensus", reason="time_ahead", proposer="ff"}
        values: 1+5x21
    alert_rule_test:
      - alertname: PotorooClockWrong
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: warning, instance: slow, actor: consensus }
            exp_annotations:
              summary: "The clock of slow is off by -30.0 s: check NTP"
              page: docs/operate/troubleshooting.md#the-clock-is-wrong
      - alertname: PotorooClockWrong
        eval_time: 12m
        exp_alerts: []
      - alertname: PotorooProposalsFromTheFuture
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: warning, instance: right, proposer: ff }
            exp_annotations:
              summary: "right rejects proposals of validator ff, whose clock is ahead"
              page: docs/operate/troubleshooting.md#the-clock-is-wrong

  - name: a sentry that restarts, and one that stays down
    interval: 1m
    input_series:
      - series: potoroo_p2p_route_problems{instance="hidden", actor="p2p"}
        values: 0 1 0x3 1x10
    alert_rule_test:
      - alertname: PotorooValidatorRouteProblem
        eval_time: 4m
        exp_alerts: []
      - alertname: PotorooValidatorRouteProblem
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, instance: hidden, actor: p2p }
            exp_annotations:
              summary: "hidden has a sentry that is of no use, or only full nodes as peers"
              page: docs/operate/troubleshooting.md#the-validator-has-no-route

  - name: accepted transactions that stay pending or are dropped
    interval: 1m
    input_series:
      - series: potoroo_mempool_overdue_transactions{instance="stuck", actor="utility"}
        values: 0 90x5 0x20
      - series: potoroo_mempool_accepted_dropped_total{instance="stuck", actor="utility", reason="expired"}
        values: 0x6 90x20
      - series: potoroo_mempool_accepted_dropped_total{instance="stuck", actor="utility", reason="superseded"}
        values: 0+1x27
      - series: potoroo_mempool_overdue_transactions{instance="syncing", actor="utility"}
        values: 5x27
      - series: potoroo_consensus_syncing{instance="syncing", actor="consensus"}
        values: 1x27
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="PotorooTransactionsPending", instance="stuck"}', value: 1 }
      - expr: count by (alertname, reason) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="PotorooTransactionsDropped", reason="expired"}', value: 1 }
      - expr: count(ALERTS) or vector(0)
        eval_time: 20m
        exp_samples: [{ labels: "{}", value: 0 }]

  - name: standbys that lag briefly or for long
    interval: 1m
    input_series:
      - series: potoroo_rpc_standby_lag_seconds{instance="a", actor="rpc", standby="busy:5432"}
        values: 0 3 0 0 2 1
      - series: potoroo_rpc_standby_lag_seconds{instance="a", actor="rpc", standby="stuck:5432"}
        values: 0+60x5
    promql_expr_test:
      - expr: count by (alertname, standby) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="PotorooStandbyLagging", standby="stuck:5432"}', value: 1 }

  - name: disks that fill up or are almost full
    interval: 1m
    input_series:
      - series: potoroo_persistence_disk_free_bytes{instance="steady", volume="database"}
        values: 300x90
      - series: potoroo_persistence_disk_size_bytes{instance="steady", volume="database"}
        values: 1000x90
      - series: potoroo_persistence_disk_free_bytes{instance="filling", volume="database"}
        values: 390-1x90
      - series: potoroo_persistence_disk_size_bytes{instance="filling", volume="database"}
        values: 1000x90
      - series: potoroo_persistence_disk_free_bytes{instance="roomy", volume="database"}
        values: 990-1x90
      - series: potoroo_persistence_disk_size_bytes{instance="roomy", volume="database"}
        values: 1000x90
      - series: potoroo_persistence_damaged_total{instance="steady", kind="snapshot"}
        values: 1x90
      - series: potoroo_persistence_damaged_total{instance="roomy", kind="block"}
        values: 1x90
      - series: potoroo_persistence_disk_free_bytes{instance="full", volume="database"}
        values: 40x90
      - series: potoroo_persistence_disk_size_bytes{instance="full", volume="database"}
        values: 1000x90
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - { labels: '{alertname="PotorooDiskFillingUp", instance="filling"}', value: 1 }
          - { labels: '{alertname="PotorooDiskAlmostFull", instance="full"}', value: 1 }
          - { labels: '{alertname="PotorooBlockDamaged", instance="roomy"}', value: 1 }

  - name: validators that miss blocks, are paused or are unstaking
    interval: 1m
    input_series:
      - series: potoroo_validator_missed_blocks{instance="missing", actor="rpc"}
        values: 25x10
      - series: potoroo_validator_missed_blocks_limit{instance="missing", actor="rpc"}
        values: 43200x10
      - series: potoroo_validator_missed_blocks{instance="strict", actor="rpc"}
        values: 3x10
      - series: potoroo_validator_missed_blocks_limit{instance="strict", actor="rpc"}
        values: 5x10
      - series: potoroo_validator_missed_blocks{instance="healthy", actor="rpc"}
        values: 3x10
      - series: potoroo_validator_missed_blocks_limit{instance="healthy", actor="rpc"}
        values: 43200x10
      - series: potoroo_validator_missed_blocks{instance="follower", actor="rpc"}
        values: 0x10
      - series: potoroo_validator_missed_blocks_limit{instance="follower", actor="rpc"}
        values: 0x10
      - series: potoroo_validator_status{instance="healthy", actor="rpc", status="paused"}
        values: 0x10
      - series: potoroo_validator_status{instance="paused", actor="rpc", status="paused"}
        values: 1x10
      - series: potoroo_consensus_syncing{instance="paused", actor="consensus"}
        values: 0x10
      - series: potoroo_validator_status{instance="unstaking", actor="rpc", status="unstaking"}
        values: 1x10
      - series: potoroo_validator_status{instance="replaying", actor="rpc", status="paused"}
        values: 1x10
      - series: potoroo_consensus_syncing{instance="replaying", actor="consensus"}
        values: 1x10
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="PotorooValidatorMissingBlocks", instance="missing"}', value: 1 }
          - { labels: '{alertname="PotorooValidatorMissingBlocks", instance="strict"}', value: 1 }
          - { labels: '{alertname="PotorooValidatorPaused", instance="paused"}', value: 1 }
          - { labels: '{alertname="PotorooValidatorUnstaking", instance="unstaking"}', value: 1 }
    alert_rule_test:
      - eval_time: 2m
        alertname: PotorooValidatorMissingBlocks
        exp_alerts:
          - exp_labels: { severity: critical, instance: missing, actor: rpc }
            exp_annotations:
              summary: "The validator of missing has missed 25 blocks in a row, and is slashed at 43200: check its signer, peers and clock"
              page: docs/operate/troubleshooting.md#the-validator-misses-blocks
          - exp_labels: { severity: critical, instance: strict, actor: rpc }
            exp_annotations:
              summary: "The validator of strict has missed 3 blocks in a row, and is slashed at 5: check its signer, peers and clock"
              page: docs/operate/troubleshooting.md#the-validator-misses-blocks

  - name: a scheduled upgrade that the node lacks
    interval: 1m
    input_series:
      - series: potoroo_upgrade_needed_height{instance="current", actor="main"}
        values: 0x2
      - series: potoroo_upgrade_needed_height{instance="outdated", actor="main"}
        values: 1200000x2
    alert_rule_test:
      - eval_time: 1m
        alertname: PotorooUpgradeNeeded
        exp_alerts:
          - exp_labels: { severity: warning, instance: outdated, actor: main }
            exp_annotations:
              summary: outdated lacks a scheduled upgrade and will stop before block 1200000
              page: docs/operate/troubleshooting.md#an-upgrade-is-needed

  - name: servicers and gateways alert on lasting faults, not on brief or rare ones
    interval: 1m
    input_series:
      - series: up{instance="bad", job="potoroo-relays"}
        values: 0x30
      - series: potoroo_servicer_backend_up{instance="bad", service="0021"}
        values: 0x30
      - series: potoroo_servicer_batches_refused_total{instance="bad", code="RELAY_NODE_BEHIND"}
        values: 0+5x30
      - series: potoroo_servicer_store_up{instance="bad"}
        values: 0x30
      - series: potoroo_gateway_service_ready{instance="bad", service="0021"}
        values: 0x30
      - series: potoroo_gateway_requests_total{instance="bad", service="0021", status="200"}
        values: 0+90x30
      - series: potoroo_gateway_requests_total{instance="bad", service="0021", status="502"}
        values: 0+10x30
      - series: potoroo_gateway_fallbacks_total{instance="bad", service="0021", result="answered"}
        values: 0+5x30
      - series: potoroo_gateway_applications{instance="bad", state="not_delegated"}
        values: 1x30
      - series: potoroo_gateway_local_rate_checks_total{instance="bad"}
        values: 0+5x30
      - series: potoroo_servicer_keys{instance="bad", state="paused"}
        values: 1x30
      - series: potoroo_servicer_relays_total{instance="bad", service="0021", code="0"}
        values: 0+90x30
      - series: potoroo_servicer_relays_total{instance="bad", service="0021", code="5"}
        values: 0+10x30
      - series: potoroo_miner_relays_settled_total{instance="bad", state="paid"}
        values: 0+900x30
      - series: potoroo_miner_relays_settled_total{instance="bad", state="lost"}
        values: 0+100x30
      - series: potoroo_fisherman_reports_total{instance="bad", state="fined"}
        values: _x10 1x20
      - series: potoroo_fisherman_reports_total{instance="good", state="paid"}
        values: 1+1x30
      - series: up{instance="good", job="potoroo-relays"}
        values: 1x18 0 1x10
      - series: potoroo_servicer_backend_up{instance="good", service="0021"}
        values: 1x19 0 1x10
      - series: potoroo_servicer_batches_refused_total{instance="good", code="RELAY_SESSION_OVER"}
        values: 0+5x30
      - series: potoroo_servicer_store_up{instance="good"}
        values: 1x30
      - series: potoroo_gateway_service_ready{instance="good", service="0021"}
        values: 1x30
      - series: potoroo_gateway_requests_total{instance="good", service="0021", status="200"}
        values: 0+90x30
      - series: potoroo_gateway_requests_total{instance="good", service="0021", status="429"}
        values: 0+50x30
      - series: potoroo_gateway_requests_total{instance="good", service="0021", status="502"}
        values: 0+1x30
      - series: potoroo_gateway_fallbacks_total{instance="good", service="0021", result="answered"}
        values: 0x17 5x12
      - series: potoroo_gateway_applications{instance="good", state="staked"}
        values: 1x30
      - series: potoroo_gateway_local_rate_checks_total{instance="good"}
        values: 7x30
      - series: potoroo_servicer_keys{instance="good", state="staked"}
        values: 1x30
      - series: potoroo_servicer_relays_total{instance="good", service="0021", code="0"}
        values: 0+99x30
      - series: potoroo_servicer_relays_total{instance="good", service="0021", code="1"}
        values: 0+1x30
      - series: potoroo_miner_relays_settled_total{instance="good", state="paid"}
        values: 0+990x30
      - series: potoroo_miner_relays_settled_total{instance="good", state="lost"}
        values: 0+10x30
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="PotorooRelayProcessDown", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooBackendDown", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooServicerRefusesBatches", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooRelayStoreDown", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooServiceNotReady", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooGatewayErrors", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooGatewayUsesFallback", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooApplicationUnusable", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooRateLimitsNotShared", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooServicerKeyUnusable", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooRelaysRejected", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooEarningsLost", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooFishermanFined", instance="bad"}', value: 1 }

  - name: checkpoints that stay behind, and ones that catch up
    interval: 1m
    input_series:
      - series: potoroo_checkpoint_lag_blocks{instance="bad"}
        values: 1+120x10
      - series: potoroo_checkpoint_lag_blocks{instance="good"}
        values: 1x6 120 240 1x2
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="PotorooCheckpointsBehind", instance="bad"}', value: 1 }

  - name: an IBC client that is not updated, one that is frozen, and a relayer that keeps failing
    interval: 1m
    input_series:
      - series: potoroo_ibc_client_trusting_period_seconds{instance="bad", chain="hub", client="07-tendermint-0"}
        values: 3600x40
      - series: potoroo_ibc_client_expiry_seconds{instance="bad", chain="hub", client="07-tendermint-0"}
        values: 3600-60x40
      - series: potoroo_ibc_client_frozen{instance="bad", chain="pocket", client="07-tendermint-0"}
        values: 0x30 1x10
      - series: potoroo_ibc_relayer_failures_total{instance="bad", chain="hub", id="channel-0", code="HTTP_UNREACHABLE"}
        values: 0x15 1+2x25
      - series: potoroo_ibc_client_trusting_period_seconds{instance="good", chain="hub", client="07-tendermint-1"}
        values: 3600x40
      - series: potoroo_ibc_client_expiry_seconds{instance="good", chain="hub", client="07-tendermint-1"}
        values: 3600-60x20 3600-60x20
      - series: potoroo_ibc_client_frozen{instance="good", chain="hub", client="07-tendermint-1"}
        values: 0x40
      - series: potoroo_ibc_relayer_failures_total{instance="good", chain="hub", id="channel-1", code="IBC_TX_FAILED"}
        values: 1x30 3x10
      - series: potoroo_ibc_relayer_balance{instance="bad", chain="hub", denom="uatom"}
        values: 370-10x37
      - series: potoroo_ibc_relayer_min_balance{instance="bad", chain="hub", denom="uatom"}
        values: 100x40
      - series: potoroo_ibc_relayer_balance{instance="good", chain="hub", denom="uatom"}
        values: 500x30 50x2 500x8
      - series: potoroo_ibc_relayer_min_balance{instance="good", chain="hub", denom="uatom"}
        values: 100x40
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 30m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - { labels: '{alertname="PotorooIbcClientExpiring", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooIbcClientFrozen", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooIbcRelayerBalanceLow", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooIbcRelayerFailing", instance="bad"}', value: 1 }

  - name: a state above half of its limit, and one without a limit
    interval: 1m
    input_series:
      - series: potoroo_persistence_state_bytes{instance="bad"}
        values: 501x10
      - series: potoroo_persistence_max_state_bytes{instance="bad"}
        values: 1000x10
      - series: potoroo_persistence_state_bytes{instance="good"}
        values: 501x10
      - series: potoroo_persistence_max_state_bytes{instance="good"}
        values: 0x10
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="PotorooStateGrowthCharged", instance="bad"}', value: 1 }

  - name: keys with a low balance
    interval: 1m
    input_series:
      - series: potoroo_fisherman_low_balance{instance="one", address="aa"}
        values: 1x10
    alert_rule_test:
      - alertname: PotorooKeyBalanceLow
        eval_time: 8m
        exp_alerts:
          - exp_labels: { severity: warning, instance: one, address: aa }
            exp_annotations:
              summary: "The key aa of one will soon be unable to pay its fees"
              page: docs/operate/troubleshooting.md#a-key-has-a-low-balance

  - name: a servicer that is fined or has a low score, and an application that runs out of stake
    interval: 1m
    input_series:
      - series: potoroo_miner_last_fine_timestamp_seconds{instance="bad"}
        values: 0x80 4800x20
      - series: potoroo_miner_last_fine_timestamp_seconds{instance="restarted"}
        values: _x80 4800x20
      - series: potoroo_miner_last_fine_timestamp_seconds{instance="good"}
        values: 0x5 300x95
      - series: potoroo_miner_pay_ratio{instance="bad", servicer="ab", service="0021"}
        values: 1x80 0x20
      - series: potoroo_miner_pay_ratio{instance="good", servicer="cd", service="0021"}
        values: 1x100
      - series: potoroo_gateway_application_low_stake{instance="bad", application="ef"}
        values: _x80 1x20
      - series: potoroo_gateway_application_low_stake{instance="good", application="ef"}
        values: 1x60 stale
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 95m
        exp_samples:
          - { labels: '{alertname="PotorooServicerFined", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooServicerFined", instance="restarted"}', value: 1 }
          - { labels: '{alertname="PotorooScoreReducesPay", instance="bad"}', value: 1 }
          - { labels: '{alertname="PotorooApplicationStakeLow", instance="bad"}', value: 1 }

  - name: a validator that misses scattered blocks
    interval: 1m
    input_series:
      - series: potoroo_consensus_signed_blocks_total{instance="flaky", actor="consensus"}
        values: 0+54x20
      - series: potoroo_consensus_missed_blocks_total{instance="flaky", actor="consensus", cause="down"}
        values: 0+4x20
      - series: potoroo_consensus_missed_blocks_total{instance="flaky", actor="consensus", cause="signer"}
        values: 0+2x20
      - series: potoroo_consensus_syncing{instance="flaky", actor="consensus"}
        values: 0x20
      - series: potoroo_consensus_signed_blocks_total{instance="restarted", actor="consensus"}
        values: 0+60x9 49+60x10
      - series: potoroo_consensus_missed_blocks_total{instance="restarted", actor="consensus", cause="down"}
        values: 0x9 11x10
      - series: potoroo_consensus_signed_blocks_total{instance="replaying", actor="consensus"}
        values: 0+6000x20
      - series: potoroo_consensus_missed_blocks_total{instance="replaying", actor="consensus", cause="down"}
        values: 0+6000x20
      - series: potoroo_consensus_syncing{instance="replaying", actor="consensus"}
        values: 1x20
    alert_rule_test:
      - eval_time: 18m
        alertname: PotorooValidatorLowUptime
        exp_alerts:
          - exp_labels: { severity: warning, instance: flaky, actor: consensus }
            exp_annotations:
              summary: "The validator of flaky has missed 10% of the recent blocks: `potoroo status` gives the causes"
              page: docs/operate/troubleshooting.md#the-validator-misses-blocks

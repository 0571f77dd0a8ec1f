# Alerts for node operators. `page` links to the fix. docs/operate/monitoring.md explains how to load this file.
# The comment above each `expr` is its entry in docs/reference/alerts.md.
groups:
  - name: potoroo
    rules:
      - alert: PotorooDown
        # The node has been unreachable for two minutes. This also covers a validator that is down, and so cannot report
        # its missed blocks.
        expr: up{job="potoroo"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is unreachable"
          page: docs/operate/troubleshooting.md#the-node-is-not-running

      # A discovered target that is gone, such as a pod without an address, has no `up` at all. This remembers it for a day.
      # Targets that are named by their address are left out, and so are gateways, whose pods get new names.
      - alert: PotorooTargetMissing
        # A target that was up in the last day has been gone for two minutes. Its `instance` must be a stable name, not
        # an address. The alert ends after a day, skips gateways, and also fires for a node that you have retired.
        expr: >-
          max by (job, namespace, instance) (max_over_time(up{job=~"potoroo(-relays)?", instance!~".*:[0-9]+"}[1d])) == 1
          unless on (job, namespace, instance) up
          unless on (job, namespace, instance) max_over_time(potoroo_gateway_websockets{job="potoroo-relays"}[1d])
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is no longer a target: its pod is missing or has no address"
          page: docs/operate/troubleshooting.md#a-pod-is-missing

      - alert: PotorooNoNewBlocks
        # No block was committed for five minutes.
        expr: changes(potoroo_persistence_height[5m]) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has committed no block for five minutes"
          page: docs/operate/troubleshooting.md#no-new-blocks

      - alert: PotorooBehind
        # The node has been more than 20 blocks behind for 15 minutes.
        expr: >-
          max by (instance) (potoroo_consensus_sync_target_height)
          - max by (instance) (potoroo_persistence_height) > 20
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} blocks behind and is not catching up"
          page: docs/operate/troubleshooting.md#the-node-is-behind

      - alert: PotorooNoPeers
        # No peer was connected for two minutes. Remove this alert on a network with a single node.
        expr: potoroo_p2p_peers_connected == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has no peers"
          page: docs/operate/troubleshooting.md#no-peers

      - alert: PotorooSignsNothing
        # The signer has been unavailable or refusing for two minutes.
        expr: potoroo_consensus_signs == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The validator of {{ $labels.instance }} is not signing"
          page: docs/operate/troubleshooting.md#the-validator-is-not-signing

      - alert: PotorooNoStandbyReady
        # The remote signer allows several nodes, but for ten minutes none could have taken over from the active one.
        expr: >-
          sum by (instance) (potoroo_signer_remote_nodes) > 1
          and on (instance) potoroo_signer_remote_nodes{state="ready"} == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The validator of {{ $labels.instance }} has no standby that is ready"
          page: docs/operate/troubleshooting.md#no-standby-is-ready

      - alert: PotorooNoActiveNode
        # A remote signer has served none of its nodes for a minute.
        expr: potoroo_signer_remote_nodes{state="active"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The remote signer of {{ $labels.instance }} serves no node, so the validator does not vote"
          page: docs/operate/troubleshooting.md#no-standby-is-ready

      # A node that is syncing replays old states, so the next four alerts wait until it has caught up.
      - alert: PotorooValidatorMissingBlocks
        # The validator has missed 20 blocks in a row, or half the number that causes a slash. Suppressed while the node
        # syncs.
        expr: >-
          (potoroo_validator_missed_blocks >= 20
          or potoroo_validator_missed_blocks >= (potoroo_validator_missed_blocks_limit > 0) / 2)
          unless on (instance) potoroo_consensus_syncing == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: >-
            The validator of {{ $labels.instance }} has missed {{ $value }} blocks in a row
            {{- with printf "potoroo_validator_missed_blocks_limit{instance='%s', namespace='%s'}" $labels.instance $labels.namespace | query -}}
            , and is slashed at {{ . | first | value | printf "%.0f" }}{{ end }}: check its signer, peers and clock
          page: docs/operate/troubleshooting.md#the-validator-misses-blocks

      - alert: PotorooValidatorLowUptime
        # The validator has missed more than 5 % of the blocks of 15 minutes, and at least 20. A restart costs fewer.
        # Suppressed during a long sync only, because a validator that stalls often is often syncing.
        expr: >-
          sum without (cause) (increase(potoroo_consensus_missed_blocks_total[15m]))
          / (sum without (cause) (increase(potoroo_consensus_missed_blocks_total[15m]))
          + increase(potoroo_consensus_signed_blocks_total[15m])) > 0.05
          and sum without (cause) (increase(potoroo_consensus_missed_blocks_total[15m])) >= 20
          unless on (instance) min_over_time(potoroo_consensus_syncing[1m]) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The validator of {{ $labels.instance }} has missed {{ $value | humanizePercentage }} of the recent blocks: `potoroo status` gives the causes"
          page: docs/operate/troubleshooting.md#the-validator-misses-blocks

      - alert: PotorooValidatorPaused
        # The validator is paused. Suppressed while the node syncs.
        expr: >-
          potoroo_validator_status{status="paused"} == 1
          unless on (instance) potoroo_consensus_syncing == 1
        labels: { severity: critical }
        annotations:
          summary: "The validator of {{ $labels.instance }} is paused: unpause it before it is unstaked"
          page: docs/operate/troubleshooting.md#the-validator-is-paused

      - alert: PotorooValidatorUnstaking
        # The validator is unstaking. Suppressed while the node syncs.
        expr: >-
          potoroo_validator_status{status="unstaking"} == 1
          unless on (instance) potoroo_consensus_syncing == 1
        labels: { severity: critical }
        annotations:
          summary: "The validator of {{ $labels.instance }} is unstaking: potoroo status shows the cause"
          page: docs/operate/troubleshooting.md#the-validator-is-unstaking

      # One alert for each referendum, so that silencing one does not hide the next.
      - alert: PotorooReferendumNotVoted
        # A referendum is ten minutes old, and the validator can still vote but has not. Suppressed while the node
        # syncs. The label `referendum` is its ID, so you can silence one while you decide.
        expr: potoroo_referendum_vote_blocks_left unless on (instance) potoroo_consensus_syncing == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            The validator of {{ $labels.instance }} has {{ $value | printf "%.0f" }} blocks left to vote on
            referendum {{ $labels.referendum }}
          page: docs/operate/troubleshooting.md#a-referendum-needs-action

      - alert: PotorooReferendumNotExecuted
        # A passed referendum has been executable for ten minutes. Suppressed while the node syncs. The label
        # `referendum` is its ID, so you can silence one while you decide.
        expr: potoroo_referendum_execution_blocks_left unless on (instance) potoroo_consensus_syncing == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            Referendum {{ $labels.referendum }} has passed, and expires in {{ $value | printf "%.0f" }} blocks unless
            someone executes it
          page: docs/operate/troubleshooting.md#a-referendum-needs-action

      - alert: PotorooKeyUsedTwice
        # Another process is signing with the validator key.
        expr: increase(potoroo_consensus_own_key_abuses_total[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "Another process signs with the validator key of {{ $labels.instance }}: stop one of them"
          page: docs/operate/signer.md#moving-a-validator

      - alert: PotorooValidatorRouteProblem
        # A sentry has been of no use for two minutes, or a validator has only full nodes as peers.
        expr: potoroo_p2p_route_problems > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has a sentry that is of no use, or only full nodes as peers"
          page: docs/operate/troubleshooting.md#the-validator-has-no-route

      - alert: PotorooClockWrong
        # This node's clock differs from the timestamps of blocks. The alert gives the offset.
        expr: potoroo_consensus_clock_offset_seconds and on (instance) potoroo_consensus_clock_wrong == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The clock of {{ $labels.instance }} is off by {{ $value | printf "%+.1f" }} s: check NTP'
          page: docs/operate/troubleshooting.md#the-clock-is-wrong

      # A node whose own clock was behind rejected every proposer. The alert above reports that.
      - alert: PotorooProposalsFromTheFuture
        # Another validator's clock is ahead. The label `proposer` names it.
        expr: >-
          sum by (instance, proposer) (increase(potoroo_consensus_proposals_rejected_total{reason="time_ahead"}[10m])) > 1
          unless on (instance) max_over_time(potoroo_consensus_clock_wrong[10m]) == 1
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} rejects proposals of validator {{ $labels.proposer }}, whose clock is ahead"
          page: docs/operate/troubleshooting.md#the-clock-is-wrong

      - alert: PotorooTransactionsPending
        # Transactions that this node accepted have been pending for three minutes.
        expr: potoroo_mempool_overdue_transactions > 0 unless on (instance) potoroo_consensus_syncing == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} transactions that {{ $labels.instance }} accepted are not committed: potoroo status shows the cause"
          page: docs/operate/troubleshooting.md#transactions-are-not-committed

      - alert: PotorooTransactionsDropped
        # An accepted transaction expired or was dropped in the last ten minutes.
        expr: sum by (instance, reason) (increase(potoroo_mempool_accepted_dropped_total{reason!="superseded"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} dropped transactions that it had accepted: {{ $labels.reason }}"
          page: docs/operate/troubleshooting.md#transactions-are-not-committed

      - alert: PotorooActorRestarts
        # An actor crashed more than three times in ten minutes.
        expr: sum by (instance, actor) (increase(potoroo_actor_restarts_total{reason!="ORDERED"}[10m])) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.actor }} of {{ $labels.instance }} is restarting repeatedly"
          page: docs/operate/troubleshooting.md#an-actor-keeps-restarting

      - alert: PotorooPartRests
        # A group of actors crashed too often and is backing off.
        expr: max by (instance, group) (potoroo_supervisor_resting) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The group {{ $labels.group }} of {{ $labels.instance }} crashed too often and is backing off"
          page: docs/operate/troubleshooting.md#an-actor-keeps-restarting

      - alert: PotorooSlowEventLoop
        # An actor on the voting path has lagged by over 0.5 s for five minutes.
        expr: max by (instance, actor) (potoroo_thread_event_loop_lag_seconds{quantile="0.99", actor=~"consensus|signer|persistence|p2p"}) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.actor }} of {{ $labels.instance }} has an event loop lag above 0.5 s, which delays votes"
          page: docs/operate/troubleshooting.md#an-actor-does-not-respond

      - alert: PotorooUpgradeNeeded
        # An upgrade is scheduled that this release does not support.
        expr: potoroo_upgrade_needed_height > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} lacks a scheduled upgrade and will stop before block {{ $value | printf "%.0f" }}'
          page: docs/operate/troubleshooting.md#an-upgrade-is-needed

      - alert: PotorooDatabaseUnsteady
        # The database connection was lost more than five times in ten minutes.
        expr: increase(potoroo_persistence_retries_total[10m]) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps losing its database connection"
          page: docs/operate/troubleshooting.md#the-database-is-unavailable

      - alert: PotorooStandbyLagging
        # A database standby has been behind, unreachable or diverged for two minutes.
        expr: potoroo_rpc_standby_lag_seconds > 60
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The database standby {{ $labels.standby }} of {{ $labels.instance }} is behind, unreachable or of another chain"
          page: docs/operate/troubleshooting.md#a-standby-is-not-used

      - alert: PotorooSlowDisk
        # Commits take more than one second.
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(potoroo_persistence_commit_seconds_bucket[5m]))) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} takes more than 1 s to commit a block"
          page: docs/operate/deploy.md#the-machine

      - alert: PotorooDiskFillingUp
        # A disk is over 60% full, and at its current rate will be full within three days.
        # The trend alone would fire on a nearly empty disk after every burst of writes.
        expr: >-
          potoroo_persistence_disk_free_bytes < 0.4 * potoroo_persistence_disk_size_bytes
          and predict_linear(potoroo_persistence_disk_free_bytes[6h], 3 * 86400) < 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.volume }} volume of {{ $labels.instance }} will be full within three days"
          page: docs/operate/troubleshooting.md#the-disk-is-filling-up

      - alert: PotorooDiskAlmostFull
        # A disk has less than 5% free.
        expr: potoroo_persistence_disk_free_bytes < 0.05 * potoroo_persistence_disk_size_bytes
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The {{ $labels.volume }} volume of {{ $labels.instance }} has less than 5% free"
          page: docs/operate/troubleshooting.md#the-disk-is-filling-up

      - alert: PotorooBlockDamaged
        # A stored block is damaged, and is not served.
        expr: potoroo_persistence_damaged_total{kind="block"} > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has a damaged block, and cannot replace it by itself"
          page: docs/operate/troubleshooting.md#the-database-is-damaged

      - alert: PotorooStateGrowthCharged
        # The state is above half of `max_state_bytes`.
        expr: 2 * potoroo_persistence_state_bytes > (potoroo_persistence_max_state_bytes > 0)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The state on {{ $labels.instance }} is above half of max_state_bytes, so new accounts have a rising price"
          page: docs/network/govern.md#raise-the-state-limit

      - alert: PotorooSubscribersCutOff
        # More than 20 slow subscribers were disconnected in ten minutes.
        expr: sum by (instance) (increase(potoroo_rpc_subscribers_ended_total{code="SUBSCRIBER_TOO_SLOW"}[10m])) > 20
        labels: { severity: warning }
        annotations:
          summary: "Many clients of {{ $labels.instance }} were disconnected for reading too slowly"
          page: docs/operate/troubleshooting.md#subscribers-are-disconnected

  - name: potoroo-relays
    rules:
      - alert: PotorooRelayProcessDown
        # A separate relay process has been unreachable for two minutes.
        expr: up{job="potoroo-relays"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is unreachable"
          page: docs/operate/troubleshooting.md#a-servicer-or-gateway-is-not-running

      - alert: PotorooBackendDown
        # A backend has been down or failing for two minutes.
        expr: potoroo_servicer_backend_up == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The backend of service {{ $labels.service }} at {{ $labels.instance }} is down or failing"
          page: docs/operate/troubleshooting.md#a-backend-is-down

      - alert: PotorooServicerRefusesBatches
        # A servicer has refused relays for five minutes because of its node or its disk.
        expr: sum by (instance, code) (rate(potoroo_servicer_batches_refused_total{code=~"RELAY_NODE_BEHIND|RELAY_NOT_RECORDED"}[2m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses relays with {{ $labels.code }}"
          page: docs/operate/troubleshooting.md#relays-are-rejected

      - alert: PotorooRelayStoreDown
        # A servicer's Valkey has been down or full for a minute.
        expr: potoroo_servicer_store_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses relays because Valkey is down or full"
          page: docs/operate/troubleshooting.md#valkey-is-unavailable

      - alert: PotorooServiceNotReady
        # A gateway has had no servicer and no fallback for a service for two minutes.
        expr: potoroo_gateway_service_ready == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The gateway {{ $labels.instance }} cannot serve service {{ $labels.service }}"
          page: docs/operate/troubleshooting.md#a-gateway-cannot-serve-a-service

      - alert: PotorooGatewayErrors
        # Over 5 % of the requests for a service have had status 5xx for five minutes.
        expr: >-
          sum by (instance, service) (rate(potoroo_gateway_requests_total{status=~"5.."}[5m]))
          / sum by (instance, service) (rate(potoroo_gateway_requests_total[5m])) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests for {{ $labels.service }} fail at {{ $labels.instance }}"
          page: docs/operate/troubleshooting.md#gateway-requests-fail

      - alert: PotorooGatewayUsesFallback
        # A gateway has used a fallback URL for ten minutes.
        expr: sum by (instance, service) (rate(potoroo_gateway_fallbacks_total[2m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The gateway {{ $labels.instance }} sends requests for {{ $labels.service }} to its fallback URL"
          page: docs/operate/troubleshooting.md#gateway-requests-fail

      - alert: PotorooApplicationUnusable
        # A gateway's application is not staked, has not delegated, is paused or is unstaking.
        expr: potoroo_gateway_applications{state!~"staked|unknown"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "An application of the gateway {{ $labels.instance }} is {{ $labels.state }}"
          page: docs/operate/troubleshooting.md#a-gateway-cannot-serve-a-service

      - alert: PotorooRateLimitsNotShared
        # A gateway has been without its Valkey for five minutes.
        expr: rate(potoroo_gateway_local_rate_checks_total[2m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The gateway {{ $labels.instance }} cannot reach Valkey, and limits rates by itself"
          page: docs/operate/troubleshooting.md#valkey-is-unavailable

      - alert: PotorooServicerKeyUnusable
        # A servicer key is not staked, is paused or unstaking, or pays someone else.
        expr: potoroo_servicer_keys{state!~"staked|unknown"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A servicer key of {{ $labels.instance }} is {{ $labels.state }}"
          page: docs/operate/troubleshooting.md#a-servicer-gets-no-relays

      - alert: PotorooKeyBalanceLow
        # A servicer's or fisherman's key will soon be unable to pay its fees.
        expr: potoroo_servicer_low_balance or potoroo_fisherman_low_balance
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The key {{ $labels.address }} of {{ $labels.instance }} will soon be unable to pay its fees"
          page: docs/operate/troubleshooting.md#a-key-has-a-low-balance

      - alert: PotorooRelaysRejected
        # A servicer has rejected over 5 % of the relays for a service for ten minutes.
        expr: >-
          sum by (instance, service) (rate(potoroo_servicer_relays_total{code!="0"}[5m]))
          / sum by (instance, service) (rate(potoroo_servicer_relays_total[5m])) > 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} rejects {{ $value | humanizePercentage }} of the relays for {{ $labels.service }}"
          page: docs/operate/troubleshooting.md#relays-are-rejected

      # A few relays are not worth the fee of their claim, and count as lost.
      - alert: PotorooEarningsLost
        # A servicer lost over 100 relays in the last hour, and over 5 % of those settled.
        expr: >-
          (sum by (instance) (increase(potoroo_miner_relays_settled_total{state="lost"}[1h])) > 100)
          / sum by (instance) (increase(potoroo_miner_relays_settled_total[1h])) > 0.05
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} lost earnings: potoroo servicer earnings shows the cause"
          page: docs/operate/troubleshooting.md#earnings-are-lost

      # The series appears with the first fine, which increase() alone would miss.
      - alert: PotorooFishermanFined
        # A fisherman was fined in the last hour.
        expr: >-
          increase(potoroo_fisherman_reports_total{state="fined"}[1h]) > 0
          or (potoroo_fisherman_reports_total{state="fined"} > 0 unless potoroo_fisherman_reports_total offset 1h)
        labels: { severity: warning }
        annotations:
          summary: "The fisherman of {{ $labels.instance }} was fined for a report that it did not prove"
          page: docs/operate/troubleshooting.md#a-fisherman-is-fined

      - alert: PotorooApplicationStakeLow
        # An application's stake lasts less than a week, or is below a fifth of the minimum.
        expr: potoroo_gateway_application_low_stake == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The application {{ $labels.application }} of the gateway {{ $labels.instance }} is running out of stake"
          page: docs/operate/troubleshooting.md#an-application-is-running-out-of-stake

      - alert: PotorooServicerFined
        # A servicer learned of a fine in the last hour.
        expr: potoroo_miner_last_fine_timestamp_seconds > 0 and time() - potoroo_miner_last_fine_timestamp_seconds < 3600
        labels: { severity: warning }
        annotations:
          summary: "The servicer {{ $labels.instance }} was fined for a claim that it did not prove"
          page: docs/operate/troubleshooting.md#a-servicer-is-fined

      - alert: PotorooScoreReducesPay
        # A servicer's report card reduces its pay.
        expr: potoroo_miner_pay_ratio < 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The servicer {{ $labels.servicer }} of {{ $labels.instance }} keeps {{ $value | humanizePercentage }} of its pay for {{ $labels.service }}"
          page: docs/operate/troubleshooting.md#a-report-card-reduces-the-pay

  - name: potoroo-ibc
    rules:
      - alert: PotorooCheckpointsBehind
        # The newest complete IBC checkpoint has been more than 64 blocks old for 5 minutes.
        expr: potoroo_checkpoint_lag_blocks > 64
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The newest IBC checkpoint of {{ $labels.instance }} is {{ $value }} blocks old"
          page: docs/operate/troubleshooting.md#checkpoints-are-behind

      # A relayer updates a client when two thirds of its trusting period are left.
      - alert: PotorooIbcClientExpiring
        # Less than half of an IBC client's trusting period is left.
        expr: potoroo_ibc_client_expiry_seconds < potoroo_ibc_client_trusting_period_seconds / 2
        labels: { severity: critical }
        annotations:
          summary: "The IBC client {{ $labels.client }} on {{ $labels.chain }} expires in {{ $value | humanizeDuration }}"
          page: docs/operate/troubleshooting.md#an-ibc-client-is-about-to-expire

      - alert: PotorooIbcClientFrozen
        # An IBC client is frozen, or holds a false header.
        expr: potoroo_ibc_client_frozen == 1
        labels: { severity: critical }
        annotations:
          summary: "The IBC client {{ $labels.client }} on {{ $labels.chain }} has seen conflicting headers"
          page: docs/operate/troubleshooting.md#an-ibc-client-is-frozen

      # This also covers a relayer that has never reached a chain, and so knows no expiry time.
      - alert: PotorooIbcRelayerFailing
        # The IBC relayer has kept failing for a channel or client for 15 minutes.
        expr: sum by (instance, chain, id) (increase(potoroo_ibc_relayer_failures_total[5m])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The IBC relayer {{ $labels.instance }} keeps failing for {{ $labels.id }} on {{ $labels.chain }}"
          page: docs/operate/troubleshooting.md#the-ibc-relayer-keeps-failing

      - alert: PotorooIbcRelayerBalanceLow
        # An account of the IBC relayer has less than `min_balance`.
        expr: potoroo_ibc_relayer_balance < potoroo_ibc_relayer_min_balance
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The IBC relayer {{ $labels.instance }} has only {{ $value }} {{ $labels.denom }} on {{ $labels.chain }}"
          page: docs/operate/troubleshooting.md#the-ibc-relayer-needs-funds

/** Coded errors of the command line. */
export const CLI_ERRORS = {
  USAGE: 'The command line is invalid; see --help. The exit code is 2.',
  NODE_VERSION_UNSUPPORTED: 'This version of Node.js lacks features that Potoroo uses. Install the latest Node.js 26.',
  PLATFORM_UNSUPPORTED:
    'A default node cannot run on this platform. The message and docs/start.md#platforms say what to use instead.',
  WASM_UNAVAILABLE: 'Node.js was started without WebAssembly. Remove `--jitless`.',
  INSTALLATION_BROKEN: 'Potoroo is not built, or its files are missing or unreadable. Build or install it again.',
  HOME_IN_USE:
    'Another process is using this home, or is running a local network in this directory. The message identifies it. After a power failure, or a kill in another container, a start waits 8 s for the lease in run/node.lock to expire.',
  RELAUNCH_REFUSED:
    'The home cannot move to this genesis file, usually because another file had the same chain_id. The message says what to change.',
  HOME_LOST:
    'The process was unresponsive for so long that a process in another container or machine took over its home. It was killed.',
  FILE_UNUSABLE:
    'A file or directory cannot be used. Check the path in the message, its permissions and the free space.',
  NODE_NOT_RUNNING: 'No node is running in this home. The message shows how to start it.',
  NODE_STOP_TIMEOUT:
    'The node did not shut down in time and killed itself. No data is lost; it recovers at the next start.',
  NODE_NUMBER: 'The local network has no node with this number.',
  NODE_START_FAILED: 'A node failed to start. See the message and its log.',
  GATEWAY_CHAINS_DIFFER: 'The URLs of `gateway local` are of several chains. The message names the chain of each.',
  LOCALNET_MISMATCH: 'The local network in this directory was created with different options.',
  LOCALNET_GENESIS: 'The file of genesis entries for the local network is invalid. The message shows the fix.',
  LOCALNET_MISSING: 'The directory contains no local network.',
  LOCALNET_NOT_RUNNING: 'The local network in this directory is not running.',
  LOCALNET_UNREADABLE: 'A file of the local network is damaged, or cannot be read.',
  ORDER_MALFORMED: 'The control socket received a message that this version does not understand.',
  ORDER_TIMEOUT: 'The process did not respond to the command in time. It may still execute it.',
  ORDER_UNANSWERED:
    'The process exited before it responded, or has too many clients. The command may or may not have been executed.',
  ACTOR_NOT_RECOVERED: 'The actor did not recover in time. The message shows its state.',
  SQL_QUERY_FAILED: 'The statement of `db query` is not one valid SELECT, took too long, or returned too many rows.',
  TRACE_MISSING:
    'The node has no trace of this transaction or height. It is too old, was sent to another node, or was not sampled.',
  BROADCAST_UNKNOWN: 'No node lists such a tree broadcast. It is too old, or the messages are sent directly.',
  REPORT_MISSING: 'The home contains no such crash report or dead letter.',
  REPORT_UNREADABLE: 'The file is damaged, or is not a crash report or dead letter of this version.',
  CHAOS_NOT_RECOVERED:
    'An actor or node that --chaos killed did not recover in time. The message names it and its last state.',
  BENCH_OUT_USED:
    'The directory has the result of an earlier run, which is never overwritten. Name another with --out.',
  BENCH_RUN_INVALID: 'The file is not a run.json that this version of `potoroo bench` can read.',
  BENCH_START_MISSED:
    'A shard was not ready at --start-at, so it sent no load. Run all shards again with a later time.',
  BENCH_SHARDS_DIFFER: 'The results to merge are not exactly the shards of one run. The message says how they differ.',
  PORTS_EXHAUSTED: 'No free ports were found on the loopback interface.',
  CHAIN_STALLED: 'All nodes are running, but the next block is two minutes overdue.',
  GUARANTEE_BROKEN: 'The run completed, but a guarantee was violated. The report names it.',
  INTERRUPTED: 'The run was interrupted before it was complete.',
  BYRON_NO_MONEY: 'The account in the local Byron network has no unspent output that is large enough.',
  KEY_UNKNOWN: 'The key directory has no key with this name or address.',
  KEY_OF_VALIDATOR: 'The key is the validator key of its home. The message says what to do first.',
  SIGNER_RISK:
    'The operation could let two signers use one key, which can fork the chain. The message says what to check. `signer accept` refuses a height below the last signature or at which the key is known to have voted, and a record that is not copied, stale or new.',
  RESTORE_SIGNER_UNSAFE:
    'The key of this home is a validator in the backup, and the home has no safety record that shows how far it has signed.',
  ROLLBACK_SOLE_VALIDATOR:
    'The validator has a quorum on its own, so a rollback halts the network unless another node has the blocks. ' +
    'If one does, pass --yes.',
  SIGNER_ELSEWHERE: 'This node uses a remote signer. Run the command on the home of the signer.',
  HOME_MISMATCH:
    'The volume of this pod has another genesis file or key than the one that is mounted, or the address in the ' +
    'values is not that of the key. Or the volume comes from the pod of another validator. If you have moved it, and ' +
    'that pod is gone, set POTOROO_VOLUME_MOVED_FROM to the old NAMESPACE/POD in validator.env for one start.',
  POD_DUPLICATE: 'The StatefulSet of a validator or servicer was scaled beyond one pod. Scale it back.',
  KUBERNETES_NOT_IN_POD: 'The command must run in a Kubernetes pod that has a service account token.',
  KUBERNETES_UNREACHABLE: 'The Kubernetes API server could not be reached, or its certificate is not trusted.',
  KUBERNETES_REFUSED: "The Kubernetes API server refused a request. After a 403, check the service account's Role.",
  DEVNET_INCOMPLETE: 'The genesis of a DevNet exists, but the Secret of one of its keys was deleted.',
  LAUNCH_RISK:
    'A choice for a new network could lose funds, hand it over, or keep it from being governed. The message says which.',
  NETWORK_FILE_INVALID:
    "A network file, a founder's entry or the balances have a mistake. The message names the file and the line.",
  NETWORK_NOT_REMEMBERED: 'The home remembers no network. Save one with `potoroo network use URL`.',
  PEERS_UNKNOWN: 'No node of the network announces an address that this machine can reach.',
  SERVICE_URL_UNKNOWN: 'The configuration of the node contains no address that other machines can reach.',
  PAYMENTS_INVALID: 'The file of `account send-many` has a bad row or an ambiguous amount. Nothing was signed.',
  PAYMENTS_REPEATED: 'The file may repeat payments that were already made. Choose a run with --run.',
  PAYMENTS_ALREADY_PAID:
    'An earlier command has paid this list, so nothing was paid. To pay it again, name a new run with --run.',
  PAYMENTS_MEMO_IGNORED: 'The list has a column that looks like a memo, but would be ignored. Name it "memo".',
  PAYMENTS_CHANGED: 'The file lacks a payment that its run has already sent. Put the row back.',
  PAYMENTS_INCOMPLETE: 'Some rows are not paid yet. Remove the cause, and run the same command again.',
  PAYMENTS_JOURNAL_DAMAGED: 'The record of what `account send-many` has paid cannot be read. Restore it.',
  IBC_NOT_DELIVERED: 'The transfer that `query transfer --wait` followed was refused or timed out.',
  IBC_OUTCOME_UNKNOWN:
    'The transfer is still pending at the end of the wait, or the node has no record of its end. Do not send it again yet.',
  EVIDENCE_FILE_INVALID: 'The file given to `ibc evidence` is not a JSON object with `signed_header` in hex.',
  EVIDENCE_REFUSED: 'The node accepted none of the reported signatures. The output gives the reason for each.',
} as const;

export type CliErrorCode = keyof typeof CLI_ERRORS;

import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';

/** The paths inside a node home. All paths are absolute. */
export interface HomeLayout {
  readonly home: string;
  readonly config: string;
  readonly genesis: string;
  /** The network that commands use if the home has no node, 0600. */
  readonly rememberedNetwork: string;
  /** Directory of keys, 0700. */
  readonly keys: string;
  readonly validatorKey: string;
  /** Shows that the validator key was created here, until it has a safety record. */
  readonly unusedKeyMark: string;
  /** Only on a local network: the key from which the page pays test funds. */
  readonly testFundsKey: string;
  readonly signer: string;
  /** Which genesis files the home has had. */
  readonly launchHistory: string;
  /** The chain data of abandoned launches. */
  readonly launches: string;
  readonly logs: string;
  /** Crash reports. Only the newest are kept. */
  readonly crashes: string;
  /** Exists once the node has seen a fork, and keeps it from starting. */
  readonly fork: string;
  /** Requests that killed an actor twice. */
  readonly deadLetters: string;
  /** Snapshots of the state, for nodes that are far behind. */
  readonly snapshots: string;
  /** Hashed tries, which make a start faster. Safe to delete. */
  readonly trieCache: string;
  /** Accepted transactions that are not committed yet. */
  readonly mempoolJournal: string;
  /** Files that are valid only while the node runs. */
  readonly run: string;
  /** Lock that one process at a time holds. */
  readonly lock: string;
  /** Process id and addresses of the running node, for people and tools. */
  readonly nodeFile: string;
  readonly rpcAddress: string;
  readonly metricsAddress: string;
  /** Keys of this home's servicers, gateway and fisherman. */
  readonly servicerKeys: string;
  readonly gatewayKeys: string;
  readonly fishermanKeys: string;
  /** The fisherman's samples, and the history of its reports. */
  readonly reports: string;
  /** Unsettled relays, and the earnings. */
  readonly relays: string;
  /** What each API key of the gateway has used, in one file for each day. */
  readonly usage: string;
  /** Only on a local network: which servicers the gateway uses, and the chain of the URLs of `gateway local`. */
  readonly localServicers: string;
  readonly urlChain: string;
  /** The cursors and files of a user's actor. */
  extension(name: string): string;
  readonly relaysAddress: string;
  readonly gatewayAddress: string;
  /** For a servicer, gateway or fisherman that runs as a separate process. */
  partMetricsAddress(part: string): string;
  partLock(part: string): string;
  /** Unix socket of `potoroo actor`, 0600; if this path is too long for a socket, the node file has the actual path. */
  readonly adminSocket: string;
}

export function homeLayout(directory: string): HomeLayout {
  const home = resolve(directory);
  const run = join(home, 'run');
  return {
    home,
    config: join(home, 'config.json'),
    genesis: join(home, 'genesis.json'),
    rememberedNetwork: join(home, 'remembered-network.json'),
    keys: join(home, 'keys'),
    validatorKey: join(home, 'keys', 'validator.json'),
    unusedKeyMark: unusedKeyMarkIn(join(home, 'keys')),
    testFundsKey: join(home, 'test-funds.json'),
    signer: join(home, 'signer'),
    launchHistory: join(home, 'launches.json'),
    launches: join(home, 'launches'),
    logs: join(home, 'logs'),
    crashes: join(home, 'crashes'),
    fork: join(home, 'fork.json'),
    deadLetters: join(home, 'dead-letters'),
    snapshots: join(home, 'snapshots'),
    trieCache: join(home, 'trie-cache'),
    mempoolJournal: join(home, 'mempool', 'journal'),
    run,
    lock: join(run, 'node.lock'),
    nodeFile: join(run, 'node.json'),
    rpcAddress: join(run, 'rpc.url'),
    metricsAddress: join(run, 'metrics.url'),
    servicerKeys: join(home, 'keys', 'servicer'),
    gatewayKeys: join(home, 'keys', 'gateway'),
    fishermanKeys: join(home, 'keys', 'fisherman'),
    reports: join(home, 'reports'),
    relays: join(home, 'relays'),
    usage: join(home, 'usage'),
    localServicers: join(home, 'local-servicers.json'),
    urlChain: join(home, 'url-chain.json'),
    extension: (name) => join(home, 'extensions', name),
    relaysAddress: join(run, 'relays.url'),
    gatewayAddress: join(run, 'gateway.url'),
    partMetricsAddress: (part) => join(run, `${part}-metrics.url`),
    partLock: (part) => join(run, `${part}.lock`),
    adminSocket: join(run, 'admin.sock'),
  };
}

export function unusedKeyMarkIn(keysDirectory: string): string {
  return resolve(keysDirectory, 'validator.unused');
}

/** The state file of a genesis file lies beside it: `genesis.state.jsonl` for `genesis.json`. */
export function genesisStatePath(genesisFile: string): string {
  return `${genesisFile.replace(/\.json$/, '')}.state.jsonl`;
}

/** True for a home that `potoroo localnet` created, while it is in that network's directory. */
export function isLocalNetworkHome(directory: string): boolean {
  const home = resolve(directory);
  return /^node-\d+$/.test(basename(home)) && existsSync(join(dirname(home), 'localnet.json'));
}

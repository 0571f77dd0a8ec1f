import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { CodedError } from '../runtime/errors.ts';
import { writeFileAtomically } from '../runtime/files/atomic-write.ts';
import type { NodeConfigInput } from './schema.ts';

/** The paths inside a node home. All paths are absolute. */
export interface HomeLayout {
  readonly home: string;
  readonly config: string;
  readonly genesis: string;
  /** Directory of keys, 0700. */
  readonly keys: string;
  readonly validatorKey: string;
  readonly signer: string;
  readonly logs: string;
  /** Crash reports. Only the newest are kept. */
  readonly crashes: string;
  /** Requests that killed an actor twice. */
  readonly deadLetters: string;
  /** Snapshots of the state, for nodes that are far behind. */
  readonly snapshots: string;
  /** Files that are valid only while the node runs. */
  readonly run: string;
  /** Lock that one process at a time holds. */
  readonly lock: string;
  /** Process id and addresses of the running node, for people and tools. */
  readonly nodeFile: string;
  readonly rpcAddress: string;
  readonly metricsAddress: string;
  /** Keys of this home's servicers and gateway. */
  readonly servicerKeys: string;
  readonly gatewayKeys: string;
  /** Unsettled relays, and the earnings. */
  readonly relays: string;
  readonly relaysAddress: string;
  readonly gatewayAddress: string;
  /** For a servicer or gateway that runs as a separate process. */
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
    keys: join(home, 'keys'),
    validatorKey: join(home, 'keys', 'validator.json'),
    signer: join(home, 'signer'),
    logs: join(home, 'logs'),
    crashes: join(home, 'crashes'),
    deadLetters: join(home, 'dead-letters'),
    snapshots: join(home, 'snapshots'),
    run,
    lock: join(run, 'node.lock'),
    nodeFile: join(run, 'node.json'),
    rpcAddress: join(run, 'rpc.url'),
    metricsAddress: join(run, 'metrics.url'),
    servicerKeys: join(home, 'keys', 'servicer'),
    gatewayKeys: join(home, 'keys', 'gateway'),
    relays: join(home, 'relays'),
    relaysAddress: join(run, 'relays.url'),
    gatewayAddress: join(run, 'gateway.url'),
    partMetricsAddress: (part) => join(run, `${part}-metrics.url`),
    partLock: (part) => join(run, `${part}.lock`),
    adminSocket: join(run, 'admin.sock'),
  };
}

/** @param genesis the text of the new home's genesis file @throws HOME_EXISTS */
export function requireNoHome(layout: HomeLayout, genesis: string): void {
  const { home } = layout;
  if (existsSync(layout.config)) {
    throw new CodedError('HOME_EXISTS', `${home} is already a node home: choose another directory`, { home });
  }
  if (existsSync(layout.genesis) && readFileSync(layout.genesis, 'utf8') !== genesis) {
    throw new CodedError('HOME_EXISTS', `${layout.genesis} belongs to another network: choose another directory`, {
      home,
    });
  }
}

/**
 * Creates a node home. config.json is written last, so a directory that has it is complete. If no validator key is given,
 * the existing one is used.
 * @throws HOME_EXISTS
 */
export function createHome(
  directory: string,
  parts: { config: NodeConfigInput; genesis: string; validatorKey?: string },
): HomeLayout {
  const layout = homeLayout(directory);
  requireNoHome(layout, parts.genesis);
  // Not 0700: the embedded database may run as another user, which must be able to traverse the directory.
  mkdirSync(layout.home, { recursive: true });
  for (const secret of [layout.keys, layout.signer]) mkdirSync(secret, { recursive: true, mode: 0o700 });
  for (const open of [layout.logs, layout.run]) mkdirSync(open, { recursive: true });
  writeFileSync(layout.genesis, parts.genesis);
  if (parts.validatorKey !== undefined) writeSecret(layout.validatorKey, parts.validatorKey);
  writeConfig(layout, parts.config);
  return layout;
}

/** Replaces config.json atomically. Only the owner can read it, because `database.url` may contain a password. */
export function writeConfig(layout: HomeLayout, config: NodeConfigInput): void {
  writeFileAtomically(layout.config, `${JSON.stringify(config, null, 2)}\n`, 0o600);
}

function writeSecret(path: string, text: string): void {
  writeFileAtomically(path, text, 0o600);
  // A umask can only take rights away, but an earlier file of the same name may have left more.
  chmodSync(path, 0o600);
}

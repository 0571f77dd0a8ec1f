import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import * as z from 'zod';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';

/** The paths in a local network's directory. */
export interface LocalnetLayout {
  readonly directory: string;
  /** The status file for other programs, which lists processes, homes and URLs. */
  readonly status: string;
  readonly lock: string;
  /** Keys of the funded accounts, one file each. */
  readonly accounts: string;
  /** Says which accounts are alice and bob. */
  readonly accountNames: string;
  /** Key file of the account that governs the network. */
  readonly ownerKey: string;
  /** Seed of the accounts that generate load. */
  readonly loadSeed: string;
  /** A marker file that exists while the network is being created and is still incomplete. */
  readonly unfinished: string;
  home(number: number): string;
}

export function localnetLayout(given: string): LocalnetLayout {
  const directory = resolve(given);
  return {
    directory,
    status: join(directory, 'localnet.json'),
    lock: join(directory, 'localnet.lock'),
    accounts: join(directory, 'accounts'),
    accountNames: join(directory, 'account-names.json'),
    ownerKey: join(directory, 'owner.json'),
    loadSeed: join(directory, 'load-seed'),
    unfinished: join(directory, '.unfinished'),
    home: (number) => join(directory, `node-${number}`),
  };
}

/** The names of the two networks of `localnet --ibc`, in its directory and in its ibc.json. */
export const SIDES = ['a', 'b'] as const;
export type Side = (typeof SIDES)[number];

/** The paths in the directory of `localnet --ibc`. */
export interface IbcLocalnetLayout extends Record<Side, LocalnetLayout> {
  readonly directory: string;
  readonly lock: string;
  readonly relayerConfig: string;
  /** Key file of the account that pays the relayer's fees on both networks. It is written first. */
  readonly relayerKey: string;
  readonly relayerLog: string;
}

export function ibcLocalnetLayout(given: string): IbcLocalnetLayout {
  const { directory, lock } = localnetLayout(given);
  return {
    directory,
    lock,
    a: localnetLayout(join(directory, 'a')),
    b: localnetLayout(join(directory, 'b')),
    relayerConfig: join(directory, 'ibc.json'),
    relayerKey: join(directory, 'relayer.json'),
    relayerLog: join(directory, 'relayer.log'),
  };
}

/** True if `localnet --ibc` created the directory. */
export function isIbcLocalnet(directory: string): boolean {
  const { a, relayerKey } = ibcLocalnetLayout(directory);
  return existsSync(a.status) && existsSync(relayerKey) && !existsSync(localnetLayout(directory).status);
}

const port = z.int().min(1).max(65_535);
const roleSchema = z.enum(['validator', 'hidden-validator', 'sentry', 'full-node']);
export type NodeRole = z.infer<typeof roleSchema>;

const nodeSchema = z.strictObject({
  /** Starts at 1. */
  number: z.int().min(1),
  /** Absent if all nodes are public validators. */
  role: roleSchema.optional(),
  address: z.string(),
  home: z.string(),
  /** `stopped`: stopped by the user. `down`: crashed, and about to be restarted. */
  state: z.enum(['starting', 'running', 'down', 'stopped']),
  /** Null while the node is not running. */
  pid: z.int().nullable(),
  rpc_url: z.string(),
  metrics_url: z.string(),
  p2p_address: z.string(),
  ports: z.strictObject({ rpc: port, metrics: port, p2p: port }),
  /** For psql, without a password; null until the node has run. */
  psql_url: z.string().nullable(),
  log: z.string(),
});
export type NodeStatus = z.infer<typeof nodeSchema>;

const relayEndpointSchema = z.strictObject({ node: z.int().min(1), address: z.string(), port });
/** The servicers, gateway and services of a local network. */
const relaysSchema = z.strictObject({
  /** The first URL that was given for each service ID. An empty value means the API of the servicer's own node. */
  services: z.record(z.string(), z.string()),
  servicers: z.array(relayEndpointSchema),
  /** The gateway has the application's address: the application signs its own relays. */
  gateway: relayEndpointSchema,
  /** Absent without a fisherman. `sampled` has the Ethereum services that it samples, besides the built-in one. */
  fisherman: z.strictObject({ node: z.int().min(1), address: z.string(), sampled: z.array(z.string()) }).optional(),
});
export type LocalRelays = z.infer<typeof relaysSchema>;

const statusSchema = z.strictObject({
  version: z.literal(1),
  network_id: z.string(),
  validators: z.int().min(1),
  /** The operator's database server, or empty for embedded ones. */
  database_url: z.string(),
  /** The process that runs the network, or null. */
  pid: z.int().nullable(),
  /** The Unix socket used by `localnet node`, or null while the network is stopped. */
  control: z.string().nullable(),
  nodes: z.array(nodeSchema),
  /** Absent in networks that were created before relays existed. */
  relays: relaysSchema.optional(),
  /** The key file and address of the owner of every parameter. Absent in networks that began at protocol version 1. */
  governance: z.strictObject({ owner: z.string(), address: z.string() }).optional(),
  /** Only in a rehearsal: the real network, and the names of the keys. The founders come first, in the order of their nodes. */
  rehearsal: z
    .strictObject({ network_id: z.string(), genesis_sha256: z.string(), keys: z.array(z.string()) })
    .optional(),
});
/** Content of localnet.json. */
export type LocalnetStatus = z.infer<typeof statusSchema>;

/** @throws LOCALNET_MISSING, LOCALNET_UNREADABLE */
export function readStatus(layout: LocalnetLayout): LocalnetStatus {
  try {
    return statusSchema.parse(JSON.parse(readFileSync(layout.status, 'utf8')));
  } catch (error) {
    if (hasCode(error, 'ENOENT')) {
      const { directory, a, b } = ibcLocalnetLayout(layout.directory);
      const problem = isIbcLocalnet(directory)
        ? `contains two networks. Select one with --dir ${shellWord(a.directory)} or --dir ${shellWord(b.directory)}`
        : 'contains no local network. Create one with `potoroo localnet --dir`.';
      throw new CodedError('LOCALNET_MISSING', `${directory} ${problem}`, { directory });
    }
    const reason = toErrorRecord(error).message;
    const message =
      error instanceof SyntaxError || error instanceof z.ZodError
        ? `${layout.status} is corrupt, or from a newer release (${reason}). Run that release, or create a new network with another --dir.`
        : `Cannot read ${layout.status} (${reason}). Check the path, its permissions and the disk.`;
    throw new CodedError('LOCALNET_UNREADABLE', message, { file: layout.status });
  }
}

export function readLoadSeed(layout: LocalnetLayout): Uint8Array {
  return Buffer.from(readFileSync(layout.loadSeed, 'utf8').trim(), 'hex');
}

/** Owner only: the database URL may hold a password. */
export function writeStatus(layout: LocalnetLayout, status: LocalnetStatus): void {
  writeFileAtomically(layout.status, `${JSON.stringify(status, null, 2)}\n`, 0o600);
}

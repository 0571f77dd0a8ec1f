import * as z from 'zod';
import { hex, integer, openEnum, stateSize } from './fields.ts';
import { defineRoute } from './route.ts';

/** Routes about the node itself. */

const syncState = openEnum(['unsynced', 'sync_mode', 'pacemaker', 'synced', 'unknown'])
  .describe(
    'unsynced: the target height is unknown, or no peer serves the missing blocks. sync_mode: downloading blocks. pacemaker: a synced validator that takes part in consensus. synced: any other synced node. unknown: consensus is not responding.',
  )
  .meta({ title: 'SyncState' });

const standbyStatus = z
  .object({
    address: z.string().describe('Host and port.'),
    state: openEnum(['serving', 'lagging', 'unreachable', 'diverged', 'unknown']).describe(
      'serving: it is up to date and answers queries. diverged: it holds another chain. unknown: not checked yet.',
    ),
    height: integer('Its latest block when it last responded, up to the latest of this node.').nullable(),
    lag_blocks: integer('Committed blocks above that height, at the last check.').nullable(),
    lag_seconds: z.number().describe('Time since it was last up to date; 0 while it is.'),
    error: z.string().describe('The error code if it is unreachable; else empty.'),
  })
  .meta({ title: 'StandbyStatus' });
export type StandbyStatus = z.infer<typeof standbyStatus>;

const validatorUptime = z
  .object({
    blocks: z.int().describe('Up to 1,000.'),
    missed: z.int(),
    causes: z
      .array(
        z.object({
          cause: openEnum(['no_proposal', 'late_execution', 'signer', 'late_vote', 'down', 'standby']),
          blocks: z.int(),
        }),
      )
      .describe('Why it missed them, the most frequent cause first.'),
  })
  .describe(
    "The latest blocks that this node's validator had to sign, among those that the node has committed since it started.",
  )
  .meta({ title: 'ValidatorUptime' });
export type ValidatorUptime = z.infer<typeof validatorUptime>;

const health = z
  .object({
    live: z.boolean().describe('Always true.'),
    ready: z
      .boolean()
      .describe(
        'True if the node is synced and serves every route. Becomes false after a minute without a peer or a new block.',
      ),
    degraded: z
      .boolean()
      .describe(
        'True if an actor is down or unresponsive, too few validators are connected, the validator cannot sign, no blocks are committed, a database standby is unusable, the clock is wrong, accepted transactions are not committed, or an upgrade is needed.',
      ),
    reasons: z
      .array(z.string())
      .describe(
        'Why the node is degraded or not ready: `part: CODE`, `part: CODE: what to do`, or `actor: STATE CODE` with the code of its last crash.',
      ),
    warnings: z
      .array(z.string())
      .optional()
      .describe(
        'Risks in the configuration of the network, and peers on another one. They do not make the node degraded.',
      ),
    height: integer('Latest committed height; -1 while the database is unavailable.'),
    block_time: z.string().describe('Time of that block, RFC 3339; empty while the database is unavailable.'),
    peers: z.int().describe('Connected peers; -1 while the p2p actor is restarting.'),
    syncing: z
      .boolean()
      .describe(
        'False only if the node is known to be in sync. True while it fetches blocks, and while `sync_state` is `unknown`.',
      ),
    sync_state: syncState,
    protocol_version: z
      .int()
      .optional()
      .describe('Protocol version of the latest block. A node that is not ready may omit it.'),
    network_id: z.string().describe('The ID of the network.'),
    address_prefix: z.string().describe('The prefix of its Bech32 addresses.'),
    token: z.string().optional().describe('The name of its token; absent if that is POKT.'),
    tx_window_blocks: z
      .int()
      .min(1)
      .max(100_000)
      .optional()
      .describe('As in its genesis file. A node of 2.0.0 omits it if that is 1000.'),
    block_interval_ms: z
      .int()
      .min(1)
      .max(3_600_000)
      .optional()
      .describe('As in its genesis file. A node of 2.0.0 omits it if that is 500.'),
    empty_block_interval_ms: z
      .int()
      .optional()
      .describe(
        'As in its genesis file: the longest time between two blocks of a running chain. A node of 2.0.0 omits it if that is 1000.',
      ),
    params_hash: z
      .string()
      .optional()
      .describe('Changes whenever a parameter does. A node that is not ready may omit it.'),
    state_size: stateSize,
    diagnostics: z
      .boolean()
      .optional()
      .describe('Present and false if `rpc.diagnostics` is off, or if a proxy has forwarded the request.'),
    signer_role: z
      .object({
        state: openEnum(['active', 'ready', 'behind', 'no_quorum']).describe(
          'Whether the signer serves this node. The other states are those of a standby.',
        ),
        nodes: z
          .object({ active: z.int(), ready: z.int(), behind: z.int(), no_quorum: z.int(), absent: z.int() })
          .describe('The number of allowed nodes in each state, including this one.'),
      })
      .optional()
      .describe('Present if a remote signer allows several nodes, and responds to this one.'),
    standbys: z.array(standbyStatus).optional().describe('The hosts of database.read_url; absent if it is not set.'),
    validator_uptime: validatorUptime.optional(),
  })
  .describe('Node health.')
  .meta({ title: 'Health' });
export type Health = z.infer<typeof health>;

/** What `empty_block_interval_ms` is if a node of 2.0.0 omits it. */
export const USUAL_EMPTY_INTERVAL_MS = 1_000;

export type SignerRole = NonNullable<Health['signer_role']>;

export const getHealth = defineRoute({
  operationId: 'getHealth',
  method: 'GET',
  path: '/v1/health',
  tag: 'node',
  summary: 'Get liveness, readiness and current problems. Returns 200 as long as the node runs.',
  response: health,
  errors: [],
});

export const getReadiness = defineRoute({
  operationId: 'getReadiness',
  method: 'GET',
  path: '/v1/health/ready',
  tag: 'node',
  summary: 'Readiness probe. Returns 200 if the node is ready, otherwise 503. Extension of V1.',
  response: health,
  errors: [503],
  errorResponses: { 503: health },
});

export const getVersion = defineRoute({
  operationId: 'getVersion',
  method: 'GET',
  path: '/v1/version',
  tag: 'node',
  summary: 'Get the software version.',
  response: z.string().describe('Version.'),
  contentType: 'text/plain',
  errors: [],
});

export const getBuild = defineRoute({
  operationId: 'getBuild',
  method: 'GET',
  path: '/v1/version/build',
  tag: 'node',
  summary: 'Get the software version and Git commit. Extension of V1.',
  response: z
    .object({
      version: z.string().describe('The software version, as in `/v1/version`.'),
      commit: z
        .string()
        .describe('The full hash of the Git commit that the software was built from. Empty if unknown.'),
    })
    .describe('The build that this node runs.'),
  errors: [],
});

export const getGenesis = defineRoute({
  operationId: 'getGenesis',
  method: 'GET',
  path: '/v1/genesis',
  tag: 'node',
  summary: 'Get the genesis file, byte for byte. The ETag is its SHA-256. Extension of V1.',
  response: z.looseObject({}).describe('Genesis file.'),
  errors: [],
});

export const getGenesisState = defineRoute({
  operationId: 'getGenesisState',
  method: 'GET',
  path: '/v1/genesis/state',
  tag: 'node',
  summary: 'Get the state file that the genesis file names in `state_file`. Extension of V1.',
  response: z.string().describe('State file.'),
  contentType: 'application/jsonl',
  errors: [404, 503],
});

export const getRetention = defineRoute({
  operationId: 'getRetention',
  method: 'GET',
  path: '/v1/query/retention',
  summary: 'Get the range of heights that this node has. Extension of V1.',
  response: z
    .object({
      pruned: z
        .boolean()
        .describe('True if this node lacks the first blocks, because it deleted them or never fetched them.'),
      from_snapshot: z
        .boolean()
        .optional()
        .describe('Present and true if its history begins at a snapshot that it restored.'),
      state_from: integer('Lowest height whose state can be queried. 0: all.'),
      blocks_from: integer('Lowest height whose block and transactions can be queried. 0: all.'),
      latest: integer('Latest committed height.'),
    })
    .describe('The heights that this node has. Extension of V1.'),
});

export const getConsensusState = defineRoute({
  operationId: 'getConsensusState',
  method: 'GET',
  path: '/v1/consensus/state',
  summary: 'Get the consensus height, round and step.',
  response: z
    .object({
      height: integer('Height being decided.'),
      round: z.int(),
      step: z.int().describe('1 NEWROUND, 2 PREPARE, 3 PRECOMMIT, 4 COMMIT, 5 DECIDE.'),
      sync: z
        .object({
          state: syncState,
          target: integer('Highest height that is known to be decided.'),
          rate_blocks_per_s: z.number().describe('Recent rate of committed blocks per second.'),
          eta_s: z
            .number()
            .nullable()
            .describe(
              'Estimated seconds to reach the target. 0 if reached; null if there is no progress or no known target.',
            ),
          peers: z.int().describe('Peers that can serve blocks.'),
          snapshot: integer('Height of the snapshot being downloaded.').nullable(),
        })
        .describe('Sync progress. Extension of V1.'),
    })
    .meta({ title: 'ConsensusState' })
    .describe('Consensus state.'),
  errors: [503],
});

const peer = z
  .object({
    peer_id: z.string(),
    address: hex('Validator address proven by the peer, or empty.'),
    multiaddr: z.string(),
    connected: z.boolean(),
    direction: z.string(),
    addresses: z.array(z.string()).describe('Multiaddrs that the peer advertises.'),
  })
  .meta({ title: 'Peer' });

export const listPeers = defineRoute({
  operationId: 'listPeers',
  method: 'GET',
  path: '/v1/p2p/peers',
  summary: 'List peers. Extension of V1.',
  response: z
    .object({ self: peer, peers: z.array(peer) })
    .describe(
      'This node and the peers it knows. Through a proxy, only the public addresses that peers announce. Extension of V1.',
    ),
  errors: [503],
});

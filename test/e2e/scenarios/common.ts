/** The arguments and the triggers that several tables use. */
import type { Release } from '../scenario.ts';

/** The last release whose local network has relays and protocol version 1. */
export const RELEASE_0_1: Release = { commit: '836d28e9' };
export const RELEASE_0_5: Release = { commit: 'f55cd62b' };
export const RELEASE_0_6: Release = { commit: '10af3116' };

export const SPEC_REPORTER = '--test-reporter=spec';
/** Short sizes inject the same faults in every run, so that no commit fails by bad luck. Full sizes draw a seed. */
export const FIXED_SEED = ['--seed', '1'];

export const pocket = (...paths: string[]): string[] => paths.map((path) => `actors/pocket/${path}`);

export const PRODUCT = [
  'actors/',
  'cli/',
  'config/',
  'local-network/',
  'runtime/',
  'sdk/',
  'wasm/',
  'package-lock.json',
];
export const BUILD = ['bin/', 'scripts/', 'package.json', 'package-lock.json'];
/** What starts and supervises every node. */
export const NODE = [
  'actors/nodes/',
  'cli/process/',
  'config/',
  'runtime/actor/',
  'runtime/messaging/',
  'runtime/supervision/',
  'runtime/worker.ts',
  'test/support/',
];
export const CONSENSUS = pocket('consensus/', 'chain/consensus/', 'chain/blocks/', 'chain/sync/');
/** What decides the state hashes of a chain. */
export const LEDGER = [...pocket('chain/', 'utility/'), 'wasm/'];
export const STORAGE = [...pocket('persistence/', 'utility/journal/'), 'runtime/io/files/', 'runtime/io/postgres/'];
export const BROADCAST = [...pocket('p2p/'), 'runtime/io/libp2p/'];
export const API = [...pocket('api/', 'relay/chain/', 'rpc/'), 'runtime/io/http/'];
export const RELAYS = [
  ...pocket('gateway/', 'servicer/', 'chain/relays/', 'chain/pricing/', 'relay/status/', 'relay/wire/'),
  'actors/nodes/relays.ts',
  'cli/relays/',
  'runtime/io/http/',
  'wasm/relay/',
  'test/relays/',
  'test/support/relays/',
];
export const IBC = [
  ...pocket('chain/ibc/', 'checkpointer/', 'ibc-relayer/', 'persistence/core/ibc/', 'utility/core/ibc/'),
  'cli/commands/ibc/',
  'test/ibc/support/',
];

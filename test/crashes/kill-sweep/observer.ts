/** `observer.js host` runs nodes on one thread, like the host of shared nodes, and records their consensus messages. */
import { runOnOneThread } from '#test/support/one-thread/entry.ts';

const ACTORS = {
  signer: () => import('#actors/pocket/signer/index.ts'),
  persistence: () => import('#actors/pocket/persistence/index.ts'),
  p2p: () => import('./recording-p2p.ts'),
  utility: () => import('#actors/pocket/utility/index.ts'),
  consensus: () => import('#actors/pocket/consensus/index.ts'),
  checkpointer: () => import('#actors/pocket/checkpointer/index.ts'),
  rpc: () => import('#actors/pocket/rpc/index.ts'),
  telemetry: () => import('#actors/telemetry/index.ts'),
};

await runOnOneThread(ACTORS, () => undefined);

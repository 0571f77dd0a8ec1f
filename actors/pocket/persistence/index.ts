import { defineActor } from '../../../runtime/actor/actor.ts';
import type { PersistenceStart } from './config.ts';
import { checkpointHandlers } from './handlers/checkpoints.ts';
import { Committer } from './handlers/commit.ts';
import { getBlock, getBlocks, getHeaders } from './handlers/history.ts';
import { prove } from './handlers/prove.ts';
import { proveIbc } from './handlers/prove-ibc.ts';
import { finishRestore, listSnapshots } from './handlers/snapshots.ts';
import { stageBlock } from './handlers/stage.ts';
import {
  getFishermanSessions,
  getParams,
  getRelayState,
  getSession,
  getValidators,
  listSessions,
  readState,
} from './handlers/state.ts';
import { fillChangeGap, getChangeGap, getValidatorSetChanges } from './handlers/validator-changes.ts';
import { deleteFromJournal, readJournal } from './io/journal.ts';
import { persistenceProtocol } from './protocol.ts';
import { closeStore, openStore, type Store } from './store.ts';

/** Concurrent requests per lane. Blocks are read and executed while others are written. */
const PARALLEL = { consensus: 8, bulk: 256, sync: 4 };

export default defineActor<typeof persistenceProtocol, PersistenceStart>({
  protocol: persistenceProtocol,
  uses: [],
  listens: [],
  start(context) {
    let store!: Store;
    const committer = new Committer();
    return {
      parallel: PARALLEL,
      tell: {},
      ask: {
        ...checkpointHandlers(() => store),
        health: () => ({ fault: store.diskGuard.fault || store.monitor.fault || store.database.fault }),
        tip: () => store.chain.tip,
        validators: (body) => getValidators(store, body),
        params: (body) => getParams(store, body),
        relays: (body) => getRelayState(store, body),
        groups: (body) => store.chain.state.relays(body.at).view.groups(body),
        ibc: (body) => ({ entries: store.chain.state.ibc(body.at, body) }),
        sessions: () => listSessions(store),
        session: (body) => getSession(store, body),
        fishermanSessions: (body) => getFishermanSessions(store, body),
        read: (body) => readState(store, body),
        stage: (body, envelope) => stageBlock(store, body, envelope),
        commit: (body, envelope) => committer.commit(store, body, envelope),
        block: (body, envelope) => getBlock(store, body, envelope),
        blocks: (body, envelope) => getBlocks(store, body, envelope),
        prove: (body, { deadlineMs }) =>
          prove({ chain: store.chain.state, database: store.database }, body, deadlineMs),
        proveIbc: (body, { deadlineMs }) =>
          proveIbc({ chain: store.chain.state, database: store.database }, body, deadlineMs),
        headers: (body, envelope) => getHeaders(store, body, envelope),
        changes: (body, envelope) => getValidatorSetChanges(store, body, envelope),
        changeGap: (_, envelope) => getChangeGap(store, envelope),
        fillChangeGap: (body, envelope) => fillChangeGap(store, body, envelope),
        historyPolicy: (_, { deadlineMs }) => store.snapshots.policy(deadlineMs),
        snapshots: (_, envelope) => listSnapshots(store, envelope),
        manifest: async ({ height }) => ({ manifest: await store.snapshots.manifest(height) }),
        chunk: async ({ height, index }) => ({ chunk: await store.snapshots.chunk(height, index) }),
        restoreChanges: ({ after, changes }, { deadlineMs }) =>
          store.snapshots.putChanges(after, changes, deadlineMs).then(() => ({})),
        restoreBegin: async ({ manifest }, { deadlineMs }) => ({
          missing: await store.snapshots.begin(manifest, store.chain.tip.height, deadlineMs),
        }),
        restoreChunk: ({ index, chunk }) => store.snapshots.put(index, chunk).then(() => ({})),
        restoreEnd: (_, envelope) => finishRestore(store, envelope),
        journaled: ({ after, limit }, { deadlineMs }) =>
          store.database.run(deadlineMs, (sql) => readJournal(sql, after, limit)),
        forget: ({ hashes }, { deadlineMs }) => store.database.run(deadlineMs, (sql) => deleteFromJournal(sql, hashes)),
      },
      // Not in `start`: an unreachable database must not delay the restart of other actors.
      async ready() {
        store = await openStore(context);
      },
      stop: () => store && closeStore(store),
    };
  },
});

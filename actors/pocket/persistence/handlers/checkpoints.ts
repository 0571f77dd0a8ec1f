import { encodeHeader } from '#chain/blocks/block.ts';
import { encodeValidatorSet } from '#chain/consensus/validators.ts';
import { isIbcEnabled } from '#chain/ibc/ibc-feature.ts';
import type { Behaviour } from '#runtime/actor/actor.ts';
import type { CHECKPOINT_REQUESTS } from '../checkpoint-protocol.ts';
import {
  readCheckpointSet,
  readIbcCheckpoint,
  readIbcStart,
  readMissedChanges,
  readVotersAt,
} from '../io/checkpoints/read.ts';
import { IbcCheckpointTrimmer, writeIbcCheckpoint } from '../io/checkpoints/write.ts';
import type { PersistenceProtocol } from '../protocol.ts';
import type { Store } from '../store.ts';

type Handlers = Pick<Behaviour<PersistenceProtocol>['ask'], keyof typeof CHECKPOINT_REQUESTS>;

/** @param store returns the store, which is opened later */
export function checkpointHandlers(store: () => Store): Handlers {
  const trimmer = new IbcCheckpointTrimmer();
  return {
    checkpoint: ({ height }, { deadlineMs }) =>
      store().database.run(deadlineMs, (sql) => readIbcCheckpoint(sql, height)),
    async saveCheckpoint({ signedHeader, sets }, { deadlineMs }) {
      await store().database.run(deadlineMs, async (sql) =>
        trimmer.onWritten(sql, await writeIbcCheckpoint(sql, signedHeader, sets)),
      );
      return {};
    },
    async checkpointRange(_, { deadlineMs }) {
      const { database, chain } = store();
      return { first: await database.run(deadlineMs, readIbcStart), tip: chain.height };
    },
    async checkpointSet({ height }, { deadlineMs }) {
      const { database, deferred, rules } = store();
      deferred.requireWritten();
      return { validators: await database.run(deadlineMs, (sql) => readCheckpointSet(sql, height, rules)) };
    },
    async voters({ height }, { deadlineMs }) {
      const { database, rules } = store();
      return { voters: encodeValidatorSet(await database.run(deadlineMs, (sql) => readVotersAt(sql, height, rules))) };
    },
    missedChanges({ from }, { deadlineMs }) {
      const { database, rules } = store();
      return database.run(deadlineMs, (sql) => readMissedChanges(sql, from, rules));
    },
  };
}

/** Announces the new tip to the checkpointer, if it has a checkpoint. */
export function emitDecided({ catchUp, chain, context }: Store): void {
  const { header, commitQc, params } = chain.state.tip;
  if (commitQc !== null && isIbcEnabled(params, context.config.genesis))
    context.emit('decided', { header: encodeHeader(header), commitQc, isCatchingUp: catchUp.isCatchingUp });
}

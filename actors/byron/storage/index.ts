import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { openTraces } from '#actors/byron/traces.ts';
import { defineActor } from '#runtime/actor/actor.ts';
import { hasCode } from '#runtime/errors.ts';
import { toHex } from '#wasm/bytes.ts';
import { buildBlockTemplate } from './block-template.ts';
import { ChainDb } from './chain-db.ts';
import type { StorageStart } from './config.ts';
import type { VolatileBlock } from './core/block-tree.ts';
import { encodeUpdateState } from './core/update-state.ts';
import { HashIndex } from './hash-index.ts';
import { MempoolAdmission } from './mempool-admission.ts';
import { type StorageMetrics, storageMetrics } from './metrics.ts';
import { type LedgerView, type Point, type StorageProtocol, storageProtocol } from './protocol.ts';
import { asTip, ChainReader } from './reader.ts';

/** Submissions that wait for mempool room must not block other requests. */
const PARALLEL = 64;

export default defineActor<StorageProtocol, StorageStart>({
  protocol: storageProtocol,
  uses: [],
  listens: [],
  async start(context) {
    const { clock, log, config } = context;
    const genesis = readGenesis(config.genesis, config.requiresMagic);
    if (genesis.deviation !== undefined)
      log.warn({ reason: genesis.deviation.message }, 'cardano-node cannot join a network with this genesis file');
    const metrics = storageMetrics(context.metrics);
    const traces = openTraces(log, config.traces);
    let follow: (rolledBack: readonly VolatileBlock[]) => void = () => undefined;
    const chain = await ChainDb.open({
      directory: config.database,
      genesis,
      clock,
      log,
      signatureShare: config.signatureShare,
      onChange: (rolledBack) => follow(rolledBack),
    });
    const draft = () => chain.draft((chain.tip?.slot ?? -1n) + 1n);
    const admission = new MempoolAdmission({ genesis, clock, trace: traces.Mempool, metrics, draft: draft() });
    const reader = new ChainReader(chain.blocks);
    const hashIndex = new HashIndex(chain.blocks);
    measure(chain, metrics);

    follow = (rolledBack) => {
      admission.follow(
        draft(),
        rolledBack.map(({ location }) => chain.blocks.volatile.read(location)),
      );
      if (rolledBack.length > 0) metrics.forks.inc();
      measure(chain, metrics);
      const tip = reader.tip();
      traces.ChainDB?.info({ slot: tip.point.slot, block: tip.blockNumber, hash: toHex(tip.point.hash) }, 'new tip');
      context.emit('tip', { tip });
    };
    const noted = <T extends { refused: { code: string } | null }>(answer: T): T => {
      if (answer.refused !== null) metrics.refused.inc({ code: answer.refused.code });
      return answer;
    };

    return {
      tell: {},
      ask: {
        intersect: ({ points }) => ({ point: reader.intersect(points), tip: reader.tip() }),
        locate: async ({ hashes }) => ({ point: await hashIndex.newest(hashes) }),
        tips: () => ({ tip: reader.tip(), immutable: reader.immutable() }),
        ledgerAt: ({ at }) => {
          const point = typeof at === 'string' ? reader[at]().point : at;
          const view = viewAt(chain, point);
          const isImmutable =
            point.hash.length === 0 || chain.blocks.immutable.find(point.slot, point.hash) !== undefined;
          return { view, isTooOld: view === null && isImmutable };
        },
        checkpoints: () => ({ points: reader.checkpoints() }),
        headersAfter: ({ after, limit }) => reader.headersAfter(after, limit),
        blocksAfter: ({ after, limit }) => reader.blocksAfter(after, limit),
        range: ({ from, to, after, limit }) => reader.range(from, to, after, limit),
        wanted: ({ after, headers }) => noted(chain.precheck.wanted(after, headers)),
        add: async ({ blocks }) => {
          try {
            return { ...noted(await chain.add(blocks)), tip: reader.tip() };
          } catch (error) {
            // The ledger may be halfway through a fork switch, so restart from what is on disk.
            if (hasCode(error, 'BYRON_DATABASE_IO')) context.fail(error);
            throw error;
          }
        },
        prospect: ({ slot, delegate }) => buildBlockTemplate(chain, admission.mempool, slot, delegate),
        discard: ({ items }) => {
          admission.discard(draft(), items);
          return {};
        },
        submit: async ({ items, wait }) => {
          const { ticket } = admission.mempool;
          const verdicts = await admission.submit(items, wait);
          if (admission.mempool.ticket > ticket) context.emit('pending', { ticket: admission.mempool.ticket });
          return { verdicts };
        },
        pendingAfter: ({ ticket, limit }) => ({
          entries: admission.mempool.after(ticket, limit).map(({ item: { kind, id, bytes }, ticket }) => {
            return { kind, id, size: bytes.length, ticket };
          }),
        }),
        pendingItems: ({ ids }) => ({
          items: ids.map((id) => {
            const item = admission.mempool.get(id);
            return item === undefined ? null : { kind: item.kind, bytes: item.bytes };
          }),
        }),
        mempool: () => {
          const { capacity, bytes, count, draft } = admission.mempool;
          return { slot: draft.slot, capacity, bytes, count };
        },
      },
      parallel: { bulk: PARALLEL },
      stop: () => chain.close(),
    };
  },
});

function viewAt(chain: ChainDb, point: Point): LedgerView | null {
  const state = chain.stateAt(point);
  if (state === undefined) return null;
  const epoch = point.slot / BigInt(10 * chain.blocks.genesis.k);
  return { ...asTip(state.tip), updateState: encodeUpdateState(state.updates, epoch) };
}

function measure({ blocks, tip }: ChainDb, metrics: StorageMetrics): void {
  const { fragment, branches, genesis } = blocks;
  metrics.branchBlocks.set(branches.size);
  if (tip === undefined) return;
  const slots = 10n * BigInt(genesis.k);
  metrics.blockNumber.set(Number(tip.number));
  metrics.slot.set(Number(tip.slot));
  metrics.slotInEpoch.set(Number(tip.slot % slots));
  metrics.epoch.set(Number(tip.slot / slots));
  const first = fragment.at(0);
  if (first === undefined || first.slot === tip.slot) return;
  metrics.density.set(Number(tip.number - first.number) / Number(tip.slot - first.slot));
}

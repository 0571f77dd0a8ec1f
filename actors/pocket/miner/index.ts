import { hostname } from 'node:os';
import { join } from 'node:path';
import { ChainView } from '#actors/pocket/relay/chain/chain-view.ts';
import { NetworkDirectory } from '#actors/pocket/relay/chain/network-directory.ts';
import { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import { termsFinder } from '#actors/pocket/relay/chain/session-terms.ts';
import { isSettled, withSettled } from '#actors/pocket/relay/earnings/earnings.ts';
import { SharedLogs } from '#actors/pocket/relay/shared-log/shared-logs.ts';
import { servicerProtocol } from '#actors/pocket/servicer/protocol.ts';
import { loadKeys } from '#keys/keystore.ts';
import { type Behaviour, type Context, defineActor } from '#runtime/actor/actor.ts';
import { openResources } from '#runtime/actor/resources.ts';
import { hasCode, toErrorRecord } from '#runtime/errors.ts';
import { Valkey } from '#runtime/io/valkey/valkey.ts';
import { CardMonitor } from './card-monitor.ts';
import { Claimer } from './claimer.ts';
import type { MinerStart } from './config.ts';
import { ChainApi } from './io/chain-api.ts';
import { EarningsFile } from './io/earnings-file.ts';
import { minerMetrics } from './metrics.ts';
import { type MinerProtocol, minerProtocol, type RelayLogId, type ServedRelays } from './protocol.ts';
import { RelayLogStore } from './relay-log-store.ts';
import { SharedLogCollector } from './shared-log-collector.ts';

/** The interval between syncs. A power failure loses at most this much of the logs. */
const SYNC_MS = 1_000;
/** Concurrent appends. Each is one write. */
const PARALLEL = 256;

/** Opens the files of the previous run. @throws KEYS_MISSING, KEY_*, file system errors */
async function open(context: Context<MinerProtocol, MinerStart>) {
  const { clock, config, log } = context;
  const metrics = minerMetrics(context.metrics);
  const directory = new NetworkDirectory(config.logs);
  const file = new EarningsFile(join(config.logs, 'earnings.json'));
  let earnings = file.read(log);
  const logs = await RelayLogStore.open(config.logs, earnings.sessions);
  const keys = await loadKeys(config.keys, config.password_file);
  const api = new NodeApi({ url: config.node_url, address_file: config.nodeAddressFile });
  const servicer = context.peer(servicerProtocol);
  const servicers = keys.map(({ address }) => address);
  const valkey = config.valkey_url ? await Valkey.open(config.valkey_url, log) : undefined;
  const collector =
    valkey &&
    new SharedLogCollector({
      shared: new SharedLogs(valkey),
      miner: `${hostname()}:${config.logs}`,
      servicers,
      sessions: () => earnings.sessions,
      logs,
      log,
    });
  const chainApi = new ChainApi(api);
  const cards = new CardMonitor({ api: chainApi, servicers, saved: earnings.cards, clock, log });
  metrics.watchEarnings(() => earnings);
  const claimer = new Claimer({
    api: chainApi,
    keys: new Map(keys.map(({ address, seed }) => [address, seed])),
    belowFee: config.claim_below_fee,
    cards,
    settled: async (one, claimed, id) => {
      if (collector !== undefined && !(await collector.settle(id))) return;
      earnings = withSettled(earnings, one, claimed, clock.now());
      await write();
    },
    // A servicer that does not reply may be busy with relays.
    isServing: async (id) => {
      if (collector?.isOpen(id)) return true;
      const answer = await servicer.ask('underWay', id).catch(() => ({ batches: 1 }));
      return answer.batches > 0;
    },
    logs,
    metrics,
    log,
  });

  const write = async (): Promise<void> => {
    const open = [...logs.works.map(({ earning }) => earning), ...(collector?.earnings ?? [])].filter(
      (one) => !isSettled(one),
    );
    earnings = { ...earnings, sessions: [...earnings.sessions.filter(isSettled), ...open], cards: [...cards.cards] };
    metrics.open.set(open.length);
    metrics.leases.set(collector?.leases ?? 0);
    await file.write(earnings);
  };

  let isBusy = false;
  let isStopped = false;
  const follow = async (height: bigint): Promise<void> => {
    if (isBusy || chain.params === undefined) return;
    isBusy = true;
    try {
      directory.require(await chainApi.networkId());
      void cards.follow(height);
      const tip = { height, params: chain.params, sessionRules: (start: bigint) => chain.sessionRules(start) };
      await collector?.follow(height, termsFinder(tip));
      await claimer.follow(tip);
    } catch (error) {
      if (hasCode(error, 'NETWORK_CHANGED')) return context.fail(error);
      log.warn({ error: toErrorRecord(error) }, 'failed to process claims: retrying at the next block');
    } finally {
      isBusy = false;
    }
    // A block that arrived in the meantime may be the last of a window.
    if (chain.height !== height && !isStopped) void follow(chain.height);
  };
  const chain = new ChainView({
    api,
    clock,
    log,
    onHeight: (height) => void follow(height),
    onNetworkChanged: (error) => context.fail(directory.recordChange(error)),
  });

  let cancel = (): void => undefined;
  const syncPeriodically = async (): Promise<void> => {
    try {
      await logs.sync();
      await write();
    } catch (error) {
      log.error({ error: toErrorRecord(error) }, 'failed to sync the relay logs to disk');
    }
    if (!isStopped) cancel = clock.after(SYNC_MS, () => void syncPeriodically());
  };

  chain.start();
  void syncPeriodically();
  return {
    /** @throws RELAY_LOG_FAILED */
    append(relays: ServedRelays) {
      if (!logs.append(relays))
        log.warn({ relays: relays.records.length }, 'relays served after their claim will not be paid');
      metrics.recorded.inc(relays.records.length);
    },
    units: (id: RelayLogId) => logs.units(id),
    async stop() {
      isStopped = true;
      cancel();
      chain.stop();
      valkey?.close();
      await logs.sync();
      await write();
      logs.close();
      await api.close();
    },
  };
}

function start(context: Context<MinerProtocol, MinerStart>): Behaviour<MinerProtocol> {
  const { opened, ready, stop } = openResources(context, context.config.isBesideNode, () => open(context));
  return {
    tell: {},
    ask: {
      append: async (relays) => {
        (await opened()).append(relays);
        return {};
      },
      served: async (id) => ({ units: (await opened()).units(id) }),
    },
    parallel: { high: PARALLEL },
    ready,
    stop,
  };
}

export default defineActor<MinerProtocol, MinerStart>({
  protocol: minerProtocol,
  uses: [servicerProtocol],
  listens: [],
  start,
});

import { join } from 'node:path';
import { Registry } from 'prom-client';
import { readHistory } from '#actors/pocket/fisherman/io/history-file.ts';
import { SampleStore } from '#actors/pocket/fisherman/io/sample-store.ts';
import { fishermanMetrics } from '#actors/pocket/fisherman/metrics.ts';
import { Reporter } from '#actors/pocket/fisherman/reporter.ts';
import { Claimer } from '#actors/pocket/miner/claimer.ts';
import { ChainApi } from '#actors/pocket/miner/io/chain-api.ts';
import { minerMetrics } from '#actors/pocket/miner/metrics.ts';
import { RelayLogStore } from '#actors/pocket/miner/relay-log-store.ts';
import type { Session } from '#actors/pocket/persistence/protocol.ts';
import type { NodeApi } from '#actors/pocket/relay/chain/node-api.ts';
import type { ChainTip } from '#actors/pocket/relay/chain/session-terms.ts';
import type { TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { serve } from '#actors/pocket/utility/testing/relays.ts';
import { APP, FISHERMAN } from '#actors/pocket/utility/testing/service-network.ts';
import { recordLog } from '../recorded-log.ts';

/**
 * The real claimer and reporter for one session of some servicers. Every call starts them from their relay logs and
 * samples, so they remember nothing else.
 */
export class RelayOperator {
  readonly #api: NodeApi;
  readonly #logs: string;
  readonly #samples: string;
  readonly #servicers: readonly TestKey[];
  readonly #recorded = recordLog();
  readonly #claimStates: string[] = [];

  constructor(api: NodeApi, directory: string, servicers: readonly TestKey[]) {
    this.#api = api;
    this.#logs = join(directory, 'logs');
    this.#samples = join(directory, 'samples');
    this.#servicers = servicers;
  }

  /** The final state of each claim and report, as their own records show it. */
  get outcomes(): string[] {
    return [...this.#claimStates, ...readHistory(this.#samples).finished.map(({ state }) => state)];
  }

  /** The logged refusals by the node. */
  get refusals(): string[] {
    return this.#recorded.lines.flatMap(({ reason, message }) => /[A-Z_]{6,}: .*/.exec(`${reason ?? message}`) ?? []);
  }

  /** Records two relays of each servicer, of which the fisherman may have sent one. */
  async serve({ id: sessionId, height, settings }: Session, isSampled: boolean): Promise<void> {
    const logs = await RelayLogStore.open(this.#logs, []);
    const assignment = { fisherman: FISHERMAN.hex, application: APP.hex, service: '0001', session_height: `${height}` };
    const samples = new SampleStore(this.#samples, this.#recorded.log).open(assignment);
    const seat = { application: APP.address, service: '0001', sessionHeight: height, sessionId };
    for (const servicer of this.#servicers) {
      const { claimId, records } = serve({ ...seat, target: settings.target }, { servicer, gateway: APP }, [1n, 1n]);
      logs.append({ ...claimId, records: [...records], units: 2n });
      if (isSampled) samples.add(new Map([[servicer.hex, { record: records[0]!, isCorrect: true, latencyMs: 1 }]]));
    }
    logs.close();
  }

  async claim(tip: ChainTip): Promise<void> {
    const logs = await RelayLogStore.open(this.#logs, []);
    await new Claimer({
      api: new ChainApi(this.#api),
      logs,
      keys: new Map(this.#servicers.map(({ hex, seed }) => [hex, seed])),
      metrics: minerMetrics(new Registry()),
      log: this.#recorded.log,
      belowFee: true,
      isServing: async () => false,
      settled: async ({ state }) => void this.#claimStates.push(state),
    }).follow(tip);
    logs.close();
  }

  report(tip: ChainTip): Promise<void> {
    const { log } = this.#recorded;
    return new Reporter({
      api: this.#api,
      directory: this.#samples,
      store: new SampleStore(this.#samples, log),
      keys: new Map([[FISHERMAN.hex, FISHERMAN.seed]]),
      metrics: fishermanMetrics(new Registry()),
      log,
    }).follow(tip);
  }
}

import { isObject } from '#actors/pocket/relay/wire/json-text.ts';
import { max } from '#chain/encoding/bigint.ts';
import type { Account } from '../../accounts/account.ts';
import { formatBlockNumber, parseHash } from '../../core/rpc/block-number.ts';
import { findMethod } from '../../core/rpc/methods.ts';
import type { Backend } from '../../route-picker.ts';
import { BLOCKS, type HistoryNeed, LOGS, TRANSACTIONS, toLogSample } from '../core/history.ts';
import { FIRST_BLOCKS, type Sample } from '../core/history-record.ts';
import { hasData } from '../core/summary.ts';
import type { Probes } from '../probes.ts';
import { readBlockNumber, readRangeSample } from './samples.ts';

/** The blocks of one call for all logs. On a busy chain, they have a few megabytes. */
const WINDOW_BLOCKS = 8n;
/** For a quiet chain. Most providers allow a range of this length. */
const WIDE_WINDOW_BLOCKS = 1_000n;
/** How many backends are asked at a time. One of the first few usually has the data. */
const GROUP_SIZES = [1, 1, 2, 2, 4, Number.POSITIVE_INFINITY];

/** Looks for data at one backend. */
type Lookup = (backend: Backend) => Promise<Sample | undefined>;

/** Finds old data of one kind, with which backends can be tested. */
export class SampleSearch {
  readonly #probes: Probes;
  readonly #need: HistoryNeed;
  /** These have not responded, and are not waited for again. */
  readonly #failed = new Set<Backend>();

  constructor(probes: Probes, need: HistoryNeed) {
    this.#probes = probes;
    this.#need = need;
  }

  get hasFailures(): boolean {
    return this.#failed.size > 0;
  }

  /** Tries each lookup at all backends, until one finds something. */
  async run(
    lookups: readonly Lookup[],
    backends: readonly Backend[],
    onSample: (backend: Backend, sample: Sample) => void,
  ): Promise<void> {
    for (const lookup of lookups) {
      const left = backends.filter((one) => !this.#failed.has(one));
      const ask = async (backend: Backend): Promise<boolean> => {
        const sample = await lookup(backend);
        if (sample !== undefined) onSample(backend, sample);
        return sample !== undefined;
      };
      for (const size of GROUP_SIZES) if ((await Promise.all(left.splice(0, size).map(ask))).includes(true)) return;
    }
  }

  /** The places where a chain probably has data, oldest first. @param below no later block is of use */
  listLookups(head: bigint, below: bigint): Lookup[] {
    const { first } = this.#need;
    const later = [first / 2n, first, max(first, head / 2n)].filter((number) => number > FIRST_BLOCKS);
    return [...new Set([FIRST_BLOCKS, ...later])]
      .filter((last) => last < below)
      .flatMap((last) => this.upTo(last) ?? []);
  }

  /** The last resort, once the short windows have shown that the chain is quiet. */
  listWideLookups(head: bigint, below: bigint): Lookup[] {
    const last = head / 2n;
    const isUseful = this.#need.method !== BLOCKS && last > FIRST_BLOCKS && last < below;
    const lookup = isUseful ? this.upTo(last, WIDE_WINDOW_BLOCKS) : undefined;
    return lookup === undefined ? [] : [lookup];
  }

  /** Looks in the last blocks up to this one. Undefined if only a client knows where to look, as for state. */
  upTo(last: bigint, blocks = WINDOW_BLOCKS): Lookup | undefined {
    const { method } = this.#need;
    if (method === BLOCKS) return this.repeat({ number: last, params: [formatBlockNumber(last), false] });
    if (method === LOGS)
      return (backend) =>
        this.#findLog(backend, last, blocks).then((found) => found && toLogSample(found.number, found.log));
    if (method !== TRANSACTIONS) return undefined;
    let sample: Sample | undefined;
    return async (backend) => {
      const found = sample ?? (await this.#findTransaction(backend, last, blocks));
      sample ??= found;
      return found && this.repeat(found)(backend);
    };
  }

  /** Sends a given call. @param sample its number counts unless the result names its block */
  repeat(sample: Sample, account?: Account): Lookup {
    const { method } = this.#need;
    return async (backend) => {
      const result = await this.#call(backend, method, sample.params, account);
      if (!hasData(result)) return undefined;
      if (findMethod(method)?.kind === 'range')
        return Array.isArray(result) ? readRangeSample(method, sample.params[0], result[0]) : undefined;
      if (method !== TRANSACTIONS) return sample;
      const number = readBlockNumber(result);
      return number === null ? undefined : { number, params: sample.params };
    };
  }

  async #findLog(
    backend: Backend,
    last: bigint,
    blocks: bigint,
  ): Promise<{ number: bigint; log: unknown } | undefined> {
    const first = last <= FIRST_BLOCKS ? 1n : max(1n, last - blocks + 1n);
    const logs = await this.#call(backend, LOGS, [
      { fromBlock: formatBlockNumber(first), toBlock: formatBlockNumber(last) },
    ]);
    const log: unknown = Array.isArray(logs) ? logs[0] : undefined;
    const number = readBlockNumber(log);
    return number === null ? undefined : { number, log };
  }

  /** A log shows which block has a transaction. */
  async #findTransaction(backend: Backend, last: bigint, blocks: bigint): Promise<Sample | undefined> {
    const { number = last, log } = (await this.#findLog(backend, last, blocks)) ?? {};
    let hash = isObject(log) ? parseHash(log.transactionHash) : null;
    if (hash === null && !this.#failed.has(backend)) {
      const block = await this.#call(backend, BLOCKS, [formatBlockNumber(number), false]);
      hash = isObject(block) && Array.isArray(block.transactions) ? parseHash(block.transactions[0]) : null;
    }
    return hash === null ? undefined : { number, params: [hash] };
  }

  async #call(backend: Backend, method: string, params: readonly unknown[], account?: Account): Promise<unknown> {
    const response = (await this.#probes.verifyChain(backend))
      ? await this.#probes.send(backend, 'archival', method, params, account)
      : undefined;
    if (response === undefined) this.#failed.add(backend);
    return response?.result;
  }
}

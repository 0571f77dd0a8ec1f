import { BoundedMap } from '../../../../../runtime/bounded-map.ts';
import { min } from '../../../chain/encoding/bigint.ts';

/** Reorganizations are followed to this depth, which is two epochs of Ethereum. */
export const REORG_DEPTH = 64n;

/** What one servicer has reported about its backend's chain. Only ChainTracker changes it. Times are monotonic. */
export class BackendView {
  /** Servicers with the same output address have one vote together. */
  owner: string;
  chainId: bigint | undefined;
  /** True if the chain ID is not the service's. */
  isForeign = false;
  /** The backend has at least this block. It is -1 until the first report. */
  height = -1n;
  /** True if `height` was reported as the head. */
  isHead = false;
  reportedMs = Number.NEGATIVE_INFINITY;
  /** The tracker's count of reports at the latest report of a head, and when the height became implausible. */
  headReport = 0;
  implausibleSince: number | undefined;
  /** True if other servicers or an audit have contradicted the height. */
  isAhead = false;
  distrustedUntilMs = Number.NEGATIVE_INFINITY;
  /** How often in a row others have reported a lower head while only this backend had the highest block. */
  leads = 0;
  /** A height that clients have seen from this backend, and that is not plausible yet. */
  shown = -1n;
  /** The hashes of recent blocks, by number. */
  readonly hashes = new BoundedMap<bigint, string>(Number(REORG_DEPTH));
  /** While its height is at most `upTo`, the backend's blocks from `from` on may be those of a replaced branch. */
  staleBranch: { readonly from: bigint; readonly upTo: bigint } | undefined;

  constructor(owner: string) {
    this.owner = owner;
  }

  /** The highest block that calls can expect from this backend. */
  get usableHeight(): bigint {
    const { staleBranch, height } = this;
    return staleBranch !== undefined && height <= staleBranch.upTo ? min(height, staleBranch.from - 1n) : height;
  }

  get isCredible(): boolean {
    return !this.isForeign && !this.isAhead;
  }

  markStale(from: bigint, upTo: bigint): void {
    const isStale = this.usableHeight < this.height;
    this.staleBranch = { from: isStale ? min(from, this.staleBranch!.from) : from, upTo };
  }
}

/** A chain keeps its heights apart across restarts by a revision number at the end of its ID. */
export interface IbcHeight {
  revisionNumber: bigint;
  revisionHeight: bigint;
}

const REVISION = /^[^\n]*[^\n-]-([1-9][0-9]*)$/;

/** N for a chain ID of the form `name-N`, else 0. */
export function revisionOf(chainId: string): bigint {
  return BigInt(REVISION.exec(chainId)?.[1] ?? 0);
}

export function heightOf(chainId: string, height: bigint): IbcHeight {
  return { revisionNumber: revisionOf(chainId), revisionHeight: height };
}

/** Negative if `a` is lower. The revision counts first. */
export function compareHeights(a: IbcHeight, b: IbcHeight): number {
  return Math.sign(Number(a.revisionNumber - b.revisionNumber || a.revisionHeight - b.revisionHeight));
}

/** A missing or zero height means "none": no timeout, or not frozen. */
export function isZeroHeight(height: IbcHeight | undefined): boolean {
  return !height || (height.revisionNumber === 0n && height.revisionHeight === 0n);
}

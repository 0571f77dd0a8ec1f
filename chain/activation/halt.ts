import { CodedError } from '#runtime/errors.ts';
import { findUnsupported, type Params, type Unsupported } from '../governance/protocol-state.ts';
import { LATEST_VERSION } from '../governance/versions.ts';
import type { Schedule } from './activation.ts';

/**
 * Why this node must not execute a block, or null if it may.
 * @param parent the parameters in the state before the block
 * @returns UPGRADE_NEEDED or HALT_HEIGHT_REACHED
 */
export function findHaltReason(
  parent: Params,
  height: bigint,
  { haltHeight, skipUpgrades }: Schedule,
): CodedError | null {
  if (haltHeight !== undefined && height > haltHeight) {
    const message = `The node has reached its halt height, ${haltHeight}. Start it without --halt-height to continue.`;
    return new CodedError('HALT_HEIGHT_REACHED', message, { height: haltHeight });
  }
  const unsupported = findUnsupported(parent, skipUpgrades);
  if (unsupported === null || unsupported.height > height) return null;
  const skip =
    unsupported.height === 0n
      ? ''
      : ` If the network agrees to cancel it, add ${height} to skip_upgrades on all nodes.`;
  return new CodedError(
    'UPGRADE_NEEDED',
    `Block ${height} needs ${unsupported.needs}, which this software does not implement (it supports protocol versions up to ${LATEST_VERSION}). Install a release that does, and start the node again.${skip}`,
    { needs: unsupported.needs, height },
  );
}

/** The early warning, for the log and for health. */
export function describeUnsupported({ needs, height }: Unsupported): string {
  return height === 0n
    ? `the network already runs ${needs}`
    : `this node lacks ${needs} and will stop before block ${height}`;
}

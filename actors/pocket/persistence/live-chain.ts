import { paramsAt, type Schedule } from '#chain/activation/activation.ts';
import { beaconOf } from '#chain/blocks/beacon.ts';
import { firstEpoch } from '#chain/consensus/epochs.ts';
import { protocolVersion } from '#chain/governance/protocol-state.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { type IbcNetwork, isIbcEnabled } from '#chain/ibc/ibc-feature.ts';
import type { Epoch } from '#chain/state/epoch.ts';
import { CodedError } from '#runtime/errors.ts';
import type { ChainState } from './core/chain-state.ts';
import type { EpochLeaders, Tip } from './protocol.ts';

/** The chain in memory. Restoring a snapshot replaces it. */
export class LiveChain {
  readonly #network: IbcNetwork;
  readonly #schedule: Schedule;
  #state: ChainState;
  #isRestoring = false;

  constructor(state: ChainState, network: IbcNetwork, schedule: Schedule) {
    this.#schedule = schedule;
    this.#network = network;
    this.#state = state;
  }

  get state(): ChainState {
    return this.#state;
  }

  get isRestoring(): boolean {
    return this.#isRestoring;
  }

  get height(): bigint {
    return this.#state.tip.header.height;
  }

  get tip(): Tip {
    const { header, hash, commitQc, voters, validators, params } = this.#state.tip;
    const next = paramsAt(params, header.height + 1n, this.#schedule);
    const hasEpochs = hasRule(protocolVersion(next), 'epochs');
    return {
      height: header.height,
      blockHash: hash,
      stateHash: header.stateHash,
      timestamp_ms: header.timestamp_ms,
      commitQc,
      voters: [...voters.list],
      validators: [...validators.active.list],
      beacon: header.beacon && beaconOf(header),
      hasIbc: isIbcEnabled(next, this.#network),
      hasTwoPhases: hasRule(protocolVersion(next), 'twoPhases'),
      missedBlocks: hasRule(protocolVersion(params), 'weightedLeaders') ? validators.missedBlocks : undefined,
      // The tip before the first block of version 5 already has epoch 0, so that block's leader is known in time.
      epoch: hasEpochs
        ? leadersOf(validators.epoch ?? firstEpoch(header.height + 1n, validators.active.list), header.height)
        : undefined,
    };
  }

  /** Replaces the chain with the result of `restore`. Until then, reads use the old one. @throws SNAPSHOT_RESTORING */
  async replace(restore: () => Promise<ChainState>): Promise<void> {
    this.requireNotRestoring();
    this.#isRestoring = true;
    try {
      const restored = await restore();
      this.#state.release();
      this.#state = restored;
    } finally {
      this.#isRestoring = false;
    }
  }

  /** @throws SNAPSHOT_RESTORING */
  requireNotRestoring(): void {
    if (!this.#isRestoring) return;
    throw new CodedError('SNAPSHOT_RESTORING', 'A snapshot is being restored. Request the tip when it has finished.', {
      tip: this.height,
    });
  }
}

/** Every commit sends this, and each list of an epoch can have tens of kilobytes. */
function leadersOf({ number, lastHeight, seed, leaders, nextLeaders }: Epoch, tip: bigint): EpochLeaders {
  return { number, lastHeight, seed, leaders, nextLeaders: lastHeight <= tip + 2n ? nextLeaders : [] };
}

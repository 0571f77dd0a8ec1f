import { beaconOf, continuesBeacon } from '#chain/blocks/beacon.ts';
import { BEACON_BLOCK_VERSION, BLOCK_VERSION, type Header } from '#chain/blocks/block.ts';
import { verifyLateVotes } from '#chain/blocks/late-votes.ts';
import type { ValidatorSet } from '#chain/consensus/validators.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Keys } from './keys.ts';
import { hasRuleAt, type Protocol } from './protocol.ts';

/** The parts of a header that depend on the protocol version: the beacon and the late votes. */
export class HeaderRules {
  readonly protocol: Protocol;
  readonly #keys: Keys;
  /** All nodes of a world execute the same header object. */
  readonly #valid = new WeakSet<Header>();

  constructor(protocol: Protocol, keys: Keys) {
    this.protocol = protocol;
    this.#keys = keys;
  }

  /** @param parent null for genesis */
  beaconFields(
    { proposer, height, parent: parentHash }: { proposer: Uint8Array; height: bigint; parent: Uint8Array },
    parent: Header | null,
  ): Pick<Header, 'version' | 'beacon'> {
    if (!hasRuleAt(this.protocol, height, 'beacon')) return { version: BLOCK_VERSION };
    const previous = parent ? beaconOf(parent) : parentHash;
    return {
      version: BEACON_BLOCK_VERSION,
      beacon: { proof: this.#keys.proveBeacon(proposer, height, previous), previous },
    };
  }

  /** @param parent null for genesis @throws BLOCK_INVALID */
  check(header: Header, parent: Header | null, sets: { validators: ValidatorSet; voters: ValidatorSet }): void {
    if (this.#valid.has(header)) return;
    const hasBeacon =
      hasRuleAt(this.protocol, header.height, 'beacon') === (header.beacon !== undefined) &&
      (parent === null || continuesBeacon(header, parent)) &&
      this.#keys.hasValidBeaconProof(header, sets.validators);
    if (!hasBeacon) throw new CodedError('BLOCK_INVALID', 'the beacon is wrong');
    if (header.lateVotes) {
      const isAllowed = parent !== null && hasRuleAt(this.protocol, header.height, 'lateVotes');
      if (
        !isAllowed ||
        nullIfInvalid(() => verifyLateVotes(header, parent, sets.voters, this.#keys.verifyVotes)) === null
      ) {
        throw new CodedError('BLOCK_INVALID', 'the late votes are wrong');
      }
    }
    this.#valid.add(header);
  }
}

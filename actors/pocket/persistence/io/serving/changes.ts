import { setImmediate } from 'node:timers/promises';
import { decodeHeader } from '#chain/blocks/block.ts';
import { decodeQc, verifyVotes } from '#chain/consensus/consensus.ts';
import { decodeValidatorSet, validatorSetHash } from '#chain/consensus/validators.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import { type Genesis, genesisValidators } from '#chain/genesis/genesis.ts';
import { CodedError } from '#runtime/errors.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { certificateOf, hasNextValidators } from '../../core/served-header.ts';
import { PERSISTENCE_ERRORS } from '../../errors.ts';
import type { ChangeGap, StoredHeader } from '../../protocol.ts';
import type { Sql } from '../pool.ts';
import { type ChangeRow, readChangeRows, readSetBefore } from '../validator-changes/read.ts';
import type { DamageLog } from './damage-log.ts';

/** Anyone can request changes, so a QC is verified only once. These take about 2 MB. */
const VERIFIED_QCS = 16_384;

/** Serves the validator set changes that are intact, and has the others fetched again. */
export class ServedChanges {
  readonly #genesis: Genesis;
  readonly #damage: DamageLog;
  readonly #onDamage: () => void;
  readonly #verified = new BoundedMap<string, true>(VERIFIED_QCS);

  constructor(genesis: Genesis, damage: DamageLog, onDamage: () => void) {
    this.#genesis = genesis;
    this.#damage = damage;
    this.#onDamage = onDamage;
  }

  /** One page from a height on. It ends before a damaged change. */
  async read(sql: Sql, from: bigint, count?: number): Promise<StoredHeader[]> {
    const changes: StoredHeader[] = [];
    for (const row of await readChangeRows(sql, from, count)) {
      const { height, header, validators, isPruned } = row;
      const commitQc = certificateOf(row);
      if (commitQc === null || !hasNextValidators(row) || (isPruned && !(await this.#isSigned(sql, row)))) {
        this.report(height);
        break;
      }
      this.#damage.heights.validator_change.delete(height);
      changes.push({ header, commitQc, validators });
      // A page of large sets must not delay a vote.
      await setImmediate();
    }
    return changes;
  }

  /** Like `read`, for a caller that takes an empty page for the end. @throws VALIDATOR_CHANGE_DAMAGED */
  async require(sql: Sql, from: bigint): Promise<StoredHeader[]> {
    const page = await this.read(sql, from);
    const height = [...this.#damage.heights.validator_change.keys()].find((damaged) => damaged >= from);
    if (page.length > 0 || height === undefined) return page;
    throw new CodedError('VALIDATOR_CHANGE_DAMAGED', PERSISTENCE_ERRORS.VALIDATOR_CHANGE_DAMAGED, { height });
  }

  report(height: bigint): void {
    if (this.#damage.report('validator_change', height)) this.#onDamage();
  }

  get isDamaged(): boolean {
    return this.#damage.heights.validator_change.size > 0;
  }

  /** A gap that covers a change which is still damaged. It begins at an intact one, against which a peer's are verified. */
  async findDamage(sql: Sql): Promise<ChangeGap | null> {
    const heights = this.#damage.heights.validator_change;
    for (const height of heights.keys()) {
      await this.read(sql, height, 1);
      if (heights.has(height)) return { after: await this.#lastIntactBefore(sql, height), before: height + 1n };
    }
    return null;
  }

  async #lastIntactBefore(sql: Sql, height: bigint): Promise<bigint> {
    const [row] = await sql<{ height: bigint }[]>`
      select height from validator_change where height < ${height} order by height desc limit 1`;
    if (row === undefined) return 0n;
    return (await this.read(sql, row.height, 1)).length > 0 ? row.height : this.#lastIntactBefore(sql, row.height);
  }

  /** Also true if its signers are unknown, as after a gap. */
  async #isSigned(sql: Sql, { height, header, commitQc }: ChangeRow): Promise<boolean> {
    const key = toHex(sha256(commitQc));
    if (this.#verified.has(key)) return true;
    const stored = await readSetBefore(sql, height);
    const set = stored ? nullIfInvalid(() => decodeValidatorSet(stored)) : genesisValidators(this.#genesis);
    if (set === null || !equalBytes(validatorSetHash(set), decodeHeader(header).valSetHash)) return true;
    if (nullIfInvalid(() => verifyVotes(decodeQc(commitQc), set, this.#genesis.networkId)) === null) return false;
    this.#verified.set(key, true);
    return true;
  }
}

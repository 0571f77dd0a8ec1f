import type { Logger } from 'pino';
import type { Registry } from 'prom-client';
import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { BYRON_ERRORS } from '#actors/byron/chain/errors.ts';
import { type Genesis, MAIN_MAGIC, readGenesis } from '#actors/byron/chain/genesis.ts';
import { hashKey } from '#actors/byron/chain/hashes.ts';
import { type ForgedBlock, makeBlock, makeBoundaryBlock } from '#actors/byron/chain/make-block.ts';
import { slotAt, slotStartMs } from '#actors/byron/chain/slots.ts';
import { readTransaction } from '#actors/byron/chain/transaction.ts';
import type { BlockTemplate, StorageProtocol } from '#actors/byron/storage/protocol.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { equalBytes, toHex } from '#wasm/bytes.ts';
import type { ForgeStart } from './config.ts';
import { type LeaderCredentials, readLeaderCredentials } from './io/keys.ts';
import { SlotRecord } from './io/slot-record.ts';
import { type ForgeMetrics, forgeMetrics } from './metrics.ts';

/** The clock may be corrected during a wait. */
const LONGEST_WAIT_MS = 60_000;

export interface Environment {
  readonly storage: Peer<StorageProtocol>;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Registry;
}

/** Checks leadership at the start of each slot, and forges a block when this node leads. */
export class Forge {
  readonly #config: ForgeStart;
  readonly #environment: Environment;
  readonly #genesis: Genesis;
  readonly #keys: LeaderCredentials;
  readonly #record: SlotRecord;
  readonly #metrics: ForgeMetrics;
  /** Slots up to this one were already checked, or must not be signed. */
  #last: bigint;
  #cancel = (): void => undefined;
  #isStopped = false;

  /** @throws CodedError BYRON_GENESIS, FORGE_KEY, FORGE_RECORD_LOCKED, FORGE_RECORD_IO */
  constructor(config: ForgeStart, environment: Environment) {
    const { log, metrics } = environment;
    this.#config = config;
    this.#environment = environment;
    this.#genesis = readGenesis(config.genesis);
    this.#keys = readLeaderCredentials(config.key_file, config.certificate_file, this.#genesis.magic);
    if (!this.#genesis.keys.includes(hashKey(this.#keys.genesisKey))) {
      const file = config.certificate_file;
      throw new CodedError(
        'FORGE_KEY',
        `Cannot forge blocks with ${file}: its issuer is not a genesis key of this network.`,
        { file },
      );
    }
    this.#record = SlotRecord.open(config.record_file);
    this.#metrics = forgeMetrics(metrics);
    this.#metrics.enabled.set(1);
    const present = this.#present();
    // A block is signed only during its slot, so even without an intact record no later slot can have been signed.
    const { last = present, isDamaged } = this.#record;
    const passed = isDamaged ? present : present - 1n;
    this.#last = last < passed ? passed : last;
    if (isDamaged) log.warn({ path: config.record_file }, 'slot record is corrupt; skipping the current slot');
    if (last > present)
      log.warn(
        { last, present },
        'a block was already signed for a later slot; forging is paused until then. Check whether the clock was set back',
      );
  }

  /** Waits for the next slot. */
  start(): void {
    if (this.#isStopped) return;
    const { clock, log } = this.#environment;
    const present = this.#present();
    // The clock was set back. Of the later slots that were checked, only a signed one must not come again.
    if (present < this.#last - 1n) {
      const { last = present } = this.#record;
      this.#last = last < present ? present : last;
    }
    const slot = present > this.#last ? present : this.#last + 1n;
    const { endEpoch } = this.#config;
    if (endEpoch !== undefined && slot >= BigInt(endEpoch) * BigInt(10 * this.#genesis.k)) {
      this.#metrics.enabled.set(0);
      log.warn({ slot, epoch: endEpoch }, 'forging has stopped: TestShelleyHardForkAtEpoch ends the Byron era');
      return;
    }
    const waitMs = Math.max(0, slotStartMs(this.#genesis, slot) - clock.now());
    this.#cancel = clock.after(Math.min(waitMs, LONGEST_WAIT_MS), () => {
      if (waitMs > LONGEST_WAIT_MS || this.#present() < slot - 1n) this.start();
      else void this.#checkSlot(slot).finally(() => this.start());
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
    this.#record.close();
  }

  /** -1 before the chain begins. */
  #present(): bigint {
    const slot = slotAt(this.#genesis, this.#environment.clock.now());
    return slot < 0n ? -1n : slot;
  }

  async #checkSlot(slot: bigint): Promise<void> {
    const metrics = this.#metrics;
    metrics.missed.inc(Number(slot - this.#last - 1n));
    metrics.aboutToLead.inc();
    this.#last = slot;
    try {
      const template = await this.#requestTemplate(slot);
      if (this.#isStopped) return;
      if (template.standing === 'not_leader') {
        metrics.notLeader.inc();
        return;
      }
      metrics.leader.inc();
      if (template.standing === 'leader') await this.#make(slot, template);
      else this.#fail(slot, template.standing);
    } catch (error) {
      const { code, message } = toErrorRecord(error);
      if (!this.#isStopped) this.#fail(slot, `${code}: ${message}`);
    }
  }

  /** Requests the block template. On an empty private chain, first adds the boundary block that all nodes create. */
  async #requestTemplate(slot: bigint): Promise<BlockTemplate> {
    const { storage } = this.#environment;
    const { magic, hash } = this.#genesis;
    const delegate = hashKey(this.#keys.delegate);
    const template = await storage.ask('prospect', { slot, delegate });
    if (template.standing !== 'empty' || magic === MAIN_MAGIC) return template;
    await storage.ask('add', { blocks: [makeBoundaryBlock(magic, hash, 0n, 0n).bytes] });
    return storage.ask('prospect', { slot, delegate });
  }

  async #make(slot: bigint, template: BlockTemplate): Promise<void> {
    const { storage, log } = this.#environment;
    const { bytes, hash } = this.#sign(slot, template);
    this.#metrics.forged.inc();
    this.#metrics.lastForged.set(Number(slot));
    const { tip, refused } = await storage.ask('add', { blocks: [bytes] });
    const isAdopted = equalBytes(tip.point.hash, hash);
    this.#metrics[isAdopted ? 'adopted' : 'notAdopted'].inc();
    const fields = { slot, number: template.number, hash: toHex(hash), items: template.items.length };
    if (isAdopted) log.info(fields, 'forged a block');
    else log.warn({ ...fields, refused }, 'forged a block that was not adopted');
    // The same items would make the next block invalid too.
    if (refused !== null && refused.code in BYRON_ERRORS) await storage.ask('discard', { items: template.items });
  }

  /** The slot is synced to disk before the signature is made. */
  #sign(slot: bigint, { previous, number, items }: BlockTemplate): ForgedBlock {
    const { version, application } = this.#config;
    const { sign, genesisKey, delegationCertificate } = this.#keys;
    const { magic, k } = this.#genesis;
    const bytesOf = (kind: number): Uint8Array[] =>
      items.filter((item) => item.kind === kind).map(({ bytes }) => bytes);
    const parts = {
      magic,
      slots: BigInt(10 * k),
      previous,
      slot,
      number,
      genesisKey,
      delegationCertificate,
      version,
      application,
      transactions: bytesOf(0).map((item) => {
        const { bytes, witnessBytes } = readTransaction(new CborReader(item));
        return { bytes, witnesses: witnessBytes };
      }),
      certificates: bytesOf(1),
      proposal: bytesOf(2)[0],
      votes: bytesOf(3),
    };
    return makeBlock(parts, (message) => {
      this.#record.advance(slot);
      return sign(message);
    });
  }

  #fail(slot: bigint, reason: string): void {
    this.#metrics.couldNotForge.inc();
    this.#metrics.cannotForge.inc();
    this.#environment.log.warn({ slot, reason }, 'slot leader could not forge a block');
  }
}

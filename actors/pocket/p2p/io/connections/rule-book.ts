import { dirname } from 'node:path';
import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { readText } from '#runtime/io/files/file.ts';
import { syncDirectory, writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import { NO_RULES, type PeerRules, peerRulesSchema } from '../../core/peer-rules.ts';

const INVALID = 'PEER_RULES_INVALID';
/** Fits full lists of the longest addresses. */
const MAX_FILE_BYTES = 2 * 1024 * 1024;
/**
 * Peer ids that are remembered as nodes of banned validators. The oldest is forgotten first. They are not stored, so
 * each gets one handshake per start of the actor.
 */
const MAX_BANNED_NODES = 1_024;

/** The operator's peer rules, and the file that keeps them across restarts. */
export class RuleBook {
  readonly #path: string;
  readonly #clock: Clock;
  #rules = NO_RULES;
  #bannedUntilMs = new Map<string, number>();
  /** The validator address of each peer id that was seen with a banned one. */
  readonly #addresses = new BoundedMap<string, string>(MAX_BANNED_NODES);

  /**
   * Reads the file. A damaged file must not stop a validator, so it only causes a warning.
   * @param path empty keeps the rules in memory only
   */
  constructor(path: string, clock: Clock, log: Logger) {
    this.#path = path;
    this.#clock = clock;
    try {
      this.#use(this.#read());
    } catch (error) {
      log.warn({ ...toErrorRecord(error), file: path }, 'ignoring the peer rules: added peers and bans do not apply');
    }
  }

  get rules(): PeerRules {
    return this.#rules;
  }

  /** @param peer a peer id or a validator address */
  isBanned(peer: string): boolean {
    const isActive = (name: string): boolean => (this.#bannedUntilMs.get(name) ?? 0) > this.#clock.now();
    return isActive(peer) || isActive(this.addressOf(peer) ?? peer);
  }

  /** The banned validator address that this peer id has presented, if any. */
  addressOf(peerId: string): string | undefined {
    return this.#addresses.get(peerId);
  }

  /** Extends a validator address's ban to a peer id that proved it, so its next handshake is refused early. */
  noteAddress(peerId: string, address: string): void {
    if (this.isBanned(address)) this.#addresses.set(peerId, address);
  }

  /**
   * Changes the rules in the file, then in memory. The file is read again, so a damaged one is never overwritten.
   * @throws PEER_RULES_INVALID, PEER_RULES_UNWRITABLE, and the errors of `change`
   */
  async update(change: (rules: PeerRules) => PeerRules): Promise<void> {
    const rules = change(this.#read());
    if (this.#path !== '') {
      try {
        writeFileAtomically(this.#path, `${JSON.stringify(rules, null, 2)}\n`);
        await syncDirectory(dirname(this.#path));
      } catch (error) {
        const message = `cannot write ${this.#path} (${toErrorRecord(error).message}). Check p2p.rules_file and the free space`;
        throw new CodedError('PEER_RULES_UNWRITABLE', message, { file: this.#path });
      }
    }
    this.#use(rules);
  }

  #use(rules: PeerRules): void {
    this.#rules = rules;
    this.#bannedUntilMs = new Map(rules.bans.map(({ peer, until }) => [peer, Date.parse(until)]));
  }

  #read(): PeerRules {
    if (this.#path === '') return this.#rules;
    const file = { name: this.#path, code: INVALID, maxBytes: MAX_FILE_BYTES };
    let reason: string;
    try {
      const parsed = peerRulesSchema.safeParse(parseJson(readText(file), file));
      if (parsed.success) return parsed.data;
      reason = `${this.#path}: ${parsed.error.issues[0]!.path.join('.') || 'the content'} is invalid`;
    } catch (error) {
      if (hasCode(error, 'ENOENT')) return NO_RULES;
      reason = toErrorRecord(error).message;
      if (!hasCode(error, INVALID)) {
        throw new CodedError(INVALID, `${reason}. Check the file's permissions and the disk`, { file: this.#path });
      }
    }
    throw new CodedError(INVALID, `${reason}. Repair the file, or move it aside`, { file: this.#path });
  }
}

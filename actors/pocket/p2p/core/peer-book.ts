import type { Multiaddr } from '@multiformats/multiaddr';

/** Entries that do not belong to a validator: several times the number of peers a node connects to. */
const MAX_OTHERS = 256;
/** Of those, the unconfirmed entries from a single source. This is all that one lying peer can fill. */
const MAX_PER_SOURCE = 32;
/** Confirmed entries per validator key (a node and its replacement), and as many unconfirmed ones. */
export const MAX_PER_ADDRESS = 2;
/** Consecutive failed dials after which an entry is dropped. With backoff this takes hours. */
const MAX_FAILURES = 32;
/** An entry is shared with other peers for this long after its peer was last connected. */
const SHARE_MS = 24 * 3_600_000;
/** The largest difference between clocks that consensus can be set to allow. */
const MAX_DRIFT_MS = 600_000;

/** `metMs` of an entry from the peer file: long ago, so it is not shared until its peer confirms it again. */
export const MET_BEFORE_START_MS = 1;

/**
 * A signed peer record and a certificate for the same peer id. Each signature is valid, but the node key does not sign
 * the certificate: any key can certify any peer id. Only the peer confirms the pair, by presenting the certificate in a
 * handshake.
 */
export interface PeerEntry {
  readonly peerId: string;
  /** Envelope of the record with the peer's addresses, signed with its node key. */
  readonly record: Uint8Array;
  /** The record with the highest sequence number wins. */
  readonly seq: bigint;
  /** Signed with a validator key. */
  readonly certificate: Uint8Array;
  readonly expiresMs: number;
  /** Address of that key, hex. */
  readonly address: string;
  readonly multiaddrs: readonly Multiaddr[];
}

export interface KnownPeer {
  entry: PeerEntry;
  /** The addresses that this node can dial. */
  dialable: readonly Multiaddr[];
  /** Peer id of the peer that supplied the entry. */
  readonly source: string;
  /** Monotonic time at which the peer was last connected with this certificate. 0: unconfirmed. */
  metMs: number;
  /** Dials since the peer last accepted this node. */
  failures: number;
  /** Earliest next dial, on the monotonic clock. */
  nextMs: number;
}

/**
 * A record's sequence number is its time in ms. One from a clock that was ahead would outrank all records after the
 * correction, so it gets the lowest rank instead.
 */
export function demoteFutureRecord(entry: PeerEntry, wallClockMs: number): PeerEntry {
  return entry.seq > wallClockMs + MAX_DRIFT_MS ? { ...entry, seq: 0n } : entry;
}

type Report = Omit<KnownPeer, 'failures' | 'nextMs'>;

/**
 * The bounded address book. It has one entry per pair of peer id and validator address, so a false certificate for a
 * node neither replaces nor blocks the true one. When the peer confirms its entries, the others are dropped.
 */
export class PeerBook {
  readonly #isValidator: (address: string) => boolean;
  /** In insertion order. */
  readonly #entries = new Set<KnownPeer>();

  constructor(isValidator: (address: string) => boolean) {
    this.#isValidator = isValidator;
  }

  get all(): KnownPeer[] {
    return [...this.#entries];
  }

  /** The entries of one peer: several while validator keys make competing claims to it. */
  entriesOf(peerId: string): KnownPeer[] {
    return this.all.filter(({ entry }) => entry.peerId === peerId);
  }

  /** The most credible entry of a peer: confirmed before unconfirmed, then the latest. */
  get(peerId: string): KnownPeer | undefined {
    const entries = this.entriesOf(peerId);
    return entries.find(({ metMs }) => metMs > 0) ?? entries.at(-1);
  }

  /** True if a current validator has certified the peer. */
  isValidator(peerId: string): boolean {
    return this.entriesOf(peerId).some(({ entry }) => this.#isValidator(entry.address));
  }

  /**
   * Adds or updates an entry. Returns true if the peer file would change in more than a renewed signature.
   * @param report `metMs` is 0 unless the peer itself presented the certificate in a handshake
   * @param nextMs earliest dial of addresses that are new
   * @param presented the addresses under which that handshake lists the peer. A sentry can have several
   */
  learn(report: Report, nextMs: number, presented: readonly string[] = []): boolean {
    const { entry, metMs } = report;
    const entries = this.entriesOf(entry.peerId);
    const known = entries.find((peer) => peer.entry.address === entry.address);
    const rivals = entries.filter((peer) => peer !== known && !presented.includes(peer.entry.address));
    const isNewer = metMs > 0 || entries.every((peer) => entry.seq > peer.entry.seq);
    // The record is signed by the peer, so it holds for all its entries, whichever certificate came with it.
    const latest = isNewer && report.dialable.length > 0 ? report : (entries[0] ?? report);
    const hasMoved = entries.map((peer) => updateRecord(peer, latest, nextMs)).includes(true);
    if (metMs > 0) for (const rival of rivals) this.#entries.delete(rival);
    if (known !== undefined) return this.#refresh(known, report) || hasMoved || (metMs > 0 && rivals.length > 0);
    // A second unconfirmed claim is worth keeping only if it gives a validator to dial.
    if (metMs === 0 && rivals.length > 0 && !this.#isValidator(entry.address)) return hasMoved;
    if (latest.dialable.length === 0 || !this.#makeRoom(report)) return hasMoved;
    for (const rival of rivals) if (this.#isUnconfirmed(rival)) this.#entries.delete(rival);
    const added = { ...report, failures: 0, nextMs };
    updateRecord(added, latest, nextMs);
    this.#entries.add(added);
    return true;
  }

  /** Records a failed dial. @param isAlone this node has no peers at all, so the fault may be its own */
  onDialFailed(peerId: string, isAlone: boolean): void {
    if (isAlone) return;
    for (const peer of this.entriesOf(peerId)) {
      // A confirmed validator is kept for as long as it is a validator.
      const isKept = peer.metMs > 0 && this.#isValidator(peer.entry.address);
      if (peer.failures >= MAX_FAILURES && !isKept) this.#entries.delete(peer);
    }
  }

  forget(peerId: string): void {
    for (const peer of this.entriesOf(peerId)) this.#entries.delete(peer);
  }

  /** Entries that may be shared: recently confirmed ones only, so a false entry never travels more than one hop. */
  listShareable(nowMs: number): KnownPeer[] {
    return this.all.filter(({ metMs }) => metMs > MET_BEFORE_START_MS && nowMs - metMs < SHARE_MS);
  }

  /** Adopts the certificate if it is confirmed or lasts longer. True on the entry's first confirmation. */
  #refresh(known: KnownPeer, { entry: { certificate, expiresMs }, metMs }: Report): boolean {
    if (metMs > 0 || expiresMs > known.entry.expiresMs) known.entry = { ...known.entry, certificate, expiresMs };
    const isFirst = known.metMs === 0 && metMs > 0;
    known.metMs = Math.max(known.metMs, metMs);
    if (isFirst) this.#trimConfirmed(known.entry.address, MAX_PER_ADDRESS);
    return isFirst;
  }

  /** True for an entry that neither its peer nor a validator vouches for. */
  #isUnconfirmed({ entry, metMs }: KnownPeer): boolean {
    return metMs === 0 && !this.#isValidator(entry.address);
  }

  /** False, with nothing evicted, if there is no room. An unconfirmed entry never evicts a confirmed one. */
  #makeRoom({ entry, source, metMs }: Report): boolean {
    const isValidator = this.#isValidator(entry.address);
    if (metMs > 0) this.#trimConfirmed(entry.address, MAX_PER_ADDRESS - 1);
    else {
      const fromSource = this.all.filter((peer) => peer.source === source && this.#isUnconfirmed(peer));
      if (!isValidator && fromSource.length >= MAX_PER_SOURCE) return false;
      const sameKey = this.all.filter((peer) => peer.entry.address === entry.address && peer.metMs === 0);
      if (sameKey.length >= MAX_PER_ADDRESS) {
        const oldest = sameKey.reduce((a, b) => (a.entry.expiresMs <= b.entry.expiresMs ? a : b));
        return oldest.entry.expiresMs < entry.expiresMs && this.#entries.delete(oldest);
      }
    }
    const others = this.all.filter((peer) => !this.#isValidator(peer.entry.address));
    if (isValidator || others.length < MAX_OTHERS) return true;
    const evicted = others.find((peer) => peer.metMs === 0) ?? (metMs > 0 ? others[0] : undefined);
    return evicted !== undefined && this.#entries.delete(evicted);
  }

  /** Keeps the `count` most recently connected nodes of a validator key. */
  #trimConfirmed(address: string, count: number): void {
    const confirmed = this.all.filter((peer) => peer.entry.address === address && peer.metMs > 0);
    for (const peer of confirmed.sort((a, b) => b.metMs - a.metMs).slice(count)) this.#entries.delete(peer);
  }
}

/** Copies the record of `from`, except its certificate. True if the addresses changed, which resets backoff. */
function updateRecord(peer: KnownPeer, from: Report, nextDialMs: number): boolean {
  const { record, seq, multiaddrs } = from.entry;
  const hasMoved = from.dialable.join() !== peer.dialable.join();
  peer.entry = { ...peer.entry, record, seq, multiaddrs };
  peer.dialable = from.dialable;
  if (hasMoved) Object.assign(peer, { failures: 0, nextMs: nextDialMs });
  return hasMoved;
}

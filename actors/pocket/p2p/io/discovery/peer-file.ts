import { readFile, rename, stat, writeFile } from 'node:fs/promises';
import type { Logger } from 'pino';
import * as z from 'zod';
import { hasCode, toErrorRecord } from '#runtime/errors.ts';
import type { PeerEntry } from '../../core/peer-book.ts';
import { openEntry } from './peer-entry.ts';

/** Maximum number of entries, and a file size that fits them. */
const MAX_PEERS = 1_024;
const MAX_FILE_BYTES = 8 * 1024 * 1024;

const fileSchema = z.object({
  version: z.literal(1),
  peers: z.array(z.object({ record: z.base64(), certificate: z.base64() })).max(MAX_PEERS),
});

/** Keeps confirmed peers across restarts. Losing the file is harmless while a configured peer is reachable. */
export class PeerFile {
  readonly #path: string;
  readonly #log: Logger;
  #isWriting = false;
  #hasFailed = false;

  /** @param path empty disables the file */
  constructor(path: string, log: Logger) {
    this.#path = path;
    this.#log = log;
  }

  /** Returns the entries with valid signatures. A corrupt file yields none, and a warning. */
  async read(networkId: string): Promise<PeerEntry[]> {
    if (this.#path === '') return [];
    try {
      if ((await stat(this.#path)).size > MAX_FILE_BYTES) throw new Error('it is too large');
      const { peers } = fileSchema.parse(JSON.parse(await readFile(this.#path, 'utf8')));
      const open = ({ record, certificate }: { record: string; certificate: string }) =>
        openEntry(Buffer.from(record, 'base64'), Buffer.from(certificate, 'base64'), networkId);
      const entries = await Promise.allSettled(peers.map(open));
      const good = entries.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
      // After a relaunch, the file has the peers of the earlier network.
      const foreign = entries.filter(
        (one) => one.status === 'rejected' && hasCode(one.reason, 'CERTIFICATE_WRONG_NETWORK'),
      ).length;
      if (foreign > 0)
        this.#log.info({ file: this.#path, peers: foreign }, 'skipping the stored peers of another network');
      if (good.length + foreign < peers.length) this.#warn('some entries are corrupt');
      return good;
    } catch (error) {
      if (!hasCode(error, 'ENOENT')) this.#warn(error instanceof z.ZodError ? 'it is not a list of peers' : error);
      return [];
    }
  }

  /** Replaces the file atomically. */
  async write(peers: readonly PeerEntry[]): Promise<void> {
    if (this.#path === '' || this.#isWriting) return;
    this.#isWriting = true;
    const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
    const kept = peers.slice(-MAX_PEERS).map(({ peerId, record, certificate, multiaddrs }) => ({
      // `peer_id` and `addresses` are only for operators to read.
      peer_id: peerId,
      addresses: multiaddrs.map(String),
      record: base64(record),
      certificate: base64(certificate),
    }));
    const fresh = `${this.#path}.new`;
    try {
      await writeFile(fresh, `${JSON.stringify({ version: 1, peers: kept }, null, 2)}\n`, { flush: true });
      await rename(fresh, this.#path);
      this.#hasFailed = false;
    } catch (error) {
      if (!this.#hasFailed)
        this.#log.warn({ ...toErrorRecord(error), file: this.#path }, 'could not write the peer file');
      this.#hasFailed = true;
    } finally {
      this.#isWriting = false;
    }
  }

  #warn(reason: unknown): void {
    const text = typeof reason === 'string' ? reason : toErrorRecord(reason).message;
    this.#log.warn({ file: this.#path, reason: text }, 'ignoring all or part of the peer file');
  }
}

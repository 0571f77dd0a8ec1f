import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { parseJson } from '../wire/json-text.ts';

const MARKER = 'network.json';
const OTHERS = 'other-networks';

/** `next` is the network that the files must be exchanged for. */
const markerSchema = z.object({ network_id: z.string(), next: z.string().optional() });
type Marker = z.infer<typeof markerSchema>;

/** Ends an actor whose node has moved to another network. Its next start keeps nothing of the old one. */
export function networkChangedError(from: string, to: string): CodedError {
  return new CodedError('NETWORK_CHANGED', `The node's network has changed from ${from} to ${to}. Starting again.`, {
    from,
    to,
  });
}

/**
 * A directory whose files belong to one network. Heights repeat on a chain that was restarted from an export, and a
 * claim or report of the old chain would be fined on the new one. The files of other networks are kept, and return with
 * their network.
 */
export class NetworkDirectory {
  readonly #directory: string;
  #networkId: string | undefined;

  /** Completes a pending exchange of the files. Call it before opening any. @throws file system errors */
  constructor(directory: string) {
    this.#directory = directory;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const marker = this.#read();
    this.#networkId = marker?.next ?? marker?.network_id;
    if (marker?.next !== undefined) {
      moveFiles(directory, this.#storeOf(marker.network_id));
      this.#write({ network_id: marker.next });
    }
    const store = this.#networkId === undefined ? undefined : this.#storeOf(this.#networkId);
    if (store === undefined || !existsSync(store)) return;
    moveFiles(store, directory);
    rmdirSync(store);
  }

  /**
   * Checks that the files are those of the node's network. A directory of an earlier release is taken to be.
   * @throws NETWORK_CHANGED, after which the caller must close its files and start again
   */
  require(networkId: string): void {
    const own = this.#networkId;
    if (own === networkId) return;
    this.#write(own === undefined ? { network_id: networkId } : { network_id: own, next: networkId });
    if (own !== undefined) throw networkChangedError(own, networkId);
    this.#networkId = networkId;
  }

  /**
   * Records the network that a NETWORK_CHANGED error names, so that the next start exchanges the files before it opens
   * any.
   * @returns the error that the actor must fail with: the given one, or that of writing the marker
   */
  recordChange(error: CodedError): unknown {
    try {
      this.require(String(error.data.to));
    } catch (failure) {
      if (!hasCode(failure, 'NETWORK_CHANGED')) return failure;
    }
    return error;
  }

  /** A network ID may hold slashes, and its letter case matters. */
  #storeOf(networkId: string): string {
    return join(this.#directory, OTHERS, Buffer.from(networkId).toString('hex'));
  }

  /** A damaged marker counts as none: claims and reports are still checked against their sessions. */
  #read(): Marker | undefined {
    const path = join(this.#directory, MARKER);
    return existsSync(path) ? markerSchema.safeParse(parseJson(readFileSync(path, 'utf8'))).data : undefined;
  }

  #write(marker: Marker): void {
    writeFileAtomically(join(this.#directory, MARKER), `${JSON.stringify(marker)}\n`, 0o600);
  }
}

function moveFiles(from: string, to: string): void {
  mkdirSync(to, { recursive: true, mode: 0o700 });
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    if (entry.isFile() && entry.name !== MARKER) renameSync(join(from, entry.name), join(to, entry.name));
  }
}

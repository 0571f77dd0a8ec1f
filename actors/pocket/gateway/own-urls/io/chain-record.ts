import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import * as z from 'zod';
import { parseJson } from '#actors/pocket/relay/wire/json-text.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import type { Landmarks } from '../core/blocks.ts';
import { type Chain, mayBeSame, normalizeChain } from '../core/chain-name.ts';
import { protocolsFor } from '../core/protocols.ts';

const recordSchema = z.object({
  version: z.literal(1),
  chain: z.templateLiteral([z.string(), ':', z.string()]).transform(normalizeChain),
  /** The SHA-256 of each URL that has shown the chain. A URL itself may contain a key. */
  urls: z.array(z.string()),
  // A record of 1.0.0 has no blocks, and neither has that of a chain whose name is unique.
  genesis: z.string().optional(),
  checkpoint: z.object({ height: z.string().regex(/^\d+$/).transform(BigInt), hash: z.string() }).optional(),
});

/** Remembers the chain of the operator's URLs, for a start at which the right ones are down. */
export class ChainRecord {
  readonly #file: string;
  #chain: Chain | undefined;
  #landmarks: Landmarks = {};
  #witnesses: readonly string[];

  /** A damaged file counts as none, and is written again. @param urls those that are in use */
  constructor(file: string, urls: readonly string[]) {
    const record = readRecord(file);
    this.#file = file;
    this.#witnesses = urls.filter((url) => record?.urls.includes(hashUrl(url)));
    if (record === undefined || this.#witnesses.length === 0) return;
    this.#chain = record.chain;
    this.#landmarks = { genesis: record.genesis, checkpoint: record.checkpoint };
  }

  /** Undefined unless one of the URLs in use has shown it. */
  get chain(): Chain | undefined {
    return this.#chain;
  }

  /** The blocks by which that chain is known, if it is the recorded one. */
  landmarksOf(chain: Chain): Landmarks {
    return this.#isOf(chain) ? this.#landmarks : {};
  }

  hasShown(url: string): boolean {
    return this.#witnesses.includes(url);
  }

  /** These URLs have shown the chain that is served. @throws file system errors, after which it still remembers */
  add(chain: Chain, urls: readonly string[], landmarks = this.landmarksOf(chain)): void {
    const earlier = this.#isOf(chain) ? this.#witnesses : [];
    const isUnchanged = chain === this.#chain && landmarks === this.#landmarks;
    if (urls.length === 0 || (isUnchanged && urls.every((url) => earlier.includes(url)))) return;
    [this.#chain, this.#landmarks, this.#witnesses] = [chain, landmarks, [...new Set([...earlier, ...urls])]];
    const record = { version: 1, chain, urls: this.#witnesses.map(hashUrl), ...landmarks };
    const text = JSON.stringify(record, (_, value) => (typeof value === 'bigint' ? String(value) : value));
    writeFileAtomically(this.#file, `${text}\n`, 0o600);
  }

  #isOf(chain: Chain): boolean {
    return this.#chain !== undefined && mayBeSame(chain, this.#chain);
  }
}

/** What clients of the recorded chain append to the gateway's `ws://` address, such as CometBFT's `/websocket`. */
export function readSocketPath(file: string): string {
  return protocolsFor(readRecord(file)?.chain)[0]?.socketPath ?? '';
}

function readRecord(file: string): z.infer<typeof recordSchema> | undefined {
  return recordSchema.safeParse(existsSync(file) && parseJson(readFileSync(file, 'utf8'))).data;
}

function hashUrl(url: string): string {
  return createHash('sha256').update(new URL(url).href).digest('hex');
}

import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import * as z from 'zod';
import { parseJson } from '#actors/pocket/relay/wire/json-text.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import type { Chain } from '../core/protocols.ts';

const recordSchema = z.object({
  version: z.literal(1),
  chain: z.templateLiteral([z.string(), ':', z.string()]),
  /** The SHA-256 of each URL that has shown the chain. A URL itself may contain a key. */
  urls: z.array(z.string()),
});

/** Remembers the chain of the operator's URLs, for a start at which the right ones are down. */
export class ChainRecord {
  readonly #file: string;
  #chain: Chain | undefined;
  #witnesses: readonly string[];

  /** A damaged file counts as none, and is written again. @param urls those that are in use */
  constructor(file: string, urls: readonly string[]) {
    const record = recordSchema.safeParse(existsSync(file) && parseJson(readFileSync(file, 'utf8'))).data;
    this.#file = file;
    this.#witnesses = urls.filter((url) => record?.urls.includes(hashUrl(url)));
    this.#chain = this.#witnesses.length > 0 ? record!.chain : undefined;
  }

  /** Undefined unless one of the URLs in use has shown it. */
  get chain(): Chain | undefined {
    return this.#chain;
  }

  hasShown(url: string): boolean {
    return this.#witnesses.includes(url);
  }

  /** These URLs have shown the chain that is served. @throws file system errors, after which it still remembers */
  add(chain: Chain, urls: readonly string[]): void {
    const earlier = chain === this.#chain ? this.#witnesses : [];
    if (urls.every((url) => earlier.includes(url))) return;
    [this.#chain, this.#witnesses] = [chain, [...new Set([...earlier, ...urls])]];
    const record = { version: 1, chain, urls: this.#witnesses.map(hashUrl) };
    writeFileAtomically(this.#file, `${JSON.stringify(record)}\n`, 0o600);
  }
}

function hashUrl(url: string): string {
  return createHash('sha256').update(new URL(url).href).digest('hex');
}

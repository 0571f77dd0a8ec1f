/** Remembers the chain of the operator's URLs, for a start at which the right ones are down. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import * as z from 'zod';
import { writeFileAtomically } from '../../../../../runtime/util/atomic-write.ts';
import { parseJson } from '../../../relay/wire/json-text.ts';
import type { Chain } from '../core/protocols.ts';

const recordSchema = z.object({
  version: z.literal(1),
  chain: z.templateLiteral([z.string(), ':', z.string()]),
  /** The SHA-256 of each URL, because a URL may contain a key. */
  urls: z.array(z.string()),
});

export interface RememberedChain {
  readonly chain: Chain;
  /** True if some of the given URLs were not in use when the chain was stored. */
  readonly hasNewUrls: boolean;
}

/** Undefined unless the record is about one of these URLs. A damaged record is as none: the checks write it again. */
export function readChainRecord(file: string, urls: readonly string[]): RememberedChain | undefined {
  const record = recordSchema.safeParse(existsSync(file) && parseJson(readFileSync(file, 'utf8'))).data;
  const known = urls.filter((url) => record?.urls.includes(hashUrl(url)));
  return record && known.length > 0 ? { chain: record.chain, hasNewUrls: known.length < urls.length } : undefined;
}

export function writeChainRecord(file: string, chain: Chain, urls: readonly string[]): void {
  writeFileAtomically(file, `${JSON.stringify({ version: 1, chain, urls: urls.map(hashUrl) })}\n`, 0o600);
}

function hashUrl(url: string): string {
  return createHash('sha256').update(new URL(url).href).digest('hex');
}

/** What a local network or `gateway local` tells its gateway about its servicers. It is not in config.json, which users edit. */
import { existsSync } from 'node:fs';
import * as z from 'zod';
import type { HomeLayout } from '#config/home-layout.ts';
import { CodedError } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { readText } from '#runtime/io/files/file.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';

/** A service has at most 16 servicers. */
const MAX_BYTES = 1_000_000;

const fileSchema = z.object({
  version: z.literal(1),
  /** By service, the servicers that only repeat another's URL, and would give it a second vote. */
  spare: z.record(z.string(), z.array(z.string())),
  /** Only for `gateway local`, which calls its URLs directly. It knows the n-th URL by the n-th of these addresses. */
  own: z.object({ service: z.string(), servicers: z.array(z.string()) }).optional(),
});
export type LocalServicers = z.infer<typeof fileSchema>;

/** Any other home has no such file. @throws LOCALNET_UNREADABLE */
export function readLocalServicers(name: string): LocalServicers {
  if (!existsSync(name)) return { version: 1, spare: {} };
  const source = { name, code: 'LOCALNET_UNREADABLE', maxBytes: MAX_BYTES };
  const { data } = fileSchema.safeParse(parseJson(readText(source), source));
  if (data !== undefined) return data;
  throw new CodedError(
    'LOCALNET_UNREADABLE',
    `${name} is damaged. The next start of the local network writes it again.`,
  );
}

/** True for the home of `gateway local`, which has no node. @throws LOCALNET_UNREADABLE */
export function isLocalGatewayHome({ localServicers }: HomeLayout): boolean {
  return readLocalServicers(localServicers).own !== undefined;
}

export function writeLocalServicers(name: string, servicers: LocalServicers): void {
  writeFileAtomically(name, `${JSON.stringify(servicers, null, 2)}\n`);
}

/** What a local network tells its gateway about its servicers. It is not in config.json, which users edit. */
import { existsSync } from 'node:fs';
import * as z from 'zod';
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
  /** Only for `gateway local`, whose servicers all run in the gateway's node. They are in the order of their URLs. */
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

export function writeLocalServicers(name: string, servicers: LocalServicers): void {
  writeFileAtomically(name, `${JSON.stringify(servicers, null, 2)}\n`);
}

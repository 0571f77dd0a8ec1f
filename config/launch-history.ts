import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import * as z from 'zod';
import { genesisJson } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { CodedError } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { readText } from '#runtime/io/files/file.ts';
import { readPinnedText } from '#runtime/io/files/pinned-text.ts';
import { syncDirectory, writeFileAtomically } from '#runtime/util/atomic-write.ts';
import type { PinnedGenesis } from './genesis-file.ts';
import type { HomeLayout } from './home-layout.ts';

/** Signatures cover a network's ID and not its genesis file, so a home remembers which file it ran under each ID. */

const MAX_FILE_BYTES = 2 ** 20;

/** Keys of config.json, with dots. Null removes one. */
const settingsSchema = z.record(z.string(), z.unknown());
const launchSchema = z.object({
  network_id: z.string(),
  /** Absent if the file was replaced before a release recorded it. */
  genesis_sha256: z.string().optional(),
});
const historySchema = z.object({
  current: launchSchema
    .extend({
      /** False between a move to a new launch and its first start. */
      has_run: z.boolean().default(true),
      /** The last signed height when the home first started with another file of this ID. */
      replaced_at: z.int().optional(),
    })
    .optional(),
  earlier: z.array(launchSchema.extend({ has_run: z.boolean(), settings: settingsSchema })).default([]),
  /** The rest of a move to `current`. `leaving` is the ID whose files are not all set aside yet. */
  pending: z
    .object({
      leaving: z.string().optional(),
      /** Set if the home's genesis file is not that of `leaving`. It gets this suffix, and is not archived. */
      stray_suffix: z.string().optional(),
      settings: settingsSchema,
    })
    .optional(),
});

export type Settings = z.infer<typeof settingsSchema>;
export type Launch = z.infer<typeof launchSchema>;
export type LaunchHistory = z.infer<typeof historySchema>;

/** @throws FILE_UNUSABLE */
export function readHistory({ launchHistory: name }: HomeLayout): LaunchHistory {
  if (!existsSync(name)) return { earlier: [] };
  const file = { name, code: 'FILE_UNUSABLE', maxBytes: MAX_FILE_BYTES };
  const { data } = historySchema.safeParse(parseJson(readText(file), file));
  if (data !== undefined) return data;
  throw new CodedError(
    'FILE_UNUSABLE',
    `${name} is damaged, or from a newer release. Restore it, or run that release. If the home has had only one launch, you can move the file aside`,
  );
}

export async function writeHistory(layout: HomeLayout, history: LaunchHistory): Promise<void> {
  writeFileAtomically(layout.launchHistory, `${JSON.stringify(history, null, 2)}\n`);
  await syncDirectory(layout.home);
}

/** A file name for a network ID, which may have slashes, or differ from another only in letter case. */
export function launchName(networkId: string): string {
  return `${networkId.replace(/[^\w-]/g, '_')}.${createHash('sha256').update(networkId).digest('hex').slice(0, 8)}`;
}

/** Where a signer's file is kept while another launch runs. A safety record must stay on its file system. */
export function setAsidePath(path: string, networkId: string): string {
  return `${path}.${launchName(networkId)}`;
}

/** True unless the launch is known to have had another file. An editor may have reformatted a built one. */
export function mayBeFileOf({ genesis_sha256: known }: Launch, { source }: PinnedGenesis): boolean {
  if (known === undefined || known === source.sha256) return true;
  return (
    known ===
    createHash('sha256')
      .update(genesisJson(parseGenesis(readPinnedText(source))))
      .digest('hex')
  );
}

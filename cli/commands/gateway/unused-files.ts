import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { homeLayout } from '#config/home-layout.ts';
import type { LocalnetLayout } from '#local-network/files.ts';
import { findOwnLocation, isInside, recordOf } from '#runtime/io/postgres/embedded/location.ts';
import { attempt } from '#runtime/util/attempt.ts';
import { displayPath } from '../../terminal/terminal.ts';

/** Names the files of the private chain that releases up to 1.0.0 ran. They are the user's to delete. */
export function formatUnusedFiles(layout: LocalnetLayout): string[] {
  const home = homeLayout(layout.home(1));
  const files = [
    ...[layout.accounts, layout.accountNames, layout.ownerKey, layout.loadSeed],
    ...[dirname(recordOf(home.home)), dirname(home.mempoolJournal), home.snapshots, home.trieCache, home.relays],
    ...[home.genesis, home.launchHistory, home.keys, home.signer, home.testFundsKey, join(home.home, 'consensus')],
  ].filter(existsSync);
  if (files.length === 0) return [];
  const location = attempt(() => findOwnLocation(home.home));
  const outside = location && !isInside(location) && existsSync(location.data) ? `, and ${dirname(location.data)}` : '';
  return [
    `unused     in ${displayPath(layout.directory)}: ${files.map((file) => relative(layout.directory, file)).join(' ')}${outside}`,
    '           They belong to the private chain of an earlier release, and can be deleted.',
  ];
}

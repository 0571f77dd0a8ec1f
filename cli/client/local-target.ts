import { existsSync } from 'node:fs';
import { type LocalnetLayout, type LocalnetStatus, readStatus } from '#local-network/files.ts';
import { hasCode } from '#runtime/errors.ts';
import { isRunning } from '#runtime/io/files/process-identity.ts';
import { splitUrls } from '#sdk/node/node-client.ts';

/** The status of a local network that runs now. The user need not have asked for it, so a damaged one is ignored. */
export function runningStatus(layout: LocalnetLayout): LocalnetStatus | null {
  if (!existsSync(layout.status)) return null;
  try {
    const status = readStatus(layout);
    return status.pid !== null && isRunning(status.pid) ? status : null;
  } catch (error) {
    if (hasCode(error, 'LOCALNET_UNREADABLE')) return null;
    throw error;
  }
}

/** True if every URL of the list is that of a node of this running network. */
export function servesAll(layout: LocalnetLayout, urls: string): boolean {
  const own = runningStatus(layout)?.nodes.map(({ rpc_url }) => rpc_url) ?? [];
  return splitUrls(urls).every((url) => own.includes(url.replace('//localhost:', '//127.0.0.1:').replace(/\/$/, '')));
}

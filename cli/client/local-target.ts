import { existsSync } from 'node:fs';
import { isLocalGatewayHome } from '#actors/pocket/gateway/io/local-servicers.ts';
import { homeLayout } from '#config/home-layout.ts';
import { type LocalnetLayout, type LocalnetStatus, localnetLayout, readStatus } from '#local-network/files.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { isRunning } from '#runtime/io/files/process-identity.ts';
import { attempt } from '#runtime/util/attempt.ts';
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

/** True if `potoroo gateway local` uses the directory. */
export function isGatewayDirectory(directory: string): boolean {
  return attempt(() => isLocalGatewayHome(homeLayout(localnetLayout(directory).home(1)))) === true;
}

/** @throws LOCALNET_MISMATCH */
export function requireNoGateway(directory: string): void {
  if (!isGatewayDirectory(directory)) return;
  const message = `${directory} belongs to \`potoroo gateway local\`, which runs no network. Use another --dir.`;
  throw new CodedError('LOCALNET_MISMATCH', message, { option: '--dir' });
}

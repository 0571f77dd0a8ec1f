import { NodeApi } from '../../actors/pocket/node-api/node-api.ts';
import { fetchSession, type Session } from '../../actors/pocket/node-api/session-api.ts';
import { usageError } from '../terminal/terminal.ts';

/** @throws USAGE */
export function checkServiceId(service: string): void {
  if (!/^[0-9A-Za-z]{4}$/.test(service))
    throw usageError(`${service} is not a service ID. Use four letters or digits.`);
}

/** @param height 0 selects the current session. @throws USAGE, and the node's errors */
export async function querySession(url: string, application: string, service: string, height = 0n): Promise<Session> {
  checkServiceId(service);
  const api = new NodeApi({ url, address_file: '' });
  try {
    return await fetchSession(api, application, service, height);
  } finally {
    await api.close();
  }
}

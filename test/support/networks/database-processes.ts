import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';

/** The process IDs of a home's embedded database: the server first, then its backends. */
export function databaseProcesses(home: string): number[] {
  const record = join(home, 'database', 'place.json');
  const { data } = JSON.parse(readFileSync(record, 'utf8')) as { data: string };
  return serverProcesses(data);
}

/** Like `databaseProcesses`, for a data directory. */
export function serverProcesses(data: string): number[] {
  const server = Number(readFileSync(join(data, 'postmaster.pid'), 'utf8').split('\n')[0]);
  const backends = readdirSync('/proc').filter((pid) => /^\d+$/.test(pid) && workingDirectory(pid) === data);
  return [server, ...backends.map(Number).filter((pid) => pid !== server)];
}

function workingDirectory(pid: string): string {
  try {
    return readlinkSync(`/proc/${pid}/cwd`);
  } catch {
    return '';
  }
}

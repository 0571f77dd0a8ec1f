import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { loadConfig } from '#config/load.ts';
import { closeHttp, listenHttp } from '#runtime/io/http/listen.ts';
import { createLog } from '#runtime/logging/logging.ts';
import { watchInterrupt } from '../../process/signals.ts';
import { note } from '../../terminal/terminal.ts';

/**
 * Maintenance mode: while a file says `true`, `potoroo start` runs no node, and only keeps its container alive. The
 * process exits at each change and is restarted, so a node always begins with a new process and a new startup probe.
 */

/** Names the file. It is not a configuration key, so releases without this mode ignore it. */
export const MAINTENANCE_VARIABLE = 'POTOROO_MAINTENANCE_FILE';
const POLL_MS = 500;

/** A file that is missing or unreadable means no. */
export async function isInMaintenance(file: string): Promise<boolean> {
  return (await readFile(file, 'utf8').catch(() => '')).trim().toLowerCase() === 'true';
}

/** Shuts this process's node down gracefully when maintenance begins. */
export async function stopForMaintenance(file: string): Promise<void> {
  while (!(await isInMaintenance(file))) await sleep(POLL_MS, undefined, { ref: false });
  note('maintenance was requested: stopping the node');
  process.kill(process.pid, 'SIGTERM');
}

/** Passes liveness probes and fails readiness probes until maintenance ends or a signal arrives. It takes no lock. */
export async function waitInMaintenance(file: string, home: string): Promise<void> {
  const { createMetricsServer } = await import('#actors/telemetry/io/server.ts');
  const server = createMetricsServer({
    // Scrapes fail, so the node counts as down: its validator misses blocks unless it is paused.
    collect: () => Promise.reject(new Error('in maintenance')),
    isReady: async () => false,
    traces: undefined,
    log: createLog('maintenance', { level: 'silent' }),
  });
  try {
    using interrupt = watchInterrupt();
    let isInterrupted = false;
    void interrupt.interrupted.then(() => {
      isInterrupted = true;
    });
    await listenHttp(server, { ...loadConfig(home).telemetry, address_file: '', section: 'telemetry' });
    note(`in maintenance: the node is stopped, and commands can use ${home}`);
    while (!isInterrupted && (await isInMaintenance(file))) await sleep(POLL_MS);
    if (!isInterrupted) note('maintenance has ended: exiting, so that the node is started again');
  } finally {
    await closeHttp(server);
  }
}

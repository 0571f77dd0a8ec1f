import { homeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { type RelayRole, startRelayRole } from '#nodes/relays.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { acquireLock } from '#runtime/io/files/file-lock.ts';
import { version } from '#runtime/io/process/version.ts';
import { openNodeLog } from '../log/node-log.ts';
import { warnAboutEnvironment } from '../process/environment-warnings.ts';
import { onHangup } from '../process/hangup.ts';
import { createReloader } from '../process/reload.ts';
import { watchInterrupt } from '../process/signals.ts';
import { handOverHomes } from '../terminal/home-owner.ts';
import { EXIT_OK, reportError } from '../terminal/terminal.ts';

/**
 * Runs a home's servicer, gateway or fisherman as this process. It reloads on SIGHUP, shuts down gracefully on other
 * signals, and exits with the error on a failure. The node may run in the same home or anywhere else.
 */
export async function serveRelays(role: RelayRole, home: string): Promise<never> {
  const layout = homeLayout(home);
  try {
    const config = loadConfig(home);
    const release = acquireLock(layout.partLock(role), `the ${role} of ${layout.home}`);
    const nodeLog = openNodeLog(config.log);
    const { log, forwarder, close } = nodeLog;
    warnAboutEnvironment(log);
    const { interrupted } = watchInterrupt(['SIGINT', 'SIGTERM']);
    const starting = startRelayRole(role, { config, home: layout.home, version: version(), log, forwarder });
    onHangup(createReloader(() => loadConfig(home), config, nodeLog, starting));
    const running = await starting;
    handOverHomes();
    const failure = await Promise.race([interrupted, running.failed]);
    await running
      .stop()
      .catch((error: unknown) => log.error({ error: toErrorRecord(error) }, 'graceful shutdown failed'));
    close();
    release();
    if (failure !== 'interrupted') throw failure;
    process.exit(EXIT_OK);
  } catch (error) {
    process.exit(reportError(error));
  }
}

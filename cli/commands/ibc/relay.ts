import { mkdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { Registry } from 'prom-client';
import { startIbcRelayer } from '../../../actors/nodes/ibc-relayer.ts';
import { ibcRelayerMetrics } from '../../../actors/pocket/ibc-relayer/metrics.ts';
import { completeLinks, Relayer } from '../../../actors/pocket/ibc-relayer/relayer.ts';
import { loadIbcConfig } from '../../../config/ibc.ts';
import { systemClock } from '../../../runtime/clock.ts';
import { CodedError, toErrorRecord } from '../../../runtime/errors.ts';
import { openNodeLog } from '../../log/node-log.ts';
import { onHangup } from '../../process/hangup.ts';
import { tellParent } from '../../process/parent.ts';
import { ShutdownTrigger } from '../../process/shutdown.ts';
import { EXIT_OK, print, printJson, reportError } from '../../terminal/terminal.ts';
import { version } from '../../version.ts';
import { withChains } from './link.ts';

/** Runs the supervised relayer as this process, until a signal or its parent process stops it. SIGHUP reopens the log. */
export async function serveRelayer(file: string): Promise<never> {
  const stopping = new ShutdownTrigger();
  try {
    const config = loadIbcConfig(file);
    completeLinks(config);
    mkdirSync(dirname(config.telemetry.address_file), { recursive: true });
    const { log, relay, renew, close } = openNodeLog(config.log);
    const warn = (error: unknown): void => log.warn({ error: toErrorRecord(error) }, 'an actor did not respond');
    const starting = startIbcRelayer(config, { home: dirname(resolve(file)), version: version(), log, relay });
    onHangup(() => {
      renew(config.log.level);
      starting.then((relayer) => relayer.renewLog(config.log.level)).catch(warn);
    });
    const relayer = await starting;
    await tellParent({ kind: 'ready' });
    const failure = await Promise.race([stopping.requested, relayer.failed]);
    await relayer.stop().catch(warn);
    close();
    if (failure !== undefined) throw failure;
    process.exit(EXIT_OK);
  } catch (error) {
    await tellParent({ kind: 'failed', error: toErrorRecord(error) });
    process.exit(reportError(error));
  }
}

/** Relays the open packets on this thread, and prints how many moved. @throws IBC_RELAY_STUCK */
export function relayOnce(file: string, json: boolean): Promise<void> {
  return withChains(file, async (chains, config) => {
    await chains.unlock(completeLinks(config));
    const { log, close } = openNodeLog(config.log);
    const metrics = ibcRelayerMetrics(new Registry(), systemClock.now);
    const unfinished = await new Relayer(config, chains, { clock: systemClock, log, metrics }).runOnce().finally(close);
    const { values } = await metrics.packets.get();
    const count = (action: string): number =>
      values.reduce((sum, { labels, value }) => sum + (labels.action === action ? value : 0), 0);
    const counts = { received: count('receive'), acknowledged: count('acknowledge'), timed_out: count('timeout') };
    if (json) printJson(counts);
    else print(`${counts.received} received, ${counts.acknowledged} acknowledged, ${counts.timed_out} timed out`);
    if (unfinished.length === 0) return;
    const where = unfinished.map(({ chain, id }) => `${id} on ${chain}`).join(', ');
    throw new CodedError('IBC_RELAY_STUCK', `Work is left for ${where}. The log names the causes.`);
  });
}

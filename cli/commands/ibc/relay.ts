import { mkdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Logger } from 'pino';
import { Registry } from 'prom-client';
import { checkLinks, refuseProblems } from '#actors/pocket/ibc-relayer/check/check.ts';
import { CheckJob } from '#actors/pocket/ibc-relayer/check/check-job.ts';
import { describeFinding, type Finding, problemsOf } from '#actors/pocket/ibc-relayer/check/finding.ts';
import type { CompleteLink } from '#actors/pocket/ibc-relayer/config.ts';
import type { Chains } from '#actors/pocket/ibc-relayer/io/chains.ts';
import { ibcRelayerMetrics } from '#actors/pocket/ibc-relayer/metrics.ts';
import { completeLinks, linkedChains, Relayer } from '#actors/pocket/ibc-relayer/relayer.ts';
import { type IbcConfig, loadIbcConfig } from '#config/ibc.ts';
import { startIbcRelayer } from '#nodes/ibc-relayer.ts';
import { tellParent } from '#nodes/parent.ts';
import { systemClock } from '#runtime/clock.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { version } from '#runtime/io/process/version.ts';
import { openNodeLog } from '../../log/node-log.ts';
import { onHangup } from '../../process/hangup.ts';
import { ShutdownTrigger } from '../../process/shutdown.ts';
import { EXIT_OK, print, printJson, reportError } from '../../terminal/terminal.ts';
import { withChains } from './link.ts';

/** Runs the supervised relayer as this process, until a signal or its parent stops it. SIGHUP reopens the log. */
export async function serveRelayer(file: string, isChecked: boolean): Promise<never> {
  const stopping = new ShutdownTrigger();
  try {
    const config = loadIbcConfig(file);
    const links = completeLinks(config);
    mkdirSync(dirname(config.telemetry.address_file), { recursive: true });
    const { log, forwarder, renew, close } = openNodeLog(config.log);
    const warn = (error: unknown): void => log.warn({ error: toErrorRecord(error) }, 'an actor did not respond');
    let starting: ReturnType<typeof startIbcRelayer> | undefined;
    onHangup(() => {
      renew(config.log.level);
      starting?.then((relayer) => relayer.renewLog(config.log.level)).catch(warn);
    });
    const checking = isChecked ? withChains(file, (chains) => checkFirst(chains, config, log)) : [];
    const heldLinks = await Promise.race([checking, stopping.requested]);
    if (!Array.isArray(heldLinks)) process.exit(EXIT_OK);
    const start = { file: resolve(file), held: heldLinks.map((link) => links.indexOf(link)) };
    starting = startIbcRelayer(config, start, { home: dirname(start.file), version: version(), log, forwarder });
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
export function relayOnce(file: string, json: boolean, isChecked: boolean): Promise<void> {
  return withChains(file, async (chains, config) => {
    await chains.unlock(linkedChains(config));
    const { log, close } = openNodeLog(config.log);
    const metrics = ibcRelayerMetrics(new Registry(), systemClock.now);
    const options = { clock: systemClock, log, metrics };
    const relayAll = async () => {
      const held = isChecked ? await checkFirst(chains, config, log) : [];
      const checks = new CheckJob(held, (links) => checkLinks(chains, links), options);
      return new Relayer({ ...config, checks, readSubstitutes: () => config.substitutes }, chains, options).runOnce();
    };
    const unfinished = await relayAll().finally(close);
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

/**
 * Returns the links that do not pass their checks. The relayer starts if any link passes, or may pass once its nodes
 * are up.
 * @throws IBC_CHECK_FAILED, KEY_*
 */
async function checkFirst(chains: Chains, config: IbcConfig, log: Logger): Promise<CompleteLink[]> {
  const links = completeLinks(config);
  await chains.unlock(linkedChains(config));
  const findings = await checkLinks(chains, links);
  const hasFailed = ({ status }: Finding): boolean => status === 'failed';
  if (links.every((link) => problemsOf(link, findings).some(hasFailed))) refuseProblems(findings.filter(hasFailed));
  for (const one of findings) if (one.status !== 'ok') log.warn(describeFinding(one));
  return links.filter((link) => problemsOf(link, findings).length > 0);
}

/** What a dump contains. Nothing here reads a key, a password file, the database, or the body of a message. */

import { fstatSync, readSync, statSync } from 'node:fs';
import { release } from 'node:os';
import { isLocalGatewayHome } from '#actors/pocket/gateway/io/local-servicers.ts';
import { probeRelayRoles } from '#actors/pocket/relay/status/probe.ts';
import { getBuild, getConsensusState } from '#api/routes/node.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import type { TracedConfig } from '#config/load.ts';
import { POLL_OPTIONS } from '#local-network/node-observer.ts';
import { AdminClient, SIGNER } from '#nodes/admin.ts';
import { CodedError } from '#runtime/errors.ts';
import { openForReading } from '#runtime/io/files/open-for-reading.ts';
import { thisMachine } from '#runtime/io/process/machine.ts';
import { versionWithCommit } from '#runtime/io/process/version.ts';
import { crashReportSchema, deadLetterSchema, readRecords } from '#runtime/supervision/records/files.ts';
import { attempt } from '#runtime/util/attempt.ts';
import { type NodeClient, withClient } from '#sdk/node/node-client.ts';
import { notRunningError } from '../../../client/resolve-node.ts';
import { toActorJson } from '../../actor/format-status.ts';
import { redactedConfig } from '../../config/settings.ts';
import { probeNode, readNodeFile } from '../../status/probe.ts';
import { buildStatusReport } from '../../status/report.ts';
import { withSourceLocations } from '../profile/source-locations.ts';

const MAX_LOG_BYTES = 4 * 2 ** 20;

/** By file name. Each gives a text, or a value for JSON. */
export type Sources = Record<string, () => unknown>;

export function stateSources(layout: HomeLayout, traced: TracedConfig, logFile: string): Sources {
  const admin = new AdminClient(layout.home);
  const request = <T>(server: 'rpc_url' | 'metrics_url', send: (client: NodeClient) => Promise<T>): Promise<T> => {
    const url = readNodeFile(layout)?.[server];
    if (!url) throw notRunningError(layout);
    return withClient(url, send, POLL_OPTIONS);
  };
  const ofNode: Sources = {
    'build.json': () => request('rpc_url', (client) => client.call(getBuild)),
    'consensus.json': () => request('rpc_url', (client) => client.call(getConsensusState)),
    'peers.json': () => admin.peers(),
  };
  return {
    'system.json': () => ({
      command: versionWithCommit(),
      nodejs: process.version,
      system: `${process.platform} ${release()} ${process.arch}`,
      machine: thisMachine(),
    }),
    'config.json': () => redactedConfig(traced),
    'status.json': () => readStatus(layout),
    'actors.json': async () => (await admin.status()).map(toActorJson),
    ...(attempt(() => isLocalGatewayHome(layout)) ? {} : ofNode),
    'metrics.txt': () => request('metrics_url', (client) => client.get('/metrics')),
    'crashes.json': () => readRecords(layout.crashes, crashReportSchema).records.map(({ content }) => content),
    'dead-letters.json': () =>
      readRecords(layout.deadLetters, deadLetterSchema).records.map(({ content: { body, text, ...rest } }) => rest),
    'node.log': () => readLogEnd(logFile),
  };
}

/** None if the node does not respond, which `actors.json` then reports. */
export async function profileSources({ home }: HomeLayout, durationMs: number): Promise<Sources> {
  const admin = new AdminClient(home);
  const names = (await admin.status().catch(() => [])).map(({ name }) => name).filter((name) => name !== SIGNER);
  const record = async (name: string) => withSourceLocations(await admin.profile(name, durationMs));
  return Object.fromEntries(names.map((name) => [`${name}.cpuprofile`, () => record(name)]));
}

async function readStatus(layout: HomeLayout): Promise<unknown> {
  const view = await probeNode(layout);
  const node = view.hasNode ? { actors: view.actors.map(({ name }) => name) } : null;
  return buildStatusReport(view, Date.now(), await probeRelayRoles(layout, node));
}

/** The last whole lines. The rest of a line might begin in the middle of a secret. */
function readLogEnd(file: string): string {
  if (!statSync(file, { throwIfNoEntry: false })?.isFile())
    throw new CodedError(
      'FILE_UNUSABLE',
      `there is no log file ${file}. Save the log to a file, and pass that with --log`,
    );
  using opened = openForReading(file);
  const start = Math.max(0, fstatSync(opened.fd).size - MAX_LOG_BYTES);
  const bytes = Buffer.alloc(MAX_LOG_BYTES);
  const text = bytes.toString('utf8', 0, readSync(opened.fd, bytes, 0, bytes.length, start));
  return start === 0 ? text : text.replace(/^[^\n]*\n?/, '');
}

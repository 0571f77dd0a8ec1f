/** Runs any number of nodes in this process, for the test that has forked it. See ../networks/shared-node.ts. */

import { lockHome } from '#cli/process/lock.ts';
import { pocketNode } from '#cli/process/pocket-node.ts';
import { removeRunFiles, writeNodeFile } from '#cli/process/run-files.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { NodeConfig } from '#config/schema.ts';
import { serveAdmin } from '#nodes/admin.ts';
import { startNode } from '#nodes/pocket.ts';
import { hasCode, toErrorRecord } from '#runtime/errors.ts';
import { version } from '#runtime/io/process/version.ts';
import { createLog } from '#runtime/logging/logging.ts';

export interface HostRequest {
  readonly action: 'start' | 'stop';
  readonly home: string;
  /** The node's log file. */
  readonly log: string;
}

export interface HostNotice {
  readonly event: 'ready' | 'ended';
  readonly home: string;
  /** Why the node ended, unless it was asked to. */
  readonly failure?: string;
}

/** Each actor sees the memory of all nodes as its own. */
const NO_MEMORY_LIMITS = { max_heap_mb: 65_536, max_external_mb: 65_536 };

const kind = pocketNode(startNode);

export function hostNodes(): void {
  const nodes = new Map<string, { stop(): void; ended: Promise<void> }>();
  process.setMaxListeners(0);
  process.on('message', (request: HostRequest) => {
    const { action, home } = request;
    if (action === 'stop') return nodes.get(home)?.stop();
    let stop!: () => void;
    const ended = runNode(request, new Promise((resolve) => (stop = resolve))).then(
      () => notify({ event: 'ended', home }),
      (error: unknown) => notify({ event: 'ended', home, failure: describeFailure(error) }),
    );
    nodes.set(home, { stop, ended });
  });
  const exit = async (): Promise<void> => {
    for (const { stop } of nodes.values()) stop();
    await Promise.all([...nodes.values()].map(({ ended }) => ended));
    process.exit();
  };
  process.on('disconnect', exit).on('SIGTERM', exit);
}

async function runNode({ home, log: file }: HostRequest, stopping: Promise<void>): Promise<void> {
  const layout = homeLayout(home);
  const own = kind.load(layout);
  const config: NodeConfig = {
    ...own,
    log: { ...own.log, format: 'json', file },
    supervision: { ...own.supervision, ...NO_MEMORY_LIMITS },
  };
  const log = createLog('main', config.log);
  const release = await lockHome(layout);
  try {
    removeRunFiles(layout);
    const node = await startNode({ config, home, version: version(), log, stopping });
    const admin = await serveAdmin(layout.adminSocket, node);
    writeNodeFile(layout, kind.endpoints(layout, config, node), admin.path);
    notify({ event: 'ready', home });
    const failure = await Promise.race([stopping, node.failed]);
    admin.close();
    await node.stop();
    if (failure !== undefined) throw failure;
  } finally {
    removeRunFiles(layout);
    release();
  }
}

function describeFailure(error: unknown): string | undefined {
  const { code, message } = toErrorRecord(error);
  return hasCode(error, 'SUPERVISOR_STOPPED') ? undefined : `${code}: ${message}`;
}

function notify(notice: HostNotice): void {
  // The test may have ended.
  process.send!(notice, () => undefined);
}

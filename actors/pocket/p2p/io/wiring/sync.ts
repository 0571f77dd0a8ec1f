import type { Connection } from '@libp2p/interface';
import type { Violation } from '../../core/score.ts';
import { Announcer } from '../sync/announcer.ts';
import { SyncClient } from '../sync/client.ts';
import { RecentBlocks } from '../sync/recent-blocks.ts';
import { SyncServer } from '../sync/server.ts';
import { Subscriptions } from '../sync/subscriptions.ts';
import type { Base } from './base.ts';
import type { NetworkEvents } from './options.ts';

export interface Sync {
  readonly client: SyncClient;
  readonly server: SyncServer;
  readonly recent: RecentBlocks;
  readonly announcer: Announcer;
  readonly subscriptions: Subscriptions;
  connectionOf(address: Uint8Array): Connection | undefined;
}

/** Builds the components that request, serve and announce blocks. */
export function buildSync(base: Base, events: NetworkEvents): Sync {
  const { persistence, checkpointer, genesis, clock, random, log, metrics, sessions, offences } = base;
  const connectionOf = (address: Uint8Array): Connection | undefined => {
    const open = sessions.ofAddress(address).filter(({ accepted }) => accepted !== undefined);
    // A standby lacks undecided blocks, and may be far behind.
    return (open.find(({ isStandby }) => !isStandby) ?? open[0])?.accepted;
  };
  const offence = (peerId: string, what: Violation, error?: unknown): void => offences.count(peerId, what, error);
  const client = new SyncClient({
    clock,
    metrics,
    offence: (peerId, error) => offence(peerId, 'sync_answer', error),
  });
  const recent = new RecentBlocks(persistence, log);
  const shared = { recent, clock, metrics, offence };
  const server = new SyncServer({ ...shared, persistence, checkpointer, log });
  const announcer = new Announcer(shared);
  const subscriptions = new Subscriptions({
    ...shared,
    random,
    maxBlockBytes: genesis.maxBlockBytes,
    connectionOf,
    announced: (from, announcement) => events.announcement(from, announcement),
  });
  return { client, server, recent, announcer, subscriptions, connectionOf };
}

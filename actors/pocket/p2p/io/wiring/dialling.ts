import { Dialer } from '../connections/dialer.ts';
import { Redialler } from '../connections/redialler.ts';
import { Discovery } from '../discovery/discovery.ts';
import { PeerAdmin } from '../peer-admin.ts';
import type { Base } from './base.ts';

export interface Dialling {
  readonly dialer: Dialer;
  readonly discovery: Discovery;
  readonly redialler: Redialler;
  readonly admin: PeerAdmin;
}

/** Builds the components that choose which peers to dial. */
export function buildDialling(base: Base): Dialling {
  const { config, genesis, clock, signals, sessions, offences, isHidden } = base;
  const dialer = new Dialer({
    ...base,
    connected: (peerId) => sessions.get(peerId) !== undefined,
    // A hidden node learns the peer id of an unpinned sentry only by dialling it.
    listensAt: (address) => !isHidden && sessions.all.some((session) => session.listensAt(address)),
    banned: (peerId) => offences.isBanned(peerId),
  });
  const discovery = new Discovery({
    ...base,
    networkId: genesis.networkId,
    persistent: () => dialer.listPeers().map(({ address }) => address),
    file: config.peers_file,
  });
  const admin = new PeerAdmin({
    ...base,
    dialer,
    discovery,
    configured: isHidden ? config.sentries : config.peers,
  });
  const redialler = new Redialler(clock, () => {
    dialer.dialEarly();
    discovery.retryNow();
  });
  signals.on('inbound', () => dialer.onInbound());
  return { dialer, discovery, redialler, admin };
}

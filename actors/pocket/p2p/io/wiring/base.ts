import { EventEmitter } from 'node:events';
import type { Connection } from '@libp2p/interface';
import { genesisValidators } from '#chain/genesis/genesis.ts';
import { DialTargets } from '../connections/dialer.ts';
import { createConnectionGater } from '../connections/gater.ts';
import { RuleBook } from '../connections/rule-book.ts';
import type { Session } from '../connections/session.ts';
import { Sessions } from '../connections/sessions.ts';
import { CertificateManager } from '../consensus/certificate-manager.ts';
import { ValidatorTracker } from '../consensus/validator-tracker.ts';
import { checkpointTopic } from '../gossip/checkpoint-gossip.ts';
import { gossipTopic, ibcGossipTopic } from '../gossip/topics.ts';
import { type Host, startHost } from '../libp2p-host.ts';
import { type P2pMetrics, p2pMetrics } from '../metrics.ts';
import { ViolationTracker } from '../violations.ts';
import type { NetworkOptions } from './options.ts';

/** The calls from a component to one that is built after it. Listeners run synchronously. */
interface Signals {
  validatorsChanged: [];
  certificateRenewed: [];
  /** An inbound connection began. */
  inbound: [];
  authenticated: [session: Session, connection: Connection];
  flushGossip: [];
}

/** What all other components are built on. */
export interface Base extends Omit<NetworkOptions, 'metrics'> {
  readonly signals: EventEmitter<Signals>;
  readonly metrics: P2pMetrics;
  readonly validators: ValidatorTracker;
  readonly targets: DialTargets;
  readonly sessions: Sessions;
  readonly ruleBook: RuleBook;
  readonly offences: ViolationTracker;
  readonly host: Host;
  readonly certificates: CertificateManager;
  /** True if the node is behind sentries. */
  readonly isHidden: boolean;
  readonly discovers: boolean;
  /** The peer id of a sentry that is not pinned is known from the first dial on. */
  isOwnSentry(peerId: string): boolean;
  isPublicValidator(): boolean;
}

/** Builds what decides who may connect, and then starts libp2p. @throws PORT_BUSY, LISTEN_FAILED */
export async function startBase(options: NetworkOptions): Promise<Base> {
  const { config, genesis, key, signer, persistence, clock, random, log } = options;
  const isHidden = config.sentries.length > 0;
  const signals = new EventEmitter<Signals>();
  const metrics = p2pMetrics(options.metrics);
  const validators = new ValidatorTracker({
    persistence,
    genesis: genesisValidators(genesis),
    clock,
    random,
    log,
    changed: () => signals.emit('validatorsChanged'),
  });
  const targets = new DialTargets();
  const isOwnSentry = (peerId: string): boolean => isHidden && targets.hasPeer(peerId);
  const sessions = new Sessions({
    privatePeers: config.private_peers,
    isValidator: (address) => validators.has(address),
    isOwnSentry,
  });
  const ruleBook = new RuleBook(config.rules_file, clock, log);
  const offences = new ViolationTracker(clock, log, metrics, ruleBook, (peer) => sessions.get(peer)?.abort('banned'));
  const gate = createConnectionGater({
    banned: (peerId) => offences.isBanned(peerId),
    // Any other peer would share the address of a hidden node.
    admitsInbound: (peerId) => !isHidden || isOwnSentry(peerId) || sessions.isPrivate(peerId),
    arrived: () => signals.emit('inbound'),
    upgradeFailed: (host) => offences.count(host, 'upgrade_failed'),
    tooManyPending: (host) => offences.count(host, 'too_many_pending'),
  });
  const topics = [gossipTopic, ibcGossipTopic, checkpointTopic].map((topic) => topic(genesis.networkId));
  const host = await startHost({ config, key, gate, topics });
  const certificates = new CertificateManager({
    clock,
    random,
    log,
    signer,
    peerId: host.peerId.toString(),
    request: 'certify',
    ttlMs: config.certificate_ttl_ms,
    renewed: () => signals.emit('certificateRenewed'),
  });
  return {
    ...options,
    signals,
    metrics,
    validators,
    targets,
    sessions,
    ruleBook,
    offences,
    host,
    certificates,
    isHidden,
    discovers: config.discover && !isHidden,
    isOwnSentry,
    isPublicValidator: () => !isHidden && validators.isCurrent(certificates.address),
  };
}

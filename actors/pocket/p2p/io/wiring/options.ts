import type { PrivateKey } from '@libp2p/interface';
import type { Logger } from 'pino';
import type { Registry } from 'prom-client';
import type { CheckpointerProtocol } from '#actors/pocket/checkpointer/protocol.ts';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { SignerProtocol } from '#actors/pocket/signer/protocol.ts';
import type { ByteList } from '#chain/encoding/byte-list.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import type { Announcement } from '#chain/sync/announcement.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import type { Random } from '#runtime/random.ts';
import type { P2pConfig } from '../../config.ts';
import type { ConsensusStreamsEvents } from '../consensus/streams.ts';

export interface NetworkOptions {
  readonly config: P2pConfig;
  readonly genesis: Genesis;
  readonly key: PrivateKey;
  readonly signer: Peer<SignerProtocol>;
  readonly persistence: Peer<PersistenceProtocol>;
  readonly checkpointer: Peer<CheckpointerProtocol>;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly metrics: Registry;
}

export interface NetworkEvents extends Pick<ConsensusStreamsEvents, 'connected' | 'wanted' | 'distant'> {
  consensusMessage(from: Uint8Array, message: Uint8Array): void;
  previewed(height: bigint, draft: Uint8Array): void;
  /** @param peerId the sender, if the listener must forward what it admits; null if they are already forwarded */
  transactions(transactions: ByteList, peerId: string, isForwarded: boolean): void;
  announcement(from: Uint8Array, announcement: Announcement): void;
  checkpointVote(id: number, peerId: string, vote: Uint8Array): void;
  /** False while utility cannot accept transactions. */
  transactionsWanted(): boolean;
}

/** Moves uPOKT. */
export interface MessageSend {
  type: 'utility.MessageSend';
  /** 20 bytes. */
  from: Uint8Array;
  /** 20 bytes. */
  to: Uint8Array;
  /** uPOKT, at least 1. */
  amount: bigint;
}

/** Stakes a new actor. Its address, the operator address, is derived from the public key. */
export interface MessageStake {
  type: 'utility.MessageStake';
  /** ACTOR_APP … ACTOR_GATEWAY, as in all messages below. */
  actorType: number;
  /** The operator's key, 32 bytes. */
  publicKey: Uint8Array;
  /** Ids of relay chains, four characters each. */
  chains: string[];
  /** uPOKT, at least 1. */
  amount: bigint;
  /** As in Actor. */
  serviceUrl: string;
  /** Receives the stake after unstaking. 20 bytes. */
  output: Uint8Array;
  /** The paying account: the operator or the output address. 20 bytes, as in all messages below. */
  signer: Uint8Array;
  /** As in Actor. */
  geoZone?: string;
  /** For validators, from protocol version 5 on. */
  keyProof?: KeyProof;
}

/** The consent of a validator's key to a stake with one output address, on one network. */
export interface KeyProof {
  /** 64 bytes. */
  signature: Uint8Array;
  /** The last height at which it is valid. */
  height: bigint;
}

/** Raises a stake, and replaces chains, service URL and geo zone. */
export interface MessageEditStake {
  type: 'utility.MessageEditStake';
  actorType: number;
  /** The actor's address, 20 bytes. */
  address: Uint8Array;
  chains: string[];
  /** The new total stake, not the increase. */
  amount: bigint;
  serviceUrl: string;
  signer: Uint8Array;
  geoZone?: string;
}

interface MessageOnActor<T extends string> {
  type: T;
  actorType: number;
  /** The actor's address, 20 bytes. */
  address: Uint8Array;
  signer: Uint8Array;
}
export type MessageUnstake = MessageOnActor<'utility.MessageUnstake'>;
export type MessagePause = MessageOnActor<'utility.MessagePause'>;
export type MessageUnpause = MessageOnActor<'utility.MessageUnpause'>;

interface MessageOnGateway<T extends string> {
  type: T;
  /** 20 bytes. */
  application: Uint8Array;
  /** Any address. */
  gateway: Uint8Array;
  /** Operator or output of the application. */
  signer: Uint8Array;
}
/** Lets a gateway sign relays for an application, from the next session on. */
export type MessageDelegate = MessageOnGateway<'utility.MessageDelegate'>;
export type MessageUndelegate = MessageOnGateway<'utility.MessageUndelegate'>;

export type StakingMessage = MessageStake | MessageEditStake | MessageUnstake | MessagePause | MessageUnpause;
export type AccountMessage = MessageSend | StakingMessage | MessageDelegate | MessageUndelegate;

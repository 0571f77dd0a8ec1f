import type { ActorTypeName } from '#api/routes/actors.ts';
import { ACTOR_APP, ACTOR_FISHERMAN, ACTOR_GATEWAY, ACTOR_SERVICER, ACTOR_VALIDATOR } from '#chain/state/actor.ts';

/** A type of staked actor, as the CLI presents it. */
export interface ActorType {
  /** Name of the command, and of the option that selects an actor. */
  readonly name: ActorTypeName;
  readonly type: number;
  readonly description: string;
  /** Prefix of its chain parameters. */
  readonly param: string;
  /** True if it stakes for a list of services. */
  readonly hasChains: boolean;
  /** Help text for its service URL; null if it has none. */
  readonly urlHelp: string | null;
}

export const APPLICATION: ActorType = {
  name: 'application',
  type: ACTOR_APP,
  description: 'Stake and manage applications, which pay for relays',
  param: 'app',
  hasChains: true,
  urlHelp: null,
};

export const SERVICER: ActorType = {
  name: 'servicer',
  type: ACTOR_SERVICER,
  description: 'Stake, manage and run servicers, which serve relays',
  param: 'servicer',
  hasChains: true,
  urlHelp: 'URL of the relay endpoint',
};

export const FISHERMAN: ActorType = {
  name: 'fisherman',
  type: ACTOR_FISHERMAN,
  description: 'Stake, manage and run fishermen, which test servicers',
  param: 'fisherman',
  hasChains: true,
  urlHelp: 'contact URL of the operator',
};

export const GATEWAY: ActorType = {
  name: 'gateway',
  type: ACTOR_GATEWAY,
  description: 'Run, stake and manage gateways, which relay HTTP requests to servicers',
  param: 'gateway',
  hasChains: true,
  urlHelp: 'URL at which clients reach the gateway',
};

export const VALIDATOR: ActorType = {
  name: 'validator',
  type: ACTOR_VALIDATOR,
  description: 'Stake and manage validators',
  param: 'validator',
  hasChains: false,
  urlHelp: 'P2P address of the node',
};

import type { ActorContext } from '#runtime/library/define-actor.ts';
import type { Protocol } from '#runtime/messaging/protocol.ts';
import type { Client } from '../client/client.ts';
import type { SubscribeOptions } from '../client/queries/options.ts';
import type { ChainEvent } from '../client/queries/types.ts';

/** The events that a node can send again. */
export type StoredEvent = Exclude<ChainEvent, { event: 'consensus' }>;

export interface FollowFilter<Name extends StoredEvent['event'] = StoredEvent['event']>
  extends Pick<SubscribeOptions<Name>, 'events' | 'address' | 'sender' | 'recipient' | 'type'> {
  /** Names the cursor. Each `follow` of an extension needs its own. Default: `default`. */
  readonly name?: string | undefined;
  /** The first height, while there is no cursor. Default: the block after the extension's first start. */
  readonly from?: bigint | number | undefined;
  /** A handler that takes longer crashes the extension. Default: one minute. */
  readonly handlerTimeoutMs?: number | undefined;
}

/** What an extension receives when it starts. See docs/develop/extensions.md. */
export interface ExtensionContext<Config = Record<string, unknown>>
  extends Omit<ActorContext<Protocol, Config>, 'name'> {
  /** A directory in the node's home for the extension's own files. */
  readonly directory: string;
  /** A client for this node's API. */
  readonly client: Client;
  /** Calls the handler for each event, in order and at least once, also across restarts. @throws ARGUMENT_INVALID */
  follow<Name extends StoredEvent['event']>(
    filter: FollowFilter<Name>,
    handler: (event: Extract<StoredEvent, { event: Name }>) => unknown,
  ): void;
}

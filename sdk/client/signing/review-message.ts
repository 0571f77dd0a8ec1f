import type { Message } from '#chain/transactions/messages.ts';
import type { Client } from '../client.ts';
import type { Hazard, SignerKnowledge } from '../review/types.ts';
import type { PrepareOptions } from '../transactions/prepare.ts';
import { readHazards } from './online.ts';

export interface ReviewOptions extends PrepareOptions, SignerKnowledge {}

/** The hazards at which `send`, `sign` and `prepare` would stop. It reads the state, makes a dry run, and needs no key. */
export async function reviewMessage(client: Client, message: Message, options: ReviewOptions = {}): Promise<Hazard[]> {
  return readHazards(client, message, await client.dryRun(message, options), options);
}

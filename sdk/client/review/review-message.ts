import type { Message } from '#chain/transactions/messages.ts';
import type { Client } from '../client.ts';
import type { PrepareOptions } from '../transactions/prepare.ts';
import { findHazards } from './find-hazards.ts';
import { readReviewState } from './read-state.ts';
import type { Hazard, SignerKnowledge } from './types.ts';

export interface ReviewOptions extends PrepareOptions, SignerKnowledge {}

/** Reads the state that a message touches, makes its dry run, and returns `findHazards`. It needs no key. */
export async function reviewMessage(client: Client, message: Message, options: ReviewOptions = {}): Promise<Hazard[]> {
  const { typedAddresses, ownAddresses, namedValidators, runningValidators, ...request } = options;
  const forecast = await client.dryRun(message, request);
  const known = { typedAddresses, ownAddresses, namedValidators, runningValidators, forecast };
  return findHazards([message], await readReviewState(client, [message], known, request));
}

import { Client } from '#sdk/client/client.ts';
import { NODE_URL } from '../data/api.ts';

/** One retry is enough: a holder waits for each request, and a signed transaction is followed through an outage anyway. */
export const client = new Client(NODE_URL, { retries: 1 });

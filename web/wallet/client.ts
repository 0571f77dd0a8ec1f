import { Client } from '#sdk/client/client.ts';
import { NODE_URL } from '../data/api.ts';

export const client = new Client(NODE_URL);

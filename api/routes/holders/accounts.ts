import * as z from 'zod';
import {
  addressField,
  addressHeightRequest,
  amount,
  coin,
  continued,
  heightField,
  heightRequest,
  hex,
  historyRequest,
  integer,
  listField,
  prunedBelow,
} from '../fields.ts';
import { defineRoute } from '../route.ts';

export const getAccount = defineRoute({
  operationId: 'getAccount',
  method: 'POST',
  path: '/v1/query/account',
  summary: 'Get an account at a height.',
  request: addressHeightRequest,
  response: z
    .object({ address: hex('20 bytes.'), coins: z.array(coin) })
    .describe('An account or a pool. An address that never received funds has a balance of 0.'),
});

export const getBalance = defineRoute({
  operationId: 'getBalance',
  method: 'POST',
  path: '/v1/query/balance',
  summary: 'Get a balance at a height.',
  request: addressHeightRequest,
  response: z.object({ balance: amount }).describe('The balance of an account or a pool.'),
});

export const MAX_BALANCE_ADDRESSES = 1_000;

export const getAccountBalances = defineRoute({
  operationId: 'getAccountBalances',
  method: 'POST',
  path: '/v1/query/account_balances',
  summary: 'Get the balances of many accounts at one height. Extension of V1.',
  request: z.strictObject({
    addresses: listField(
      addressField('An account.'),
      MAX_BALANCE_ADDRESSES,
      'addresses',
      'Addresses in hex or Bech32.',
    ),
    height: heightField,
  }),
  response: z
    .object({
      height: integer('The height of all these balances.'),
      balances: z.array(z.object({ address: hex('20 bytes.'), amount }).meta({ title: 'AccountBalance' })),
    })
    .describe('Balances in the order of the request. An address that never received funds has 0.'),
});

const balanceChange = z
  .object({ height: integer('Height from which this balance applies.'), amount })
  .meta({ title: 'HistoricalBalance' });
export type BalanceChange = z.infer<typeof balanceChange>;

export const listBalances = defineRoute({
  operationId: 'listBalances',
  method: 'POST',
  path: '/v1/query/balances',
  summary: 'List the balance history of an account: one entry per block that changed it. Extension of V1.',
  request: historyRequest,
  response: z
    .object({
      balances: z.array(balanceChange),
      total_balances: z.int().describe('Capped at 10000.'),
      pruned_below: prunedBelow,
      ...continued,
    })
    .describe('Balances, newest first. Extension of V1.'),
});

const pool = z.object({ address: hex('20 bytes.'), name: z.string(), ...coin.shape }).meta({ title: 'Pool' });

export const getSupply = defineRoute({
  operationId: 'getSupply',
  method: 'POST',
  path: '/v1/query/supply',
  summary: 'Get pool balances and total supply at a height.',
  request: heightRequest,
  response: z
    .object({
      pools: z.array(pool),
      total: coin.describe('Sum of the pools, as in V1.'),
      accounts: coin.describe('Sum of all accounts. Extension of V1.'),
    })
    .describe('Token supply.'),
});

export const getTotalSupply = defineRoute({
  operationId: 'getTotalSupply',
  method: 'GET',
  path: '/v1/query/total_supply',
  summary: 'Get the total supply as a plain number of whole tokens. Extension of V1.',
  response: z
    .string()
    .describe('All accounts and pools at the latest height, with up to six decimals. Burned tokens do not count.'),
  contentType: 'text/plain',
  errors: [400, 503, 504],
});

export const getCirculatingSupply = defineRoute({
  operationId: 'getCirculatingSupply',
  method: 'GET',
  path: '/v1/query/circulating_supply',
  summary: 'Get the circulating supply as a plain number of whole tokens. Extension of V1.',
  response: z
    .string()
    .describe(
      "The total supply without the treasury and the rewards and fees that are not paid out yet, with up to six decimals. Staked tokens count, and so do the founders' accounts.",
    ),
  contentType: 'text/plain',
  errors: [400, 503, 504],
});

export const getAddress = defineRoute({
  operationId: 'getAddress',
  method: 'POST',
  path: '/v1/query/address',
  summary: 'Check an address, and get it in hex and in Bech32.',
  request: z.strictObject({ address: addressField('Any address.') }),
  response: z
    .object({
      address: z.string().describe('40 hex digits, as in all other responses.'),
      bech32: z.string().describe('The same address in Bech32, with the prefix of this network.'),
    })
    .describe('Both forms of an address.'),
});

/** Lists whose rows would take a network many sessions, or another chain, to produce. The routes' own tests cover their cursors. */

import type { Page } from 'playwright-core';
import { listValidators } from '#api/routes/actors.ts';
import { getIbcSummary, type IbcSummary, type RateLimit } from '#api/routes/ibc.ts';
import type { Transfer, VoucherEntry } from '#api/routes/ibc-transfers.ts';
import { getRelayStatus } from '#api/routes/relays/relay-status.ts';
import { rateLimitKey } from '#chain/ibc/paths.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';

interface Paging {
  readonly cursor?: string;
  readonly reverse?: boolean;
  readonly per_page?: number;
  readonly limit?: number;
}

interface StandIn {
  /** The field of the response that holds the rows. */
  readonly field: string;
  rowOf(address: string): object;
  /** Default: the address. */
  cursorOf?(address: string): string;
}

/** The only delegator, and any other party. */
export const PARTY = '9d'.repeat(20);

const SESSION = {
  application: PARTY,
  service: '0001',
  session_height: 1,
  proved: false,
  settle_height: 9_999,
  root: '',
};
const POSITION = { shares: '1', value: '1', withdrawable: '0', entries: [], votes: [], validator_status: 'active' };
const SAMPLES = { samples: 1, answered: 1, correct: 1 };
const voucherOf = (address: string): string => `ibc/${address.toUpperCase().padEnd(64, '0')}`;
/** These have five digits each, so their texts sort as the addresses do. */
const numberOf = (address: string): number => Number.parseInt(address.slice(0, 4), 16);
const positionOf = (address: string): string => `${numberOf(address)}-0`;

const CHANNEL = 'channel-0';
const PATH = `transfer/${CHANNEL}/x`;
const QUOTA = { max: '1', used: '0', available: '1', releases: [] };
const CLIENT: IbcSummary['clients'][number] = {
  client_id: '07-tendermint-0',
  chain_id: 'other',
  status: 'active',
  substitute: null,
  latest_revision: '0',
  latest_height: '1',
  trusting_period_ms: 1,
  expires_at_ms: 1,
};

const IBC_LISTS: Record<string, StandIn> = {
  'ibc/transfers': {
    field: 'transfers',
    rowOf: (address): Transfer => ({
      direction: 'out',
      channel_id: CHANNEL,
      sequence: String(numberOf(address)),
      state: 'pending',
      reason: '',
      refunded: false,
      overdue: false,
      chain_id: CLIENT.chain_id,
      counterparty_channel_id: CHANNEL,
      timeout_ns: null,
      tokens: null,
      sent: null,
      settled: null,
    }),
    cursorOf: positionOf,
  },
  'query/voucher_changes': {
    field: 'changes',
    rowOf: (address): VoucherEntry => ({
      cursor: positionOf(address),
      height: 1,
      timestamp_ms: 1,
      address,
      denom: voucherOf(address),
      path: PATH,
      amount: '1',
      reason: 'unrecorded',
      counterparty: '',
      detail: '',
      memo: null,
      hash: null,
    }),
    cursorOf: positionOf,
  },
  'ibc/rate_limits': {
    field: 'rate_limits',
    rowOf: (address): RateLimit => ({
      channel_id: CHANNEL,
      denom: voucherOf(address),
      path: PATH,
      window_ms: 1_000,
      inflow: QUOTA,
      outflow: QUOTA,
      pending: '0',
    }),
    cursorOf: (address) => rateLimitKey(CHANNEL, voucherOf(address)),
  },
};

/** Answers the page's requests for these lists. @returns a function that adds a row at the start and one in the middle of each */
export async function standInForLists(page: Page, network: TestNetwork): Promise<() => void> {
  const [validator] = (await network.client(1).call(listValidators, {})).validators;
  const actor = (field: string): StandIn => ({
    field,
    rowOf: (address) => ({ ...validator, address, chains: ['0001'] }),
  });
  const lists: Record<string, StandIn> = {
    ...IBC_LISTS,
    'query/validators': actor('validators'),
    'query/apps': actor('apps'),
    'query/servicers': actor('servicers'),
    'query/gateways': actor('gateways'),
    'query/fishermen': actor('fishermen'),
    'query/claims': { field: 'claims', rowOf: (servicer) => ({ ...SESSION, servicer, amount: '1' }) },
    'query/reports': {
      field: 'reports',
      rowOf: (servicer) => ({
        ...SESSION,
        ...SAMPLES,
        servicer,
        fisherman: PARTY,
        latency_p50_ms: 1,
        latency_p90_ms: 1,
      }),
    },
    'query/report_cards': {
      field: 'report_cards',
      rowOf: (servicer) => ({ ...SAMPLES, servicer, service: '0001', reports: 1, score_ppm: 1, pay_ppm: 1 }),
    },
    'query/token_balances': {
      field: 'balances',
      rowOf: (address) => ({ denom: voucherOf(address), path: PATH, amount: '1' }),
      cursorOf: voucherOf,
    },
    'query/delegations': {
      field: 'delegations',
      rowOf: (delegator) => ({ ...POSITION, delegator, validator: PARTY }),
      cursorOf: (address) => address + PARTY,
    },
    'node/earnings': {
      field: 'sessions',
      rowOf: (servicer) => ({
        ...SESSION,
        servicer,
        session_height: '1',
        settle_height: '9',
        relays: 1,
        state: 'lost',
        upokt: '0',
        fine: '7',
      }),
    },
    'node/crashes': {
      field: 'crashes',
      rowOf: (name) => ({ name, actor: 'p2p', time: new Date(0).toISOString(), code: 'ACTOR_THREW', message: '' }),
    },
  };
  const addresses = ['90', 'a0', 'b0', 'c0', 'd0'].map((start) => start.padEnd(40, '1'));
  for (const [path, list] of Object.entries(lists))
    await page.route(`**/v1/${path}`, (route) =>
      route.fulfill({ json: respond(list, addresses.toSorted(), route.request().postDataJSON() ?? {}) }),
    );
  const summary = { ...(await network.client(1).call(getIbcSummary, {})), clients: [CLIENT] };
  await page.route(`**${getIbcSummary.path}`, (route) => route.fulfill({ json: summary }));
  const status = await network.client(1).call(getRelayStatus);
  await page.route(`**${getRelayStatus.path}`, (route) => {
    const earnings = { settled: { relays: addresses.length, claimed: '0', paid: '0', lost: 0 }, sessions: [] };
    const servicer = { state: 'ready', pid: null, traffic: null, problems: [], readiness: null, earnings };
    return route.fulfill({ json: { ...status, servicer } });
  });
  return () =>
    void addresses.push(String(89 - addresses.length).padEnd(40, '1'), `a0${10 + addresses.length}`.padEnd(40, '1'));
}

function respond({ field, rowOf, cursorOf = String }: StandIn, all: readonly string[], paging: Paging): object {
  const { cursor, reverse = false, limit = all.length, per_page = limit } = paging;
  const beyond = all.filter((one) => cursor === undefined || cursorOf(one) > cursor !== reverse);
  if (reverse) beyond.reverse();
  const next = beyond.length > per_page && { next_cursor: cursorOf(beyond[reverse ? per_page : per_page - 1]!) };
  const rows = beyond.slice(0, per_page).map(rowOf);
  return { [field]: rows, [`total_${field}`]: all.length, height: 1, time_ms: 1, page: 1, total_pages: 1, ...next };
}

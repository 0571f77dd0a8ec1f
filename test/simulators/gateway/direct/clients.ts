import { compare, type Observation } from '../oracle/comparison.ts';
import type { DialectName } from '../world/dialects.ts';
import type { World } from '../world/world.ts';
import { directEndpoint, gatewayEndpoint } from './endpoint.ts';
import { listen, page, pay, poll, readHistory, watch } from './ethereum-clients.ts';
import { MISTAKES } from './mistakes.ts';
import {
  payOnCometBft,
  payOnSolana,
  readCometBftHistory,
  readSolanaHistory,
  watchCometBft,
  watchSolana,
} from './other-clients.ts';
import { User } from './user.ts';

type Behaviours = Partial<Record<DialectName, (user: User) => Promise<void>>>;

const clients = {
  watcher: [
    'reads the height and the state just after each block',
    { ethereum: watch, solana: watchSolana, cometbft: watchCometBft },
  ],
  payer: [
    'gets a pending nonce or a blockhash, pays, and waits for the receipt',
    { ethereum: pay, solana: payOnSolana, cometbft: payOnCometBft },
  ],
  pager: ['reads logs in pages, and moves on after each result', { ethereum: page }],
  historian: [
    'reads old blocks, logs, receipts and state',
    { ethereum: readHistory, solana: readSolanaHistory, cometbft: readCometBftHistory },
  ],
  poller: ['polls a filter, and a block that does not exist yet', { ethereum: poll }],
  listener: ['subscribes to heads or logs', { ethereum: listen }],
  careless: ['makes mistakes', { ethereum: err, solana: err, cometbft: err }],
} satisfies Record<string, readonly [string, Behaviours]>;

export type DirectClientName = keyof typeof clients;
/** The clients of the profile `direct`. */
export const DIRECT_CLIENTS: Readonly<Record<DirectClientName, readonly [string, Behaviours]>> = clients;
export const DIRECT_CLIENT_NAMES = Object.keys(clients) as DirectClientName[];

/** Runs a client through the gateway and at each backend, all at once, and reports the first step that differs. */
export async function runEverywhere(world: World, name: DirectClientName): Promise<void> {
  const endpoints = [
    gatewayEndpoint(world, name, world.random('ids').pick([name, 'shared'])),
    ...world.servicers.map((backend) => directEndpoint(world, backend)),
  ];
  const users = endpoints.map((endpoint) => new User(world, name, endpoint));
  await Promise.all(users.map((user) => DIRECT_CLIENTS[name][1][world.scenario.chain]?.(user)));
  for (const [i, relayed] of users[0]!.observations.entries()) {
    const direct = users.slice(1).map(({ observations }) => observations[i]!);
    const check = compare(relayed, direct);
    if (check === undefined) continue;
    const expected = [...new Set(direct.map(format))].join(' or ');
    world.report(check, `${name}: ${relayed.name} gave ${format(relayed)}, but directly ${expected}`, relayed.atMs);
    return;
  }
}

function format({ text, detail }: Observation): string {
  return detail || text;
}

async function err(user: User): Promise<void> {
  const { random, world } = user;
  for await (const _ of user.rounds(4))
    for (const call of random.sample(MISTAKES[world.scenario.chain], 2)) await user.observe(call, 'same');
}

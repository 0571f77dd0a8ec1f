import { EMPTY_ACCOUNT, IDLE_ACCOUNT, signTransaction } from '../nodes/ethereum-node.ts';
import { findBlockIn, hex } from '../oracle/block-tree.ts';
import { CONTRACTS, FAR_BLOCK, type Log } from '../oracle/reference-node.ts';
import { FIRST_HEIGHT } from '../world/chain.ts';
import { callOf, StepFailure, type User } from './user.ts';

/** Every endpoint has set up a filter or a subscription after this time. */
const SETUP_MS = 6_000;
const FOLLOWED_BLOCKS = 8;

export async function watch(user: User): Promise<void> {
  const { random } = user;
  for await (const _ of user.rounds(6)) {
    const form = random.between(0, 4);
    await user.step(`the height, its block, and read ${form} of that`, async () => {
      const height = await user.call('eth_blockNumber');
      const block = await user.call<{ hash: string; transactions: string[] } | null>(
        'eth_getBlockByNumber',
        height,
        false,
      );
      if (block === null) return 'no block';
      const { hash: blockHash, transactions } = block;
      if (form < 2) return user.call('eth_getBalance', IDLE_ACCOUNT, form === 0 ? height : { blockHash });
      const call = form === 2 ? callOf('eth_getLogs', { blockHash }) : callOf('eth_getBlockReceipts', blockHash);
      return (await user.send<unknown[] | null>(call))?.length === transactions.length;
    });
    const to = random.pick([IDLE_ACCOUNT, IDLE_ACCOUNT, EMPTY_ACCOUNT]);
    const tag = random.pick(['latest', 'latest', 'latest', 'pending', 'safe']);
    const calls = [
      ...['eth_getBalance', 'eth_getCode', 'eth_getTransactionCount'].map((method) => callOf(method, to, tag)),
      callOf('eth_getStorageAt', to, '0x0', tag),
      callOf('eth_call', { to }, tag),
    ];
    for (const call of random.sample(calls, 3)) await user.observe(call);
  }
}

export async function pay(user: User): Promise<void> {
  const { account, random, world } = user;
  const usesFill = random.happens(0.4);
  // At `latest`, an estimate would depend on the moment.
  const estimates = world.servicers.every(({ software }) => software?.estimatesAtPending);
  const send = async (): Promise<number> => {
    const nonce = usesFill
      ? (await user.call<{ tx: { nonce: string } }>('eth_fillTransaction', { from: account })).tx.nonce
      : await user.call('eth_getTransactionCount', account, 'pending');
    if (estimates) await user.call('eth_estimateGas', { to: account, nonce });
    await user.call('eth_sendRawTransaction', signTransaction(account, Number(nonce)));
    return Number(nonce);
  };
  for (let round = 0; round < 5; round++) {
    const [isDouble, readsNonce] = [random.happens(0.3), random.happens(0.5)];
    await user.step(isDouble ? 'two payments' : 'a payment', async () => {
      if (isDouble) await send();
      const nonce = await send();
      await user.waitFor(() => user.call('eth_getTransactionReceipt', signTransaction(account, nonce)));
      return readsNonce ? user.call('eth_getTransactionCount', account, 'latest') : nonce;
    });
  }
  // No backend's pool has this one, so only its block can raise the pending nonce.
  await user.step('a payment through another provider', async () => {
    const hash = signTransaction(account, Number(await user.call('eth_getTransactionCount', account, 'pending')));
    world.chain.submit(hash);
    await user.waitFor(() => user.call('eth_getTransactionReceipt', hash));
    return user.call('eth_getTransactionCount', account, 'pending');
  });
}

export async function page(user: User): Promise<void> {
  const { random } = user;
  const first = FIRST_HEIGHT - 10;
  const queryOf = (from: number, toBlock: string) => ({ fromBlock: hex(from), toBlock, address: CONTRACTS[0] });
  const upTo = (last: number, logs: readonly Log[]) => logs.filter((log) => Number(log.blockNumber) <= last);
  const far = callOf('eth_getLogs', queryOf(first, hex(first + random.pick([200, 1_000, 2_000, 10_000, 100_000]))));
  const readFar = async (): Promise<string> => {
    if ((await user.endpoint.call(far)).error) return 'refused';
    throw new StepFailure('a short page');
  };
  await user.step('a page that ends past the head', readFar, 'somewhere');
  await user.step('pages up to each height', async () => {
    const [logs, last] = [[] as Log[], FIRST_HEIGHT + FOLLOWED_BLOCKS];
    let next = first;
    await user.waitFor(async () => {
      const height = await user.call('eth_blockNumber');
      if (Number(height) >= next) logs.push(...(await user.call<Log[]>('eth_getLogs', queryOf(next, height))));
      next = Number(height) + 1;
      return next > last;
    });
    return upTo(last, logs);
  });
  const open = queryOf(first, 'latest');
  await user.step('a page up to latest', async () => upTo(FIRST_HEIGHT, await user.call<Log[]>('eth_getLogs', open)));
  await user.step('a page without an end', async () =>
    Array.isArray(await user.call('eth_getLogs', queryOf(first, FAR_BLOCK))),
  );
}

export async function readHistory(user: User): Promise<void> {
  const { random } = user;
  for await (const _ of user.rounds(5)) {
    const { number, hash, transactions } = user.drawOldBlock();
    const calls = [
      callOf('eth_getLogs', { fromBlock: hex(number), toBlock: hex(number + 9) }),
      callOf('eth_getLogs', { blockHash: hash }),
      callOf('eth_getTransactionReceipt', transactions[0]),
      callOf('eth_getBlockReceipts', hex(number)),
      callOf('eth_getBlockByNumber', hex(number + 1), false),
      callOf('eth_getBalance', IDLE_ACCOUNT, hex(number)),
    ];
    const drawn = random.sample(calls, 3);
    for (const call of [...drawn, drawn[0]!]) await user.observe(call, 'fullest');
  }
}

export async function poll(user: User): Promise<void> {
  const create = user.random.pick([callOf('eth_newBlockFilter'), callOf('eth_newFilter', {})]);
  await user.step(create.method, async () => {
    const id = await user.send(create);
    return collect(user, () => user.call<unknown[]>('eth_getFilterChanges', id));
  });
  await user.observe(callOf('eth_getBlockByNumber', hex(2 * FIRST_HEIGHT), false), 'same');
}

export async function listen(user: User): Promise<void> {
  const params = user.random.pick([['newHeads'], ['newHeads'], ['logs', {}]]);
  const events: unknown[] = [];
  user.endpoint.open(JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'eth_subscribe', params }), (text) => {
    const event = JSON.parse(text).params?.result;
    // Where a block has two hashes, either will do.
    if (event) events.push(event.parentHash ? { number: event.number, parentHash: event.parentHash } : event);
  });
  await user.step(`a subscription to ${params[0]}`, () => collect(user, async () => events.splice(0)));
}

/** The events of a span of heights that is the same for every endpoint. */
async function collect(user: User, fetch: () => Promise<unknown[]>): Promise<unknown[]> {
  const { chain, scenario, clock } = user.world;
  const first = FIRST_HEIGHT + 2 + Math.ceil(SETUP_MS / scenario.blockMs);
  const last = first + FOLLOWED_BLOCKS;
  const events: unknown[] = [];
  await user.waitFor(async () => {
    const isLast = clock.monotonicMs() > (last + 1 - FIRST_HEIGHT) * scenario.blockMs + SETUP_MS;
    events.push(...(await fetch()));
    return isLast;
  });
  return events.filter((event) => {
    const { number } = findBlockIn(chain, JSON.stringify(event))!;
    return number >= first && number < last - 2;
  });
}

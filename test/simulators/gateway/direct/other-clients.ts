/** Clients of chains without a tracker. */
import { callOf, type User } from './user.ts';

export async function watchSolana(user: User): Promise<void> {
  await watchHeight(
    user,
    () => user.call<number>('getSlot'),
    (slot) => user.call('getBlock', slot),
  );
}

export async function watchCometBft(user: User): Promise<void> {
  const isGet = user.random.happens(0.5);
  const method = user.random.pick(['block', 'abci_query']);
  const readHeight = async (): Promise<number> => {
    const status = await user.send<{ sync_info: { latest_block_height: string } }>(callOf('status'), isGet);
    return Number(status.sync_info.latest_block_height);
  };
  await watchHeight(user, readHeight, (height) => user.send(callOf(method, String(height)), isGet));
}

async function watchHeight(
  user: User,
  readHeight: () => Promise<number>,
  readAt: (height: number) => Promise<unknown>,
): Promise<void> {
  for await (const _ of user.rounds(8)) {
    await user.step('the height, its block, and the height again', async () => {
      const height = await readHeight();
      await readAt(height);
      return (await readHeight()) < height ? 'went back' : 'held';
    });
  }
}

export async function payOnSolana(user: User): Promise<void> {
  for await (const round of user.rounds(5)) {
    await user.step('a payment', async () => {
      const { value } = await user.call<{ value: { blockhash: string } }>('getLatestBlockhash');
      const signature = await user.call('sendTransaction', `${user.account}/${round}/${value.blockhash}`);
      const { slot } = await user.waitFor(() => user.call<{ slot: number } | null>('getTransaction', signature));
      return (await user.call<number>('getSlot')) >= slot;
    });
  }
}

export async function payOnCometBft(user: User): Promise<void> {
  for await (const round of user.rounds(2)) {
    await user.step('a payment', async () => {
      const { hash } = await user.call<{ hash: string }>('broadcast_tx_sync', user.account + round);
      const found = await user.waitFor(async () => (await user.endpoint.call(callOf('tx', hash))).result);
      return Boolean(await user.call('abci_query', String((found as { height: number }).height)));
    });
  }
}

export async function readSolanaHistory(user: User): Promise<void> {
  for await (const _ of user.rounds(6)) {
    const { number, transactions } = user.drawOldBlock();
    await user.observe(callOf('getBlock', number + 1), 'somewhere');
    await user.observe(callOf('getTransaction', transactions[0]));
  }
}

export async function readCometBftHistory(user: User): Promise<void> {
  const { random } = user;
  for await (const _ of user.rounds(6)) {
    const { number, transactions } = user.drawOldBlock();
    const method = random.pick(['block', 'block_results', 'abci_query']);
    for (const call of [callOf(method, String(number)), callOf('tx', transactions[0])])
      await user.observe(call, 'somewhere', random.happens(0.5));
  }
}

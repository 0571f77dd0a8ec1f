import assert from 'node:assert/strict';
import { readVoucherChanges } from '#api/client/voucher-changes.ts';
import { getTransfer, listTransfers, type Transfer, type VoucherEntry } from '#api/routes/ibc-transfers.ts';
import { getTx } from '#api/routes/transactions/transactions.ts';
import { formatPacketId, nameState } from '#api/text/transfers.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { BIN, outputOf } from '#test/support/command.ts';
import { cli, WAIT_LIMIT_MS } from '../cli.ts';
import { deliver, homebound, type Leg, outbound, SHORT_TIMEOUT_MS, send, watchBalances } from '../leg.ts';
import { openSequences } from '../link.ts';
import type { Network } from '../network.ts';
import { advancePast } from '../time.ts';
import { stepWithEach, type World } from '../world.ts';

/** Delivered, refused and timed-out transfers in each direction have their true states in the API and commands. */
export async function testStates(world: World): Promise<void> {
  const { network } = world;
  const title = 'a delivered, a refused and a timed-out transfer show their states, in both directions';
  await stepWithEach(world, title, async ({ links, cosmos }) => {
    const arriving = outbound(links[1].from(cosmos.user));
    const leaving = homebound(arriving);
    await deliver(arriving, 100n);
    const assertChanges = await watchBalances(leaving);
    const [incoming, outgoing] = [await sendThree(arriving, 20n), await sendThree(leaving, 10n)];
    const timeoutNs = BigInt(Date.now() + SHORT_TIMEOUT_MS) * NS_PER_MS;
    await Promise.all([arriving, leaving].map(({ to }) => advancePast(to, timeoutNs)));

    const channel_id = leaving.from.channel;
    const read = (direction: 'in' | 'out') => (sequence: string) =>
      network.client.call(getTransfer, { channel_id, sequence, direction });
    const pending = await Promise.all(outgoing.map(read('out')));
    assert.deepEqual(pending.map(nameState), ['pending', 'pending', 'pending, past its timeout']);
    await assert.rejects(read('in')(incoming[0]!), { code: 'PACKET_NOT_FOUND' });

    await leaving.link.relay({ received: 4, acknowledged: 4, timed_out: 2 });
    await assertChanges(10n, -10n);
    const sent = await Promise.all(outgoing.map(read('out')));
    assert.deepEqual(sent.map(nameState), ['delivered', 'refused, refunded', 'timed out, refunded']);
    assert.match(sent[1]!.reason, /^ABCI code: \d+/);
    const received = await Promise.all(incoming.slice(0, 2).map(read('in')));
    assert.deepEqual(received.map(nameState), ['delivered', 'refused']);
    assert.equal(received[1]!.reason, 'IBC_RECEIVER_INVALID');
    // It never arrived, and the balances show that ibc-go has refunded it.
    await assert.rejects(read('in')(incoming[2]!), { code: 'PACKET_NOT_FOUND', message: /has timed out/ });

    await assertTransactions(network, [...sent, ...received]);
    await assertCommands(network, sent);
    const history = await readHistory(network, leaving.from.user.address);
    assert.deepEqual(
      history
        .slice(-7)
        .map(({ reason, amount }) => `${reason} ${amount}`)
        .sort(),
      [
        'ibc_receive 100',
        'ibc_receive 20',
        'ibc_refund 11',
        'ibc_refund 12',
        'ibc_send -10',
        'ibc_send -11',
        'ibc_send -12',
      ],
    );
    await deliver(leaving, 110n);
  });
}

/** Sends one to be delivered, one to be refused and one to time out. @returns their sequences */
async function sendThree(leg: Leg, amount: bigint): Promise<string[]> {
  await send(leg, amount);
  // A valid address, but with the prefix of the wrong chain.
  await send(leg, amount + 1n, { receiver: leg.from.user.address });
  await send(leg, amount + 2n, { timeoutMs: SHORT_TIMEOUT_MS });
  return (await openSequences(leg.from)).map(String);
}

/** Each transfer is in the list, and its transactions lead back to it. */
async function assertTransactions({ client }: Network, transfers: readonly Transfer[]): Promise<void> {
  const find = (list: readonly Transfer[] | undefined, wanted: Transfer) =>
    list?.find((one) => one.direction === wanted.direction && formatPacketId(one) === formatPacketId(wanted));
  const listed = await client.call(listTransfers, { per_page: 100 });
  for (const transfer of transfers) {
    assert.deepEqual(find(listed.transfers, transfer), transfer);
    for (const step of transfer.direction === 'out' ? [transfer.sent, transfer.settled] : [transfer.settled]) {
      const { effects } = await client.call(getTx, { hash: step!.hash!, with_effects: true });
      assert.deepEqual(find(effects?.transfers, transfer), transfer);
    }
  }
}

/** What a query prints for people. */
function query({ url }: Network, ...parameters: string[]): Promise<string> {
  return outputOf([process.execPath, BIN, 'query', ...parameters, '--node', url], { timeout: WAIT_LIMIT_MS });
}

async function assertCommands(network: Network, [delivered, refused, late]: readonly Transfer[]): Promise<void> {
  const follow = (one: Transfer) => cli('query', 'transfer', formatPacketId(one), '--wait', '--node', network.url);
  assert.deepEqual(await follow(delivered!), delivered);
  await assert.rejects(follow(refused!), /refused, refunded/);
  const [transfer, transaction, changes, csv] = await Promise.all([
    query(network, 'transfer', formatPacketId(refused!)),
    query(network, 'tx', late!.sent!.hash!),
    query(network, 'voucher-changes', late!.tokens!.address!),
    query(network, 'voucher-changes', late!.tokens!.address!, '--csv'),
  ]);
  assert.match(transfer, new RegExp(`^reason +"ABCI code.*^refunded .* ${refused!.settled!.hash}$`, 'ms'));
  assert.match(transaction, /^transfer +channel-\d+\/\d+ \(outgoing\) timed out, refunded$/m);
  assert.match(changes, / 12 +ibc_refund +"transfer\/channel-\d+\/uatom"$/m);
  assert.match(csv, new RegExp(`,12,ibc_refund,.*,${late!.settled!.hash},.*,${late!.tokens!.denom},`));
}

/** The history of an account's vouchers, which must add up to its balances. */
export async function readHistory({ client }: Network, address: string): Promise<VoucherEntry[]> {
  const history: VoucherEntry[] = [];
  const sums = new Map<string, bigint>();
  for await (const change of readVoucherChanges(client, address)) {
    history.push(change);
    sums.set(change.denom, (sums.get(change.denom) ?? 0n) + BigInt(change.amount));
  }
  const balances = new Map<string, bigint>();
  for await (const { denom, amount } of client.tokenBalances(address))
    if (denom !== 'upokt') balances.set(denom, amount);
  assert.deepEqual(new Map([...sums].filter(([, sum]) => sum !== 0n)), balances);
  return history;
}

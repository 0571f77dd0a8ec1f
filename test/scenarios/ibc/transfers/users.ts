import { randomBytes, randomInt } from 'node:crypto';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { NATIVE_DENOM, voucherDenom } from '#chain/ibc/packet.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { POOL_IBC_ESCROW } from '#chain/state/pools.ts';
import { loadKey } from '#keys/keystore.ts';
import type { Side } from '#local-network/files.ts';
import { Client, messages, signerFromKey } from '#sdk/client.ts';
import { pauseBetweenPolls, retryUntil } from '#test/support/command.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { PotorooNode, type Receipt } from '../support/potoroo-node.ts';
import { canTimeOut, opposite, type Transfer, USERS } from './plan.ts';

/** The same at both ends. */
export const CHANNEL = 'channel-0';
/** The other side's uPOKT. */
export const VOUCHER = voucherDenom(`transfer/${CHANNEL}/${NATIVE_DENOM}`);

/** Twice a user's grant. */
const FUNDS_UPOKT = 2_000_000_000_000n;
const POLL_MS = 500;
/** Covers a halt of the chain, and the restart of its nodes on a busy machine. */
const WAIT_LIMIT_MS = 180_000;
const MAX_ATTEMPTS = 10;
/** The result code of a transfer whose timeout passed before it was committed. */
const IBC_TIMEOUT = 278;

/** One network, as its users see it. */
export class Users {
  readonly network: TestNetwork;
  /** They are not load accounts, whose balances change when the test advances the chain. */
  readonly accounts: readonly { readonly seed: Uint8Array; readonly address: Uint8Array }[];
  readonly nodes: readonly PotorooNode[];

  constructor(network: TestNetwork) {
    const seeds = Array.from({ length: USERS }, () => Uint8Array.from(randomBytes(32)));
    this.network = network;
    this.accounts = seeds.map((seed) => ({ seed, address: addressOf(publicKeyOf(seed)) }));
    this.nodes = network.nodes.map((node) => new PotorooNode(node.rpc_url));
  }

  async fund(): Promise<void> {
    const owner = signerFromKey((await loadKey(this.network.layout.ownerKey)).seed);
    const client = new Client(this.network.node(1).rpc_url);
    const pay = (to: Uint8Array) => client.send(owner, messages.send({ from: owner.address, to, amount: FUNDS_UPOKT }));
    await Promise.all(this.accounts.map(({ address }) => pay(address)));
    await this.network.reaches(await this.network.height(1));
  }

  address(user: number): string {
    return toHex(this.accounts[user]!.address);
  }

  /** Tries random nodes until one gives a result other than undefined. */
  ask<T>(what: string, request: (node: PotorooNode) => Promise<T | undefined>): Promise<T> {
    const poll = () => request(this.nodes[randomInt(this.nodes.length)]!);
    return retryUntil(what, poll, WAIT_LIMIT_MS, pauseBetweenPolls(POLL_MS));
  }

  balances(): Promise<Map<string, bigint>[]> {
    return Promise.all(
      this.accounts.map((_, user) => this.ask('balances', (node) => node.balances(this.address(user)))),
    );
  }

  async close(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.close()));
  }
}

export type UsersBySide = Readonly<Record<Side, Users>>;

/** A transfer that has become a packet. */
export interface SentTransfer extends Transfer {
  readonly sequence: bigint;
  /** Of all attempts. */
  readonly fees: bigint;
  readonly attempts: number;
}

/** Repeats a transfer until it is a packet. An attempt may expire or be committed late, but its outcome is known. */
export async function send(users: UsersBySide, transfer: Transfer): Promise<SentTransfer> {
  let fees = 0n;
  for (let attempts = 1; attempts <= MAX_ATTEMPTS; attempts++) {
    // The timeout doubles, so that the transfer is committed in time on a machine of any speed.
    const receipt = await attempt(users, { ...transfer, timeoutMs: transfer.timeoutMs * 2 ** (attempts - 1) });
    if (receipt === null) continue;
    fees += receipt.fee;
    if (receipt.code === 0)
      return { ...transfer, sequence: BigInt(receipt.created[0]!.split('/')[1]!), fees, attempts };
    if (receipt.code !== IBC_TIMEOUT || !canTimeOut(transfer)) throw new Error(`a transfer failed: ${receipt.error}`);
  }
  throw new Error(`a transfer with a timeout of ${transfer.timeoutMs} ms failed ${MAX_ATTEMPTS} times`);
}

async function attempt(users: UsersBySide, transfer: Transfer): Promise<Receipt | null> {
  const { from, sender, receiver, token, amount, timeoutMs } = transfer;
  const { address, seed } = users[from].accounts[sender]!;
  const badReceivers = { malformed: 'not an address', pool: toHex(POOL_IBC_ESCROW) };
  const message = {
    type: 'utility.MessageTransfer' as const,
    from: address,
    channel: CHANNEL,
    denom: token === 'upokt' ? NATIVE_DENOM : VOUCHER,
    amount,
    receiver: typeof receiver === 'number' ? users[opposite(from)].address(receiver) : badReceivers[receiver],
    memo: '',
  };
  const signed = await users[from].ask('signing', (node) =>
    node.sign({ ...message, timeoutNs: BigInt(Date.now() + timeoutMs) * NS_PER_MS }, seed),
  );
  return users[from].ask('a receipt', async (node) => {
    const receipt = await node.receipt(signed);
    // The node that took it before may have been killed.
    if (receipt === undefined) await node.submit(signed);
    return receipt;
  });
}

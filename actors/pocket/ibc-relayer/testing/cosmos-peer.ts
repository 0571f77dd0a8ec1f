import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { QueryBalanceRequest, QueryBalanceResponse } from 'cosmjs-types/cosmos/bank/v1beta1/query';
import { MsgTransfer } from 'cosmjs-types/ibc/applications/transfer/v1/tx';
import { sha256 } from '#wasm/hash/hash.ts';
import { type CosmosChainConfig, ibcRelayerConfigSchema } from '../config.ts';
import { cosmosAddress } from '../core/cosmos/address.ts';
import { CosmosChain } from '../io/cosmos-chain.ts';
import { poll } from '../io/poll.ts';

const USER_KEY = sha256(Buffer.from('user of a Cosmos chain'));

export interface CosmosTransfer {
  readonly channel: string;
  readonly receiver: string;
  readonly denom: string;
  readonly amount: bigint;
  /** Default: ten minutes. */
  readonly timeoutMs?: number;
  readonly memo?: string;
}

/** A running chain with ibc-go. Its user and the relayers' keys each have 10^12 `stake` and `uatom`. */
export interface CosmosPeer {
  readonly url: string;
  /** The release of ibc-go that the program reports. */
  readonly release: string;
  /** The user's address. It may also sign the messages of governance. */
  readonly address: string;
  /** Signs with the user's key. */
  readonly chain: CosmosChain;
  /** Sends the user's transfers in one transaction. */
  transfer(...transfers: CosmosTransfer[]): Promise<void>;
  balance(denom: string, address?: string): Promise<bigint>;
  stop(): Promise<void>;
}

/** @param program a build of the test chain @param funded further addresses to fund @param flags of the program */
export async function startCosmosPeer(
  program: string,
  chainId: string,
  funded: readonly string[],
  flags: readonly string[] = [],
): Promise<CosmosPeer> {
  const address = cosmosAddress(USER_KEY, 'cosmos');
  const options = ['--chain-id', chainId, '--for', '30m', '--fund', [address, ...funded].join(',')];
  const child = spawn(program, [...options, '--authority', address, ...flags], { stdio: ['ignore', 'pipe', 'ignore'] });
  const kill = (): boolean => child.kill();
  process.once('exit', kill);
  const exited = once(child, 'exit');
  const [line] = await Promise.race([once(createInterface(child.stdout), 'line'), exited]);
  if (typeof line !== 'string') throw new Error(`${program} exited with ${line}`);
  const { rpc: url, ibc_go: release } = JSON.parse(line) as { rpc: string; ibc_go: string };

  const chains = { peer: { type: 'cosmos', url, key_file: 'unused', gas_price: '0.1stake', max_gas: 1e9 } };
  const config = ibcRelayerConfigSchema.parse({ chains }).chains.peer as CosmosChainConfig;
  const chain = new CosmosChain(chainId, config, async () => USER_KEY);
  const account = await chain.account();
  // The application answers queries from its first block on, and proves them from its third.
  const isIdle = flags.includes('--idle');
  await poll(async () => (await chain.head()).height > (isIdle ? 1n : 2n) || undefined, 120_000);
  if (isIdle) await chain.wake();
  return {
    url,
    release,
    address,
    chain,
    async transfer(...transfers) {
      await account.send(transfers.map((transfer) => transferMessage(address, transfer)));
    },
    async balance(denom, owner = address) {
      const request = QueryBalanceRequest.encode({ address: owner, denom }).finish();
      const { value } = await chain.rpc.query('/cosmos.bank.v1beta1.Query/Balance', request);
      return BigInt(QueryBalanceResponse.decode(value).balance!.amount);
    },
    async stop() {
      await chain.close();
      process.off('exit', kill);
      kill();
      await exited;
    },
  };
}

function transferMessage(
  sender: string,
  { channel, receiver, denom, amount, timeoutMs = 600_000, memo }: CosmosTransfer,
) {
  const message = MsgTransfer.fromPartial({
    sourcePort: 'transfer',
    sourceChannel: channel,
    token: { denom, amount: String(amount) },
    sender,
    receiver,
    timeoutTimestamp: BigInt(Date.now() + timeoutMs) * 1_000_000n,
    memo,
  });
  return { typeUrl: MsgTransfer.typeUrl, value: MsgTransfer.encode(message).finish() };
}

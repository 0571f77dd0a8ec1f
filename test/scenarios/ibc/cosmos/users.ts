import type { CosmosPeer, CosmosTransfer } from '#actors/pocket/ibc-relayer/testing/cosmos-peer.ts';
import { NATIVE_DENOM } from '#chain/ibc/packet.ts';
import type { KeyInfo } from '#keys/keystore.ts';
import { addressToBech32 } from '#sdk/client.ts';
import type { Network } from './network.ts';

/** An account on either kind of chain. */
export interface User {
  readonly kind: 'potoroo' | 'cosmos';
  /** The name of its chain in ibc.json. */
  readonly chain: string;
  readonly address: string;
  /** The chain's own token. */
  readonly token: string;
  /** Its name in packets. */
  readonly path: string;
  /** Includes the fees that the user has paid, so that only moved tokens change it. */
  balance(denom: string): Promise<bigint>;
  /** Resolves when the user's chain has committed the transfer. */
  transfer(transfer: CosmosTransfer): Promise<void>;
  /** Has the user's chain make a block. */
  advance(): Promise<void>;
}

export function potorooUser(network: Network, { address, path }: KeyInfo): User {
  let fees = 0n;
  return {
    kind: 'potoroo',
    chain: 'potoroo',
    address: addressToBech32(address),
    token: NATIVE_DENOM,
    path: network.tokenPath,
    advance: () => network.advance(),
    async balance(denom) {
      for await (const one of network.client.tokenBalances(address)) {
        if (one.denom === denom) return one.amount + (denom === NATIVE_DENOM ? fees : 0n);
      }
      return 0n;
    },
    async transfer({ channel, receiver, denom, amount, timeoutMs, memo }) {
      const options = ['--denom', denom];
      if (timeoutMs !== undefined) options.push('--timeout', `${timeoutMs / 1_000}s`);
      if (memo !== undefined) options.push('--memo', memo);
      const text = denom === NATIVE_DENOM ? `${amount}${network.tokenPath}` : String(amount);
      const { fee } = await network.submit('ibc', 'transfer', path, channel, receiver, text, ...options);
      fees += BigInt(fee);
    },
  };
}

export function cosmosUser({ chain, address, balance, transfer }: CosmosPeer): User {
  return {
    kind: 'cosmos',
    chain: chain.name,
    address,
    token: 'uatom',
    path: 'uatom',
    balance,
    transfer,
    advance: () => chain.wake(),
  };
}

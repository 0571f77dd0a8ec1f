import { base58 } from '@scure/base';
import { toHex } from '#wasm/bytes.ts';
import { blob, record, uint } from './cbor-writer.ts';
import { hashKey } from './hashes.ts';
import { certificateMessage } from './signing.ts';

/** A genesis key and its delegate. */
export interface GenesisDelegation {
  readonly genesisKey: Uint8Array;
  readonly delegate: Uint8Array;
  /** Signs with the genesis key. */
  readonly sign: (message: Uint8Array) => Uint8Array;
}

export interface GenesisPlan {
  readonly magic: number;
  readonly k: number;
  readonly startTimeSeconds: number;
  readonly slotDurationMs: number;
  readonly makers: readonly GenesisDelegation[];
  readonly balances: readonly { readonly address: Uint8Array; readonly lovelace: bigint }[];
  /** AVVM balances, by 32-byte redeem key. */
  readonly redeemable: readonly { readonly key: Uint8Array; readonly lovelace: bigint }[];
}

/** Creates a genesis file in the format of the public networks. */
export function makeGenesis(plan: GenesisPlan): string {
  const makers = plan.makers.map(({ genesisKey, delegate, sign }) => {
    const heavy = {
      omega: 0,
      issuerPk: Buffer.from(genesisKey).toString('base64'),
      delegatePk: Buffer.from(delegate).toString('base64'),
      cert: toHex(sign(certificateMessage(delegate, 0n, plan.magic))),
    };
    return [hashKey(genesisKey), heavy] as const;
  });
  return JSON.stringify({
    startTime: plan.startTimeSeconds,
    protocolConsts: { k: plan.k, protocolMagic: plan.magic, vssMinTTL: 2, vssMaxTTL: 6 },
    blockVersionData: {
      scriptVersion: 0,
      slotDuration: plan.slotDurationMs.toString(),
      maxBlockSize: '2000000',
      maxHeaderSize: '2000000',
      maxTxSize: '4096',
      maxProposalSize: '700',
      mpcThd: '20000000000000',
      heavyDelThd: '300000000000',
      updateVoteThd: '1000000000000',
      updateProposalThd: '100000000000000',
      updateImplicit: '10000',
      softforkRule: { initThd: '900000000000000', minThd: '600000000000000', thdDecrement: '50000000000000' },
      txFeePolicy: { summand: '155381000000000', multiplier: '43946000000' },
      unlockStakeEpoch: '18446744073709551615',
    },
    bootStakeholders: Object.fromEntries(makers.map(([name]) => [name, 1])),
    heavyDelegation: Object.fromEntries(makers),
    avvmDistr: Object.fromEntries(
      plan.redeemable.map(({ key, lovelace }) => [Buffer.from(key).toString('base64url'), lovelace.toString()]),
    ),
    nonAvvmBalances: Object.fromEntries(
      plan.balances.map(({ address, lovelace }) => [base58.encode(address), lovelace.toString()]),
    ),
  });
}

/** Encodes a delegation certificate as it appears in blocks. */
export function makeCertificate(
  { genesisKey, delegate, sign }: GenesisDelegation,
  epoch: bigint,
  magic: number,
): Uint8Array {
  const signature = sign(certificateMessage(delegate, epoch, magic));
  return record(uint(epoch), blob(genesisKey), blob(delegate), blob(signature));
}

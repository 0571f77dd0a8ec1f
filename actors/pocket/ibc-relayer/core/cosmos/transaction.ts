import { create, toBinary } from '@bufbuild/protobuf';
import { secp256k1 } from '@noble/curves/secp256k1.js';
import { AuthInfoSchema, PubKeySchema, SignDocSchema, TxBodySchema, TxRawSchema } from '#chain/gen/cosmos/sdk_pb.ts';
import type { Packed } from '#chain/ibc/messages.ts';
import { feeFor, parseGasPrice } from './gas-price.ts';

const SIGN_MODE_DIRECT = 1;

export interface CosmosTransaction {
  readonly messages: readonly Packed[];
  readonly chainId: string;
  readonly accountNumber: bigint;
  readonly sequence: bigint;
  readonly gasLimit: bigint;
  /** Such as `0.025uatom`. */
  readonly gasPrice: string;
  /** The last block that may contain it. */
  readonly timeoutHeight?: bigint;
}

/** The coins that pay for this much gas, rounded up. The SDK refuses a coin of zero. */
export function feeCoins(gasLimit: bigint, gasPrice: string): { denom: string; amount: string }[] {
  const amount = feeFor(gasLimit, gasPrice);
  return amount === 0n ? [] : [{ denom: parseGasPrice(gasPrice).denom, amount: String(amount) }];
}

/** Signs with SIGN_MODE_DIRECT and returns the encoded TxRaw. */
export function signCosmosTransaction(transaction: CosmosTransaction, secretKey: Uint8Array): Uint8Array {
  const { messages, chainId, accountNumber, sequence, gasLimit, gasPrice, timeoutHeight } = transaction;
  const publicKey = {
    typeUrl: '/cosmos.crypto.secp256k1.PubKey',
    value: toBinary(PubKeySchema, create(PubKeySchema, { key: secp256k1.getPublicKey(secretKey) })),
  };
  const authInfo = create(AuthInfoSchema, {
    signerInfos: [{ publicKey, modeInfo: { single: { mode: SIGN_MODE_DIRECT } }, sequence }],
    fee: { amount: feeCoins(gasLimit, gasPrice), gasLimit },
  });
  const parts = {
    bodyBytes: toBinary(TxBodySchema, create(TxBodySchema, { messages: [...messages], timeoutHeight })),
    authInfoBytes: toBinary(AuthInfoSchema, authInfo),
  };
  const signDoc = toBinary(SignDocSchema, create(SignDocSchema, { ...parts, chainId, accountNumber }));
  // By default this hashes with SHA-256 and returns r ‖ s with a low s, as the SDK requires.
  const signature = secp256k1.sign(signDoc, secretKey);
  return toBinary(TxRawSchema, create(TxRawSchema, { ...parts, signatures: [signature] }));
}

/** The sequence that a node asks for in its error, or null if the error is about something else. */
export function expectedSequence(log: string): bigint | null {
  // The error of a message can quote a packet, whose sender could otherwise stall its whole batch.
  if (log.includes('failed to execute message')) return null;
  const found = /account sequence mismatch, expected (\d{1,19})\b/.exec(log);
  return found === null ? null : BigInt(found[1]!);
}

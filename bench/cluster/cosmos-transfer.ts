/** The workload's transfers as `MsgSend` transactions of the Cosmos SDK, for bench/peers/cosmos-sdk. */
import { hash } from 'node:crypto';
import { create, toBinary } from '@bufbuild/protobuf';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from '#chain/encoding/sizes.ts';
import * as sdk from '#chain/gen/cosmos/sdk_pb.ts';
import { NETWORK_ID, type TransferEncoder, type Workload } from './workload.ts';

const PREFIX = 'cosmos';
const ADDRESS_CHARACTERS = 45;
const DENOM = 'upokt';
/** Potoroo's default fee, and the SDK's default gas limit. */
const FEE = { amount: [{ denom: DENOM, amount: '10000' }], gasLimit: 200_000n };
const SIGN_MODE_DIRECT = 1;
/** An account's number is this plus the first 48 bits of its address. So every number is a varint of the same length. */
const FIRST_NUMBER = 2 ** 48;
const NUMBER_BYTES = 7;

/** The encodings of one sequence number, which each transfer overwrites. Encoding would cost more than signing. */
interface Template {
  readonly sequence: number;
  /** The SignDoc. It ends with the account number, and equals `bytes` up to the end of the public key. */
  readonly signed: Buffer;
  /** The TxRaw. It ends with the signature. */
  readonly bytes: Buffer;
  readonly at: Readonly<Record<'from' | 'to' | 'publicKey', number>>;
}

/** For a new chain, and a supply that starts with the first transfer: each account's sequence numbers have no gap. */
export function createCosmosEncoder(workload: Workload): TransferEncoder {
  // Bech32 is slow, and must not add to the load.
  const addresses = Array.from({ length: workload.accounts }, (_, account) =>
    toBech32(workload.address(account).toString('hex'), PREFIX),
  );
  let template = createTemplate(0);
  return {
    fill({ index, sender, recipient }) {
      const sequence = Math.floor(index / workload.accounts);
      if (sequence !== template.sequence) template = createTemplate(sequence);
      const { signed, at } = template;
      signed.write(addresses[sender]!, at.from, 'latin1');
      signed.write(addresses[recipient]!, at.to, 'latin1');
      signed.set(workload.publicKey(sender), at.publicKey);
      writeAccountNumber(signed, FIRST_NUMBER + workload.address(sender).readUIntBE(0, 6));
      return signed;
    },
    seal(_publicKey, signature) {
      const { signed, bytes, at } = template;
      signed.copy(bytes, 0, 0, at.publicKey + PUBLIC_KEY_BYTES);
      bytes.set(signature, bytes.length - SIGNATURE_BYTES);
      return { hash: hash('sha256', bytes), bytes: bytes.toString('hex') };
    },
  };
}

function writeAccountNumber(signed: Buffer, number: number): void {
  for (let left = NUMBER_BYTES, rest = number; left > 0; left--, rest = Math.floor(rest / 0x80)) {
    signed[signed.length - left] = (rest % 0x80) | (left > 1 ? 0x80 : 0);
  }
}

function createTemplate(sequence: number): Template {
  const [fromAddress, toAddress] = ['F'.repeat(ADDRESS_CHARACTERS), 'T'.repeat(ADDRESS_CHARACTERS)];
  const key = Buffer.alloc(PUBLIC_KEY_BYTES, 'K');
  const send = create(sdk.MsgSendSchema, { fromAddress, toAddress, amount: [{ denom: DENOM, amount: '1' }] });
  const messages = [{ typeUrl: '/cosmos.bank.v1beta1.MsgSend', value: toBinary(sdk.MsgSendSchema, send) }];
  const publicKey = {
    typeUrl: '/cosmos.crypto.ed25519.PubKey',
    value: toBinary(sdk.PubKeySchema, create(sdk.PubKeySchema, { key })),
  };
  const signerInfos = [{ publicKey, modeInfo: { single: { mode: SIGN_MODE_DIRECT } }, sequence: BigInt(sequence) }];
  const parts = {
    bodyBytes: toBinary(sdk.TxBodySchema, create(sdk.TxBodySchema, { messages })),
    authInfoBytes: toBinary(sdk.AuthInfoSchema, create(sdk.AuthInfoSchema, { signerInfos, fee: FEE })),
  };
  const signDoc = create(sdk.SignDocSchema, { ...parts, chainId: NETWORK_ID, accountNumber: BigInt(FIRST_NUMBER) });
  const raw = create(sdk.TxRawSchema, { ...parts, signatures: [Buffer.alloc(SIGNATURE_BYTES)] });
  const signed = Buffer.from(toBinary(sdk.SignDocSchema, signDoc));
  const at = { from: signed.indexOf(fromAddress), to: signed.indexOf(toAddress), publicKey: signed.indexOf(key) };
  return { sequence, signed, bytes: Buffer.from(toBinary(sdk.TxRawSchema, raw)), at };
}

import { createPrivateKey, type KeyObject, randomBytes, sign } from 'node:crypto';
import type { Message } from '#chain/transactions/messages.ts';
import { encodeTransaction, signedBytes } from '#chain/transactions/transaction.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import type { Kind } from '../record/run.ts';
import { type LoadAccount, loadAccounts } from './accounts.ts';
import { BATCH_TRANSFERS, RequestMix } from './mix.ts';
import type { SignedTransaction, WorkloadPlan } from './plan.ts';
import { type Binding, NONCE_CHARACTERS, TransferTemplate, toSigned } from './transfer-template.ts';

/**
 * Nodes differ by a few blocks. An expiry height that suits the highest node must not be too far ahead for the lowest.
 */
const WINDOW_MARGIN_BLOCKS = 50n;

interface Sender extends Pick<LoadAccount, 'address'> {
  readonly publicKey: Uint8Array;
  readonly key: KeyObject;
}

/** Consecutive requests. */
export interface Range {
  readonly first: number;
  readonly count: number;
  /** The latest known committed height. */
  readonly height: bigint;
}

/** Signs the transactions of a workload. Funds circulate among its accounts, so that they pay only fees. */
export class TransactionSource {
  readonly mix: RequestMix;
  readonly #plan: WorkloadPlan;
  readonly #senders: Sender[];
  readonly #window: bigint;
  /** Makes the nonces unique to this source. */
  readonly #prefix = randomBytes(6).toString('hex');
  #template: { height: bigint; transfer: TransferTemplate } | undefined;
  #nonces = 0;

  constructor(plan: WorkloadPlan) {
    this.mix = new RequestMix(plan.mix, plan.mixSeed);
    this.#plan = plan;
    this.#senders = loadAccounts(plan.seed, plan.accounts).map(toSender);
    const window = BigInt(plan.txWindowBlocks);
    this.#window = window > 2n * WINDOW_MARGIN_BLOCKS ? window - WINDOW_MARGIN_BLOCKS : (window + 1n) / 2n;
  }

  /** The account whose turn it is. */
  addressOf(turn: number): Uint8Array {
    return this.#senderOf(turn).address;
  }

  /** A transfer, whatever the mix. @param recipient replaces the next account */
  next(height: bigint, recipient?: Uint8Array): SignedTransaction {
    return this.#signTransfer(this.#nonces, height, recipient);
  }

  /** The transactions of the range in order, without its reads. */
  signRange({ first, count, height }: Range): SignedTransaction[] {
    const signed: SignedTransaction[] = [];
    for (let index = first; index < first + count; index++) {
      const [kind, turn] = [this.mix.kindOf(index), this.mix.turnOf(index)];
      if (kind === 'transfer') signed.push(this.#signTransfer(turn, height));
      else if (kind !== 'read') signed.push(this.#signOther(kind, turn, height));
    }
    return signed;
  }

  #signTransfer(turn: number, height: bigint, to = this.addressOf(turn + 1)): SignedTransaction {
    if (this.#template?.height !== height) {
      this.#template = { height, transfer: new TransferTemplate(this.#bindingOf('transfer', height)) };
    }
    const { transfer } = this.#template;
    const { address, publicKey, key } = this.#senderOf(turn);
    return transfer.seal(publicKey, sign(null, transfer.fill(address, to, this.#nextNonce()), key));
  }

  #signOther(kind: 'batch' | 'delegation' | 'vote', turn: number, height: bigint): SignedTransaction {
    const { publicKey, key } = this.#senderOf(turn);
    const unsigned = {
      message: this.#messageOf(kind, turn),
      nonce: this.#nextNonce(),
      ...this.#bindingOf(kind, height),
    };
    const signature = sign(null, signedBytes(unsigned), key);
    return toSigned(Buffer.from(encodeTransaction({ ...unsigned, publicKey, signature })));
  }

  #messageOf(kind: 'batch' | 'delegation' | 'vote', turn: number): Message {
    const signer = this.addressOf(turn);
    switch (kind) {
      case 'batch': {
        const transfer = {
          type: 'utility.MessageSend',
          from: signer,
          to: this.addressOf(turn + 1),
          amount: 1n,
        } as const;
        return { type: 'utility.MessageBatch', signer, messages: Array(BATCH_TRANSFERS).fill(transfer) };
      }
      case 'delegation': {
        const { validators, amount } = this.#plan.delegation!;
        const validator = validators[(turn % this.#senders.length) % validators.length]!;
        return { type: 'utility.MessageStakeDelegate', signer, validator, amount };
      }
      case 'vote':
        return { type: 'utility.MessageReferendumVote', signer, id: this.#plan.referendum!, option: 'abstain' };
    }
  }

  #bindingOf(kind: Kind, height: bigint): Binding {
    const maxFee = this.#plan.maxFees?.[kind];
    // A maximum fee of 0 cannot be encoded.
    const limit = maxFee === undefined ? {} : { maxFee: maxFee || 1n };
    return { networkId: this.#plan.networkId, validUntilHeight: height + this.#window, ...limit };
  }

  #senderOf(turn: number): Sender {
    return this.#senders[turn % this.#senders.length]!;
  }

  #nextNonce(): string {
    return this.#prefix + (this.#nonces++).toString(36).padStart(NONCE_CHARACTERS - this.#prefix.length, '0');
  }
}

function toSender({ seed, address }: LoadAccount): Sender {
  const publicKey = publicKeyOf(seed);
  const [d, x] = [Buffer.from(seed).toString('base64url'), Buffer.from(publicKey).toString('base64url')];
  return { address, publicKey, key: createPrivateKey({ key: { kty: 'OKP', crv: 'Ed25519', d, x }, format: 'jwk' }) };
}

import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from '#chain/encoding/sizes.ts';
import {
  FROM_AT,
  KEY_AT,
  MAX_PLAIN_BYTES,
  nonceStart,
  PlainTransferReader,
  SIGNATURE_AT,
  TO_AT,
} from '#chain/transactions/plain-transfer.ts';
import type { Fees } from '../render.ts';
import type { CommittedTransfer } from './recent-transactions.ts';

/** Writes the JSON of `renderIndexed` straight from the bytes of a transfer that succeeded. */
export class TransferTemplate {
  readonly #bytes = Buffer.alloc(MAX_PLAIN_BYTES);
  readonly #reader: PlainTransferReader;
  readonly #networkJson: string;

  constructor(networkId: string) {
    this.#reader = new PlainTransferReader(this.#bytes, networkId);
    this.#networkJson = JSON.stringify(networkId);
  }

  /** Null unless it is a plain transfer. @param hash hex */
  render(hash: string, { height, index, timestamp_ms, bytes, charges }: CommittedTransfer, fees: Fees): string | null {
    if (bytes.length > MAX_PLAIN_BYTES) return null;
    this.#bytes.set(bytes);
    // The reader rounds a larger maximum fee to this.
    if (!this.#reader.read(0, bytes.length) || this.#reader.maxFee === Number.MAX_SAFE_INTEGER) return null;
    const { amount, lastHeight, signatureField } = this.#reader;
    const hex = this.#bytes.toString('hex', 0, bytes.length);
    const from = hexAt(hex, FROM_AT, ADDRESS_BYTES);
    const to = hexAt(hex, TO_AT, ADDRESS_BYTES);
    const key = hexAt(hex, signatureField + KEY_AT, PUBLIC_KEY_BYTES);
    const signature = hexAt(hex, signatureField + SIGNATURE_AT, SIGNATURE_BYTES);
    const nonce = JSON.stringify(this.#bytes.toString('latin1', nonceStart(bytes, 0), signatureField));
    const price = fees.get('message_send_fee') ?? 0n;
    const fee = String(price);
    const total = charges ? price + charges.stateGrowth + charges.serviceFee : fee;
    const position = `"height":${Number(height)},"index":${index}`;
    return (
      `{${position},"timestamp_ms":${Number(timestamp_ms)},"result_code":0,"signer_addr":"${from}` +
      `","recipient_addr":"${to}","message_type":"utility.MessageSend","error":"","payments":[{"from":"${from}` +
      `","to":"${to}","amount":"${amount}","denom":"upokt"}],"cost":{"total":"${total}","fee":"${fee}` +
      `","state_growth":"${charges?.stateGrowth ?? '0'}","service_fee":"${charges?.serviceFee ?? '0'}` +
      `"},"tx":{"hash":"${hash}",${position},"txMsg":{"fee":{"amount":"${fee}` +
      `","denom":"upokt"},"message":{"from_addr":"${from}","to_addr":"${to}","amount":"${amount}` +
      `","denom":"upokt"},"nonce":${nonce},"signature":{"public_key":"${key}","signature":"${signature}` +
      `"},"network_id":${this.#networkJson},"valid_until_height":${lastHeight}${this.#optionalFields()}}}}`
    );
  }

  #optionalFields(): string {
    const { maxFee, memoStart, memoEnd } = this.#reader;
    const memo = memoEnd === 0 ? '' : `,"memo":${JSON.stringify(this.#bytes.toString('utf8', memoStart, memoEnd))}`;
    return maxFee > 0 && Number.isFinite(maxFee) ? `${memo},"max_fee":{"amount":"${maxFee}","denom":"upokt"}` : memo;
  }
}

function hexAt(hex: string, start: number, bytes: number): string {
  return hex.slice(2 * start, 2 * (start + bytes));
}

import { toHex } from '../../chain/encoding/hex.ts';
import { transactionFee } from '../../chain/transactions/fees.ts';
import { decodeTransaction } from '../../chain/transactions/transaction.ts';
import { toJson } from './json.ts';
import { type Fees, type IndexedTransaction, renderIndexed } from './render.ts';

const TRANSFER = 'utility.MessageSend';

const coinJson = (amount: bigint): string => `{"amount":"${amount}","denom":"upokt"}`;

/** The JSON of `renderIndexed`. */
export function transactionJson(row: IndexedTransaction, fees: Fees): string {
  return transferJson(row, fees) ?? toJson(renderIndexed(row, fees));
}

/** The same text for a successful transfer, without building its objects. Null for any other transaction. */
export function transferJson(row: IndexedTransaction, fees: Fees): string | null {
  const { height, index, charges } = row;
  if (row.messageType !== TRANSFER || row.code !== 0 || charges === undefined) return null;
  const { message, nonce, publicKey, signature, networkId, validUntilHeight, memo, maxFee } = decodeTransaction(
    row.bytes,
    true,
  );
  if (message.type !== TRANSFER) return null;
  const [from, to, amount] = [toHex(message.from), toHex(message.to), String(message.amount)];
  const fee = transactionFee(message, row.bytes.length, fees);
  const { stateGrowth, serviceFee } = charges;
  const position = `"height":${height},"index":${index}`;
  return (
    `{${position},"timestamp_ms":${row.timestamp_ms},"result_code":0,"signer_addr":"${from}","recipient_addr":"${to}",` +
    `"message_type":"${TRANSFER}","error":"","payments":[{"from":"${from}","to":"${to}","amount":"${amount}","denom":"upokt"}],` +
    `"cost":{"total":"${fee + stateGrowth + serviceFee}","fee":"${fee}","state_growth":"${stateGrowth}","service_fee":"${serviceFee}"},` +
    `"tx":{"hash":"${toHex(row.hash)}",${position},"txMsg":{"fee":${coinJson(fee)},` +
    `"message":{"from_addr":"${from}","to_addr":"${to}","amount":"${amount}","denom":"upokt"},"nonce":${JSON.stringify(nonce)},` +
    `"signature":{"public_key":"${toHex(publicKey)}","signature":"${toHex(signature)}"},` +
    `"network_id":${JSON.stringify(networkId)},"valid_until_height":${validUntilHeight}` +
    `${memo === undefined ? '' : `,"memo":${JSON.stringify(memo)}`}${maxFee === undefined ? '' : `,"max_fee":${coinJson(maxFee)}`}}}}`
  );
}

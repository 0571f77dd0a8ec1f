// Prints an account's whole history as CSV, newest first. A batch has a row for each payment from or to the account.
import { Client } from 'potoroo/client';

const [url, address] = process.argv.slice(2);
if (address === undefined) {
  console.error('Usage: node export-history.mjs NODE_URL ADDRESS');
  process.exit(2);
}

const client = new Client(url);
const account = await client.resolveAddress(address);
console.log('height,hash,type,from,to,amount,denom,fee,code');
for await (const tx of client.history(account)) {
  const payments = tx.payments.filter(({ from, to }) => from === account || to === account);
  const other = { ...(tx.message.voucher ?? tx.message), from: tx.signerAddr, to: tx.recipientAddr };
  for (const [i, { from, to, amount, denom }] of (payments.length > 0 ? payments : [other]).entries()) {
    // The signer pays the fee once.
    const fee = i === 0 ? tx.fee : 0;
    console.log([tx.height, tx.hash, tx.messageType, from, to, amount, denom, fee, tx.resultCode].join(','));
  }
}

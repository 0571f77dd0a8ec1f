// Prints an account's whole history as CSV, newest first.
import { Client } from 'potoroo/client';

const [url, address] = process.argv.slice(2);
if (address === undefined) {
  console.error('Usage: node export-history.mjs NODE_URL ADDRESS');
  process.exit(2);
}

console.log('height,hash,type,from,to,amount,denom,fee,code');
for await (const tx of new Client(url).history(address)) {
  const { amount, denom } = tx.message.voucher ?? tx.message;
  const row = [
    tx.height,
    tx.hash,
    tx.messageType,
    tx.signerAddr,
    tx.recipientAddr,
    amount,
    denom,
    tx.fee,
    tx.resultCode,
  ];
  console.log(row.join(','));
}

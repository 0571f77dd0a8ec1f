// Waits until an address has received an amount of uPOKT, counting from a height. It survives restarts of the node.
import { Client } from 'potoroo/client';

const [url, address, amount, height] = process.argv.slice(2);
if (!/^\d+$/.test(amount) || !/^\d+$/.test(height)) {
  console.error('Usage: node await-payment.mjs NODE_URL ADDRESS AMOUNT FROM_HEIGHT');
  process.exit(2);
}

const filter = { recipient: address, type: 'MessageSend', from: BigInt(height) };
let received = 0n;
for await (const transfer of new Client(url).subscribe({ events: ['transaction'], ...filter })) {
  // A failed transfer is in its block too.
  if (transfer.code !== 0) continue;
  received += transfer.amount;
  console.log(`Block ${transfer.height}: ${transfer.amount} uPOKT from ${transfer.sender}`);
  if (received >= BigInt(amount)) break;
}
console.log(`Received ${received} uPOKT.`);

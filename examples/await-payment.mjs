// Waits until an address has received an amount of uPOKT, counting from a height. It survives restarts of the node.
import { Client } from 'potoroo/client';

const [url, address, amount, height] = process.argv.slice(2);
if (!/^\d+$/.test(amount) || !/^\d+$/.test(height)) {
  console.error('Usage: node await-payment.mjs NODE_URL ADDRESS AMOUNT FROM_HEIGHT');
  process.exit(2);
}

const client = new Client(url);
const recipient = await client.resolveAddress(address);
let received = 0n;
for await (const event of client.subscribe({ events: ['transaction'], recipient, from: BigInt(height) })) {
  // A batch pays others too. A failed transaction has no payments.
  for (const payment of event.payments.filter(({ to, denom }) => to === recipient && denom === 'upokt')) {
    received += payment.amount;
    console.log(`Block ${event.height}: ${payment.amount} uPOKT from ${payment.from}`);
  }
  if (received >= BigInt(amount)) break;
}
console.log(`Received ${received} uPOKT.`);

// Sends uPOKT from the account of a mnemonic, then proves the recipient's balance without trusting the node.
import { readFileSync } from 'node:fs';
import { Client, messages, parseGenesis, signerFromMnemonic, trustGenesis } from 'potoroo/client';

const [url, genesisFile, mnemonicFile, to, amount] = process.argv.slice(2);
if (!/^\d+$/.test(amount)) {
  console.error('Usage: node transfer.mjs NODE_URL GENESIS_FILE MNEMONIC_FILE RECIPIENT AMOUNT');
  process.exit(2);
}

const genesis = parseGenesis(readFileSync(genesisFile, 'utf8'));
const signer = signerFromMnemonic(readFileSync(mnemonicFile, 'utf8'));
const client = new Client(url, { networkId: genesis.networkId });

const message = messages.send({
  from: signer.address,
  to,
  amount: BigInt(amount),
  addressPrefix: await client.addressPrefix(),
});

// It refuses a recipient at which the tokens would be lost.
const sent = await client.send(signer, message);
console.log(`Transaction ${sent.hash} is in block ${sent.height}. The fee was ${sent.fee} uPOKT.`);

const balance = await client.verifiedBalance(to, trustGenesis(genesis), { minHeight: sent.height });
console.log(`The validators have signed that ${to} has ${balance.amount} uPOKT.`);

// Keeps the books of an exchange: the balance of each wallet, and what each customer has deposited.
// Customers pay the first wallet, with their customer number as the memo. The program can be killed at any time.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { Client } from 'potoroo/client';

/** A reward or a refund also raises a balance, but nobody has deposited it. */
const DEPOSIT_REASONS = ['transfer', 'dao_payment', 'ibc_receive'];
const CUSTOMER_NUMBER = /^\d{1,12}$/;
/** The changes of this many blocks are held in memory while catching up. */
const STEP_BLOCKS = 10_000n;

const [urls, file, ...addresses] = process.argv.slice(2);
if (addresses.length === 0) {
  console.error('Usage: node exchange-books.mjs NODE_URL[,NODE_URL…] BOOKS_FILE DEPOSIT_ADDRESS [OTHER_ADDRESS…]');
  process.exit(2);
}

const client = new Client(urls.split(','));
const wallets = [...new Set(await Promise.all(addresses.map((address) => client.resolveAddress(address))))];
const books = load();
if (String(Object.keys(books.balances)) !== String(wallets)) throw new Error(`${file} belongs to other wallets.`);

await catchUp();
await reconcile();
await follow();

/** `height` is the last block that is booked. The genesis balances have height 0. */
function load() {
  const revive = (_, value) => (typeof value === 'string' ? BigInt(value) : value);
  if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8'), revive);
  return { height: -1n, balances: Object.fromEntries(wallets.map((wallet) => [wallet, 0n])), customers: {} };
}

/** The height and the amounts change together or not at all. In a database, this is one transaction. */
function save(height) {
  books.height = height;
  const json = JSON.stringify(books, (_, value) => (typeof value === 'bigint' ? String(value) : value));
  writeFileSync(`${file}.new`, json, { flush: true });
  renameSync(`${file}.new`, file);
}

/** Books all changes up to the end of a block. */
function book(changes, lastHeight) {
  const lines = [];
  for (const change of changes) {
    const { height, address, amount, reason, memo } = change;
    books.balances[address] += amount;
    lines.push(`Block ${height}: ${address} has ${books.balances[address]} uPOKT after ${reason} of ${amount}`);
    if (!isDeposit(change)) continue;
    const customer = CUSTOMER_NUMBER.test(memo ?? '') ? memo : 'unknown';
    books.customers[customer] = (books.customers[customer] ?? 0n) + amount;
    lines.push(`Block ${height}: customer ${customer} deposited ${amount} uPOKT`);
  }
  save(lastHeight);
  for (const line of lines) console.log(line);
}

function isDeposit({ address, amount, reason, counterparty }) {
  return address === wallets[0] && amount > 0n && DEPOSIT_REASONS.includes(reason) && !wallets.includes(counterparty);
}

/** Reads the past by account, which skips the blocks that do not concern the wallets. */
async function catchUp() {
  const latest = await client.height();
  // `toHeight` must be 1 or more.
  if (latest === 0n) throw new Error('The chain has no block yet.');
  while (books.height < latest) {
    const fromHeight = books.height + 1n;
    const toHeight = fromHeight + STEP_BLOCKS < latest ? fromHeight + STEP_BLOCKS : latest;
    const changes = [];
    for (const address of wallets) {
      for await (const change of client.balanceChanges({ address, fromHeight, toHeight })) changes.push(change);
    }
    book(changes, toHeight);
  }
}

async function reconcile() {
  for (const wallet of wallets) {
    const [booked, actual] = [books.balances[wallet], await client.balance(wallet, { height: books.height })];
    if (booked !== actual) throw new Error(`${wallet} has ${actual} uPOKT, but the books say ${booked}.`);
  }
  console.log(`The books equal the chain at height ${books.height}.`);
}

/** The `block` event ends each height, so the books also advance while the wallets are idle. */
async function follow() {
  const changes = [];
  const events = client.subscribe({ events: ['balance_change', 'block'], address: wallets, from: books.height + 1n });
  for await (const event of events) {
    if (event.event === 'block') book(changes.splice(0), event.height);
    else changes.push(event);
  }
}

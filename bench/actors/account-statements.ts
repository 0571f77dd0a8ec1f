/** What a user of piscina would write by hand in place of account.ts. */
import { DatabaseSync } from 'node:sqlite';
import { workerData } from 'piscina';

type Deposit = [key: string, amount: number];

const { file, flush } = workerData as { file: string; flush: boolean };
const database = new DatabaseSync(file);
database.exec(`
  PRAGMA journal_mode = WAL; PRAGMA synchronous = ${flush ? 'FULL' : 'NORMAL'}; PRAGMA fullfsync = ${flush};
  CREATE TABLE accounts (key TEXT PRIMARY KEY, balance INTEGER) WITHOUT ROWID`);
const add = database.prepare(
  'INSERT INTO accounts VALUES (?, ?) ON CONFLICT DO UPDATE SET balance = balance + excluded.balance RETURNING balance',
);
const [begin, commit] = [database.prepare('BEGIN IMMEDIATE'), database.prepare('COMMIT')];
const waiting: [Deposit, (balance: number) => void][] = [];

/** One statement, and so one commit. */
export function deposit([key, amount]: Deposit): number {
  return add.all(key, amount)[0]!.balance as number;
}

/** One commit for all the calls that have arrived. */
export function depositInGroup(call: Deposit): Promise<number> {
  if (waiting.length === 0) setImmediate(commitGroup);
  return new Promise((resolve) => waiting.push([call, resolve]));
}

function commitGroup(): void {
  const group = waiting.splice(0);
  begin.run();
  const balances = group.map(([call]) => deposit(call));
  commit.run();
  for (const [at, [, resolve]] of group.entries()) resolve(balances[at]!);
}

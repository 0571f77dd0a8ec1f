import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#runtime/random.ts';
import { MAX_AMOUNT } from '../encoding/amounts.ts';
import { fromHex, toHex } from '../encoding/hex.ts';
import { IBC_POOLS, POOL_DAO } from '../state/pools.ts';
import { type GenesisLists, NO_LISTS } from './genesis.ts';
import { readPlainStateLines } from './plain-state-lines.ts';
import { decodeStateLines, decodeWithSchema, encodeStateLines } from './state-file.ts';

const random = seededRandom(1n);
const below = (limit: number): number => Math.floor(random.fraction() * limit);
const pick = <T>(values: readonly T[]): T => values[below(values.length)]!;

const [A, B] = ['ab'.repeat(20), '01'.repeat(20)];
const account = (address: string, amount: unknown): string => `${JSON.stringify(['accounts', { address, amount }])}\n`;
const delegation = (delegator: string, validator: string, shares: unknown): string =>
  `${JSON.stringify(['delegations', { delegator, validator, shares }])}\n`;
const PLAIN = account(A, '0') + delegation(A, B, '7');
const LISTS: GenesisLists = {
  ...NO_LISTS,
  accounts: [{ address: fromHex(A), amount: 0n }],
  delegations: [{ delegator: fromHex(A), validator: fromHex(B), shares: 7n }],
};

function outcomeOf(decode: (text: string) => GenesisLists, text: string): unknown {
  try {
    return decode(text);
  } catch (error) {
    return error;
  }
}

function assertSameAsSchema(text: string): void {
  assert.deepEqual(outcomeOf(decodeStateLines, text), outcomeOf(decodeWithSchema, text), JSON.stringify(text));
}

function randomLine(): string {
  const address = (): string => toHex(random.bytes(20));
  const amount = String(BigInt(`0x${toHex(random.bytes(1 + below(15)))}`) + 1n);
  return below(2) === 0 ? account(address(), amount) : delegation(address(), address(), amount);
}

test('the lines of an export take the fast path', () => {
  assert.equal(encodeStateLines(LISTS), PLAIN);
  assert.deepEqual(readPlainStateLines(PLAIN), LISTS);
  const text = Array.from({ length: 200 }, randomLine).join('');
  assert.deepEqual(readPlainStateLines(text), decodeWithSchema(text));
});

test('an entry that a node would refuse is not written', () => {
  const delegations = [{ delegator: POOL_DAO, validator: fromHex(B), shares: 1n }];
  assert.throws(() => encodeStateLines({ ...LISTS, delegations }), { code: 'GENESIS_INVALID', message: /not a pool/ });
});

test('amounts and addresses at their limits give the values and errors of the schema', () => {
  const amounts = [0n, 1n, -1n, 10n ** 38n - 1n, 10n ** 38n, MAX_AMOUNT, MAX_AMOUNT + 1n, 10n ** 39n - 1n].map(String);
  const pools = IBC_POOLS.map(({ address }) => toHex(address));
  for (const amount of [...amounts, '', '00', '01', '1.0', '1e3', '0x1', ' 1', 1, null]) {
    assertSameAsSchema(PLAIN + account(A, amount));
    assertSameAsSchema(PLAIN + delegation(A, B, amount));
  }
  for (const address of [...pools, A.toUpperCase(), `0x${A}`, A.slice(2), `${A}00`, '']) {
    for (const line of [account(address, '1'), delegation(address, B, '1'), delegation(B, address, '1')]) {
      assertSameAsSchema(PLAIN + line);
    }
  }
});

test('files that an editor has saved give the values and errors of the schema', () => {
  const crlf = PLAIN.replaceAll('\n', '\r\n');
  for (const text of [crlf, PLAIN.trimEnd(), `\n${PLAIN}\n`, PLAIN.replaceAll(/[,:]/g, '$& ')]) {
    assert.deepEqual(decodeStateLines(text), LISTS);
  }
  const oneLine = PLAIN.replace('\n', '');
  for (const text of ['', `\uFEFF${PLAIN}`, `\uFEFF${crlf}`, `${crlf}\r\n`, PLAIN.replaceAll('\n', '\r'), oneLine]) {
    assertSameAsSchema(text);
  }
});

test('randomly edited lines give the values and errors of the schema', () => {
  const inserts = ['', ...'019afgAF"\\,:[]{} \t\r\n\0\uFEFF\u0661', '\\u0061', ',"amount":"2"'];
  let accepted = 0;
  for (let round = 0; round < 2_000; round++) {
    const plain = randomLine() + randomLine();
    const at = below(plain.length + 1);
    const text = plain.slice(0, at) + pick(inserts) + plain.slice(at + below(2));
    assertSameAsSchema(text);
    if (readPlainStateLines(text) !== null) accepted++;
  }
  assert.ok(accepted > 100 && accepted < 1_000, `${accepted} took the fast path`);
});

/** docs/protocol/signed-text.md, from a transaction's bytes. It imports nothing of the product or its libraries. */
import { createHash, createPublicKey, verify } from 'node:crypto';

interface Field {
  readonly number: number;
  /** A varint, or the length of `content`. */
  readonly value: bigint;
  readonly content: Buffer;
  readonly encoding: Buffer;
}

const ABSENT: Field = { number: 0, value: 0n, content: Buffer.of(), encoding: Buffer.of() };
const BECH32_DIGITS = 'qpzry9x8gf2tvdw0s3jn54khce6mua7l';
const BECH32_GENERATOR = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];

/** `{format:N}` stands for field N. A line that begins with `?` is left out if its field is absent. */
const MESSAGE_LINES: Record<string, string[]> = {
  MessageSend: ['Pay: {tokens:3}', 'To: {address:2}'],
  MessageVoucherSend: ['Pay: {coins:4}', 'To: {address:2}'],
  MessageTransfer: [
    'Send to another chain: {coins:4}',
    'Channel: {word:2}',
    'Timeout in ns: {number:6}',
    'Receiver: {quoted:5}',
    '?Packet memo: {quoted:7}',
  ],
  MessageStakeDelegate: ['Delegate: {tokens:3}', 'Validator: {address:2}'],
  MessageStakeUndelegate: ['?Undelegate: {tokens:3}', '?Undelegate: {all:4}', 'Validator: {address:2}'],
  MessageStakeRedelegate: ['?Redelegate: {tokens:3}', '?Redelegate: {all:4}', 'From: {address:2}', 'To: {address:5}'],
  MessageStakeWithdraw: ['Withdraw for: {address:2}', 'Validator: {address:3}'],
  MessageReferendumVote: ['Vote: {option:3} on referendum {number:2}', '?As validator: {address:4}'],
};
const TRANSACTION_LINES = [
  'Network: {quoted:4}',
  'Maximum fee: {fee:7}',
  'Last block: {number:5}',
  '?Memo: {quoted:6}',
];

/** Null if the transaction lacks the flag, or breaks one of the rules T2 to T4. */
export function referenceText(bytes: Uint8Array, prefix: string, token: string): string | null {
  const transaction = readFields(Buffer.from(bytes));
  const any = readFields(fieldOf(transaction, 1).content);
  const type = String(fieldOf(any, 1).content).replace('type.googleapis.com/utility.', '');
  const message = readFields(fieldOf(any, 2).content);
  if (!(type in MESSAGE_LINES) || [4, 7, 8].some((number) => fieldOf(transaction, number) === ABSENT)) return null;
  if (type === 'MessageTransfer' && !/^channel-\d{1,20}$/.test(String(fieldOf(message, 2).content))) return null;

  const tokens = (amount: unknown): string => `${decimal(BigInt(String(amount)))} ${token}`;
  const denom = String(fieldOf(message, 3).content);
  const formats: Record<string, (field: Field) => string> = {
    address: ({ content }) => bech32(prefix, content),
    all: () => 'all',
    coins: ({ content }) => (denom === 'upokt' ? tokens(content) : `${content} ${denom}`),
    fee: ({ value }) => tokens(value),
    number: ({ value }) => String(value),
    option: ({ value }) => ['yes', 'no', 'abstain'][Number(value) - 1]!,
    quoted: ({ content }) => quoted(String(content)),
    tokens: ({ content }) => tokens(content),
    word: ({ content }) => String(content),
  };
  const fill = (lines: string[], fields: Field[]): string[] =>
    lines
      .filter((line) => !line.startsWith('?') || fieldOf(fields, Number(line.at(-2))) !== ABSENT)
      .map((line) =>
        line.replace('?', '').replace(/{(\w+):(\d)}/g, (_, name, n) => formats[name]!(fieldOf(fields, Number(n)))),
      );
  const unsigned = Buffer.concat(transaction.filter(({ number }) => number !== 3).map(({ encoding }) => encoding));
  const text = [
    'Potoroo transaction. This is not a login.',
    ...fill([...MESSAGE_LINES[type]!, 'Account: {address:1}'], message),
    ...fill(TRANSACTION_LINES, transaction),
    `ID: ${createHash('sha3-256').update(unsigned).digest('hex')}`,
  ].join('\n');
  return Buffer.byteLength(text) <= 1_182 ? text : null;
}

/** Rule T5. */
export function hasSignatureOver(bytes: Uint8Array, text: string): boolean {
  const [publicKey, signature] = readFields(fieldOf(readFields(Buffer.from(bytes)), 3).content);
  const key = { kty: 'OKP', crv: 'Ed25519', x: publicKey!.content.toString('base64url') };
  return verify(null, Buffer.from(text), createPublicKey({ key, format: 'jwk' }), signature!.content);
}

function decimal(amount: bigint): string {
  const places = [0, 1, 2, 4, 5, 6].find((count) => amount % 10n ** BigInt(6 - count) === 0n)!;
  const fraction = String(1_000_000n + (amount % 1_000_000n)).slice(1, 1 + places);
  return String(amount / 1_000_000n) + (places === 0 ? '' : `.${fraction}`);
}

function quoted(text: string): string {
  const escaped = encodeURIComponent(text)
    .replace(/[_!~*'()]/g, (mark) => `%${Buffer.from(mark).toString('hex').toUpperCase()}`)
    .replace(/%2C|%2F/g, decodeURIComponent)
    .replace(/%20((?:%20)*)/g, ' $1');
  return `"${escaped}"`;
}

/** BIP 173, for 20 bytes. */
function bech32(prefix: string, address: Buffer): string {
  const wordsOf = (value: bigint | number, count: number): number[] =>
    [...value.toString(32).padStart(count, '0')].map((digit) => Number.parseInt(digit, 32));
  const [letters, words] = [[...Buffer.from(prefix)], wordsOf(BigInt(`0x${address.toString('hex')}`), 32)];
  let sum = 1;
  for (const word of [
    ...letters.map((one) => one >> 5),
    0,
    ...letters.map((one) => one & 31),
    ...words,
    ...wordsOf(0, 6),
  ]) {
    const top = sum >> 25;
    sum = BECH32_GENERATOR.reduce(
      (next, term, bit) => ((top >> bit) & 1 ? next ^ term : next),
      ((sum & 0x1ffffff) << 5) ^ word,
    );
  }
  return `${prefix}1${[...words, ...wordsOf(sum ^ 1, 6)].map((word) => BECH32_DIGITS[word]).join('')}`;
}

function readFields(bytes: Buffer): Field[] {
  const fields: Field[] = [];
  let at = 0;
  const readVarint = (): bigint => {
    const byte = BigInt(bytes[at++]!);
    return byte < 128n ? byte : byte - 128n + 128n * readVarint();
  };
  while (at < bytes.length) {
    const [start, tag, value] = [at, Number(readVarint()), readVarint()];
    const content = bytes.subarray(at, tag % 8 === 2 ? at + Number(value) : at);
    at += content.length;
    fields.push({ number: tag >> 3, value, content, encoding: bytes.subarray(start, at) });
  }
  return fields;
}

function fieldOf(fields: Field[], wanted: number): Field {
  return fields.find(({ number }) => number === wanted) ?? ABSENT;
}

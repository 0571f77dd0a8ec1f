/**
 * Explains the ledger's errors to a holder. Their texts are stored with the blocks, so they cannot change: they count in
 * uPOKT, often without the unit, and name addresses in hex. The page and the command both show them through this file.
 */

export interface Wording {
  /** Writes uPOKT as whole tokens, with the token's name. */
  amount(upokt: string): string;
  /** Writes a hex address in Bech32. */
  address(hex: string): string;
}

type Rewrite = readonly [pattern: RegExp, sentence: (...amounts: string[]) => string];

/** A node puts its token's name into the unit. */
const UNIT = ' u[A-Z]{3,8}';
const HEX = '[0-9a-f]{40}';
const pattern = (source: string): RegExp => new RegExp(source, 'g');

/** Each group of a pattern is an amount. */
const SENTENCES: readonly Rewrite[] = [
  [
    pattern(`Validator ${HEX} would get (\\d+)${UNIT}, but minimum_delegation is (\\d+)`),
    (amount, minimum) => `The minimum delegation is ${minimum}, and the validator would get only ${amount}`,
  ],
  [
    pattern(`Of (\\d+)${UNIT}, at least (\\d+) and one share must remain delegated\\. Take less, or all`),
    (value, minimum) => `At least ${minimum} of the ${value} must remain delegated. Take less, or all`,
  ],
  [
    pattern(`${HEX} has no delegation to vote with\\. To vote for a validator, name it`),
    () => 'Delegate first: only staked tokens vote',
  ],
  [
    pattern(`The account has (\\d+)${UNIT}; this transaction and its pending ones need (\\d+)`),
    (balance, needed) => `The balance is ${balance}, but ${needed} are needed with fees and pending transactions`,
  ],
  [
    pattern(`the fee was paid, but the remaining (\\d+)${UNIT} do not cover (\\d+)`),
    (balance, needed) => `After the fee, the balance of ${balance} does not cover ${needed}`,
  ],
  [
    pattern('the fee was paid, but the remaining balance does not cover the amount'),
    () => 'After the fee, the balance does not cover the amount',
  ],
  [pattern(`from (\\d+) to (\\d+)${UNIT}`), (least, most) => `from ${least} to ${most}`],
  [pattern('its max_fee is (\\d+)'), (most) => `its maximum fee is ${most}`],
  [pattern('but max_deposit is (\\d+)'), (most) => `but the maximum deposit is ${most}`],
  [pattern('including (\\d+) for the'), (part) => `including ${part} for the`],
];

/** Not in quotes, where it is a user's own text. */
const AMOUNT = pattern(`(?<![\\w.,"])(\\d+)${UNIT}\\b(?!")`);
/** Not a part of a hash, a path or a quotation. */
const ADDRESS = pattern(`(?<![\\w/"'-])${HEX}(?![\\w/"'-])`);

/** Rewrites the ledger's sentences wherever they stand in a text. Other words, such as the error's code, stay. */
export function explainLedgerError(text: string, { amount, address }: Wording): string {
  const rewrite = (before: string, [form, sentence]: Rewrite): string =>
    // The groups are followed by the offset and the whole text.
    before.replace(form, (_, ...groups: string[]) => sentence(...groups.slice(0, -2).map((one) => amount(one))));
  return [...SENTENCES, [AMOUNT, (tokens) => tokens] satisfies Rewrite]
    .reduce(rewrite, text)
    .replace(ADDRESS, (hex) => address(hex));
}

/** A sentence is data, so that text from the chain stays text, and each value is rendered as it is elsewhere. */
export type Part =
  | string
  | { readonly kind: 'address'; readonly hex: string }
  /** In the smallest unit of `denom`. */
  | { readonly kind: 'amount'; readonly amount: string; readonly denom: string }
  /** Text that a user wrote. */
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'referendum'; readonly id: string }
  | { readonly kind: 'parameter'; readonly name: string; readonly value: string };

export type Phrase = readonly Part[];

/** A template whose values are parts or phrases. `false` and `undefined` add nothing. */
export function phrase(words: TemplateStringsArray, ...values: (Part | Phrase | false | undefined)[]): Phrase {
  return words.flatMap((word, index) => [word, values[index] || []].flat()).filter((part) => part !== '');
}

export const address = (hex: string): Part => ({ kind: 'address', hex });
export const text = (written: string): Part => ({ kind: 'text', text: written });
export const referendum = (id: number | string): Part => ({ kind: 'referendum', id: String(id) });

export function tokens({ amount, denom = 'upokt' }: { amount: string; denom?: string | undefined }): Part {
  return { kind: 'amount', amount, denom };
}

/** `a`, `a and b`, `a, b and c`. */
export function joinPhrases(phrases: readonly Phrase[]): Phrase {
  return phrases.flatMap((one, index) => (index === 0 ? one : [index < phrases.length - 1 ? ', ' : ' and ', ...one]));
}

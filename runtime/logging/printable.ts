/** Control characters, invisible format characters (such as bidi overrides), and line separators. */
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u;

/** The scripts in which a joiner or non-joiner is part of the spelling: the cursive and the Indic ones. */
const JOINING_SCRIPTS = 'Arab Syrc Nkoo Mong Deva Beng Guru Gujr Orya Taml Telu Knda Mlym Sinh Mymr Khmr'.split(' ');
const JOINING = `(?=[\\p{L}\\p{M}])[${JOINING_SCRIPTS.map((script) => `\\p{sc=${script}}`).join('')}]`;

/** Format characters that a reader sees the effect of. Anywhere else, they could make two texts look the same. */
const SPELLING = [
  // Within a word, or after its last sign.
  `(?<=${JOINING}\\p{M}{0,3})[\\u200c\\u200d](?=${JOINING})`,
  `(?<=(?=\\p{M})${JOINING})[\\u200c\\u200d]`,
  // Between the parts of an emoji.
  '(?<=\\p{Extended_Pictographic}[\\ufe0f\\p{Emoji_Modifier}]?)\\u200d(?=\\p{Extended_Pictographic})',
  // The flags of England, Scotland and Wales. Other tags can carry hidden text.
  '\u{1f3f4}\u{e0067}\u{e0062}(?:\u{e0065}\u{e006e}\u{e0067}|\u{e0073}\u{e0063}\u{e0074}|\u{e0077}\u{e006c}\u{e0073})\u{e007f}',
];

/** Built on first use: few processes ever meet such a character. */
let spellingOrInvisible: RegExp | undefined;

/** Replaces each character that could hide or reorder text. The page uses this too, with its own escapes. */
export function replaceInvisible(text: string, replace: (character: string) => string): string {
  if (!INVISIBLE.test(text)) return text;
  spellingOrInvisible ??= new RegExp(`(${SPELLING.join('|')})|${INVISIBLE.source}`, 'gu');
  return text.replace(spellingOrInvisible, (character, spelling?: string) => spelling ?? replace(character));
}

/**
 * Makes untrusted text safe for one line of a terminal: every character that could move the cursor, start a line or
 * reorder text becomes a `\uXXXX` escape. These are JSON's escapes, so a line of compact JSON keeps its value.
 */
export function printable(text: string): string {
  return replaceInvisible(text, (character) =>
    character === '\t' ? character : character.split('').map(escapeCodeUnit).join(''),
  );
}

export function escapeCodeUnit(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

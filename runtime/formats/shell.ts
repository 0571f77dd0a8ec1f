/** What a terminal would not show, or would not paste back unchanged. */
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/** Quotes one word of a command that is printed to be pasted. The result is one line of visible text. */
export function shellWord(word: string): string {
  if (/^[\w./-][\w./=@+-]*$/.test(word)) return word;
  if (word.search(INVISIBLE) < 0) return `'${word.replaceAll("'", "'\\''")}'`;
  // An interactive bash takes \' for the end of the quotes when it looks for !.
  const escaped = word.replaceAll('\\', '\\\\').replaceAll("'", '\\x27');
  return `$'${escaped.replace(INVISIBLE, (character) => encodeURIComponent(character).replaceAll('%', '\\x'))}'`;
}

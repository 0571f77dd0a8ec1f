export const SERVICE_ID = /^[0-9A-Za-z]{4}$/;

/** C0, DEL, C1, line and paragraph separators, and the bidirectional marks, overrides and isolates. */
const CONTROL_CHARACTER = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/u;

/** True if a PostgreSQL `text` column can hold the text: it cannot hold NUL. */
export function isStorableText(text: string): boolean {
  return !text.includes('\0');
}

/** True if the text could move the cursor, change colours or reorder what is displayed around it. */
export function hasControlCharacter(text: string): boolean {
  return CONTROL_CHARACTER.test(text);
}

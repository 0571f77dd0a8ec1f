import { type PinnedText, pinText } from '../pinned-text.ts';

/** A pinned text of any length that needs no file. */
export function keptText(text: string): PinnedText {
  return { ...pinText({ name: 'test', code: 'FILE_UNUSABLE', maxBytes: 0 }, text), text };
}

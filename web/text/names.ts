/** Whether a name contains a search term. Case, accents, spaces and invisible characters do not count, so imitations match too. */
export function isNameMatch(name: string, term: string): boolean {
  const wanted = fold(term);
  return wanted !== '' && fold(name).includes(wanted);
}

/** Upper case has one form for ß and ss, and for both Greek sigmas. */
function fold(text: string): string {
  return text
    .normalize('NFKD')
    .toUpperCase()
    .replaceAll(/[\s\p{M}\p{Default_Ignorable_Code_Point}]/gu, '');
}

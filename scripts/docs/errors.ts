import { findModules, GENERATED, markdownTable } from './modules.ts';

/** An entry of a *_ERRORS constant. */
interface Listing {
  readonly directory: string;
  readonly code: string;
  readonly text: string;
}

const HTTP_STATUS = / \(\d{3}\)/;

/** Lists every error code once, under the first module that exports it in a *_ERRORS constant. */
export async function errorsReference(built: string): Promise<string> {
  const listings = (await findModules(built, /errors\.js$/)).flatMap(({ directory, exports }) =>
    Object.entries(exports)
      .filter(([name]) => name.endsWith('_ERRORS'))
      .flatMap(([, codes]) => Object.entries(codes as Record<string, string>))
      .map(([code, text]) => ({ directory, code, text })),
  );
  const directories = new Set(listings.map(({ directory }) => directory));
  return `${GENERATED}# Error codes

Every error has a code, a message that says what to do, and optional data. Codes are stable, so scripts can depend on
them. Messages may change. A number in parentheses is the HTTP status.

${[...directories].map((directory) => formatSection(directory, listings)).join('\n')}`;
}

function formatSection(directory: string, listings: readonly Listing[]): string {
  const rows: string[][] = [];
  const above: string[] = [];
  for (const listing of listings.filter((one) => one.directory === directory)) {
    const same = listings.filter(({ code }) => code === listing.code);
    if (same[0] === listing) rows.push([`\`${listing.code}\``, joinMeanings(same)]);
    else above.push(`\`${listing.code}\``);
  }
  const note = above.length === 0 ? '' : `\nAlso these, which are described above: ${above.join(', ')}.\n`;
  return `## ${directory}\n\n${markdownTable(['code', 'meaning'], rows)}\n${note}`;
}

/** An HTTP server has its own text for a code that it passes on. Often that only adds the status. */
function joinMeanings(same: readonly Listing[]): string {
  const distinct = same.filter(
    (one) => !same.some(({ text }) => text !== one.text && text.replace(HTTP_STATUS, '') === one.text),
  );
  return distinct.map(({ directory, text }, at) => (at === 0 ? text : `In \`${directory}\`: ${text}`)).join(' ');
}

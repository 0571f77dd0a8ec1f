import { RESULT_CODES } from '#actors/pocket/utility/core/ledger/result-codes.ts';
import { findModules, GENERATED, markdownTable } from './modules.ts';

/** An entry of a *_ERRORS constant. */
interface Listing {
  readonly directory: string;
  readonly code: string;
  readonly text: string;
}

type Group = readonly [title: string, seenIn: string, directories: RegExp];

const RESULTS = 'Result codes';
/** A module belongs to the first group that matches its directory. */
const GROUPS: readonly Group[] = [
  ['HTTP API', "A node's error responses", /pocket\/rpc$/],
  ['Client library', 'Programs, extensions, the explorer, and commands that call a node', /client$|extensions$|^web/],
  [
    'Commands and keys',
    'The output of a command, or of a node that does not start',
    /^cli|^config|^load|keys$|io\/http$/,
  ],
  ['Chain data', 'Checks of a genesis file, a proof, a block or a snapshot', /^chain$/],
  ['Running a node', "A node's log and health", /pocket\/(consensus|p2p|persistence|signer|utility)|telemetry|libp2p/],
  ['Kubernetes', "The operator's log and events", /^operator/],
  ['Gateway', "A gateway's responses and log", /gateway/],
  ['Servicer and fisherman', 'Refused relays, and the logs of both roles', /servicer|miner|fisherman|valkey/],
  ['IBC', "The relayer's log, and acknowledgements", /ibc/],
  ['Byron', 'A Byron node or proxy', /byron/],
  ['Actors and internals', 'Crash reports, and programs that use the actor library', /./],
];

const HTTP_STATUS = / \(\d{3}\)/;

const groupOf = ({ directory }: Listing): number => GROUPS.findIndex(([, , pattern]) => pattern.test(directory));
const linkTo = (title: string): string => `[${title}](#${title.toLowerCase().replaceAll(' ', '-')})`;

/** Lists every error code once: among the result codes, or else in the first group that has it. */
export async function errorsReference(root: string): Promise<string> {
  const listings = (await findModules(root, /errors\.ts$/))
    .filter(({ directory }) => !directory.endsWith('/testing'))
    .flatMap(({ directory, exports }) =>
      Object.entries(exports)
        .filter(([name]) => name.endsWith('_ERRORS'))
        .flatMap(([, codes]) => Object.entries(codes as Record<string, string>))
        .map(([code, text]) => ({ directory, code, text })),
    )
    .sort((a, b) => groupOf(a) - groupOf(b));
  const index = [[RESULTS, 'A transaction that is rejected, or fails in its block'] as const, ...GROUPS];
  return `${GENERATED}# Error codes

Every error has a code, a message that says what to do, and optional data. Codes are stable, so scripts can depend on
them. Messages may change. A number in parentheses is the HTTP status.

${markdownTable(
  ['Codes', 'Where you see them'],
  index.map(([title, seenIn]) => [linkTo(title), seenIn]),
)}

${formatResults(listings)}
${GROUPS.map((_, group) => formatGroup(group, listings)).join('\n')}`;
}

function formatResults(listings: readonly Listing[]): string {
  const isOfLedger = ({ directory }: Listing): number => Number(/^chain|pocket\/utility/.test(directory));
  const ledgerFirst = listings.toSorted((a, b) => isOfLedger(b) - isOfLedger(a));
  const rows = Object.entries(RESULT_CODES)
    .sort(([, a], [, b]) => a - b)
    .map(([code, number]) => [
      `\`${code}\``,
      String(number),
      joinMeanings(ledgerFirst.filter((one) => one.code === code)),
    ]);
  return `## ${RESULTS}

The API gives the number as the \`code\` of a submission, and as the \`result_code\` of a committed transaction or a dry run.
0 means success. The message begins with the name. A number is never reused, but two related names can share one.

${markdownTable(['Code', 'Number', 'Meaning'], rows)}
`;
}

function formatGroup(group: number, listings: readonly Listing[]): string {
  const rows: string[][] = [];
  const above: string[] = [];
  for (const code of new Set(listings.flatMap((one) => (groupOf(one) === group ? one.code : [])).sort())) {
    const same = listings.filter((one) => one.code === code);
    if (code in RESULT_CODES) continue;
    if (groupOf(same[0]!) === group) rows.push([`\`${code}\``, joinMeanings(same)]);
    else above.push(`\`${code}\``);
  }
  const note = above.length === 0 ? '' : `\nAlso these, which are described above: ${above.join(', ')}.\n`;
  return `## ${GROUPS[group]![0]}\n\n${markdownTable(['Code', 'Meaning'], rows)}\n${note}`;
}

/** An HTTP server has its own text for a code that it passes on. Often that only adds the status. */
function joinMeanings(same: readonly Listing[]): string {
  const distinct = same.filter(
    (one) => !same.some(({ text }) => text !== one.text && text.replace(HTTP_STATUS, '') === one.text),
  );
  return distinct.map((one, at) => (at === 0 ? one.text : `_${GROUPS[groupOf(one)]![0]}:_ ${one.text}`)).join(' ');
}

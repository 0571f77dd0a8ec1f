import { formatTokens } from '#api/text/amounts.ts';
import { explainLedgerError } from '#api/text/ledger-errors.ts';
import { HEX_ADDRESS, toBech32 } from '#chain/encoding/address-text.ts';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import { confirm, note } from '../../terminal/terminal.ts';
import { listPlaces } from '../../terminal/warnings.ts';
import { allowancesFor, explainMismatch, type Finding, type PlacedHazard, splitByAllowances } from './findings.ts';
import { allowancesOf, type ReviewFlags } from './options.ts';

/**
 * Returns only if each hazard is named in an option or confirmed on a terminal. The form of the output and `--yes` can
 * take the question away, but never answer it.
 * @param prefix of the network's addresses
 * @throws the code of the first hazard that remains. `data.allow` has the allowances for all that remain
 */
export async function refuseHazards(
  hazards: readonly PlacedHazard[],
  flags: ReviewFlags,
  prefix: string,
): Promise<void> {
  const given = allowancesOf(flags);
  const { allowed, open } = splitByAllowances(hazards, given);
  const address = addressFormat(hazards, prefix);
  const describe = (finding: Finding): string => describeFinding(finding, address);
  for (const finding of allowed) note(`allowed ${finding[0].code}: ${describe(finding)}`);
  const [first] = open;
  if (first === undefined) return;
  const lines = open.map((finding) => `hazard ${finding[0].code}: ${describe(finding)}. ${finding[0].remedy}`);
  const canAsk = process.stdin.isTTY && process.stderr.isTTY && !flags.yes && !flags.json && !flags.dryRun;
  // Nobody at a terminal means to pay for a failure.
  const asks = canAsk && !open.some(([{ code }]) => code === 'TX_REFUSED');
  note(asks ? lines : lines.slice(1));
  if (asks && (await confirm('Go on anyway?'))) return;
  const spell = (part: string): string => (HEX_ADDRESS.test(part) ? address(part) : part);
  const allow = [...new Set(open.flatMap(allowancesFor))].map((one) => one.split(':').map(spell).join(':'));
  const options = allow.map((one) => (one === 'TX_REFUSED' ? '--allow-failure' : `--allow ${one}`));
  const sentences = [
    describe(first),
    first[0].remedy,
    'Nothing was done',
    ...new Set(open.flatMap((finding) => explainMismatch(finding, given) ?? [])),
    `If you mean it, add ${options.join(' ')}`,
  ];
  throw new CodedError(first[0].code, sentences.join('. '), { allow });
}

/** Writes a hex address in Bech32, unless it is in doubt. That form of a wrong one would be pasted, and would pass. */
function addressFormat(hazards: readonly PlacedHazard[], prefix: string): (hex: string) => string {
  const doubtful = new Set(
    hazards.flatMap(({ code, address = '' }) => {
      const isWrittenOddly = code === 'ADDRESS_UNSPENDABLE' && !HEX_ADDRESS.test(address);
      return code === 'ADDRESS_UNKNOWN' || isWrittenOddly ? normalizeHex(address) : [];
    }),
  );
  return (hex) => (doubtful.has(hex) ? hex : toBech32(hex, prefix));
}

function describeFinding(finding: Finding, address: (hex: string) => string): string {
  const [{ problem }] = finding;
  const places = finding.flatMap((one) => one.place ?? one.address ?? []);
  const text = places.length === 0 ? problem : `${listPlaces(places)}: ${problem}`;
  return explainLedgerError(text, { amount: formatTokens, address });
}

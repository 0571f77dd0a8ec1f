import { formatTokens } from '#api/text/amounts.ts';
import { explainLedgerError } from '#api/text/ledger-errors.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Hazard } from '#sdk/client/review/types.ts';
import { confirm, note } from '../../terminal/terminal.ts';
import { listPlaces } from '../../terminal/warnings.ts';
import { type AllowedCode, isAllowed, type ReviewFlags } from './options.ts';

export interface PlacedHazard extends Omit<Hazard, 'code'> {
  readonly code: AllowedCode;
  /** Such as `line 7`. Default: the hazard's address, if it has one. */
  readonly place?: string;
}

/** One problem with all its places, because thousands of rows may share it. */
interface Finding {
  readonly code: AllowedCode;
  readonly problem: string;
  readonly remedy: string;
}

/**
 * Returns only if each hazard is named in an option or confirmed on a terminal. The form of the output and `--yes` can
 * take the question away, but never answer it.
 * @param prefix of the network's addresses
 * @throws the code of the first hazard that remains
 */
export async function refuseHazards(
  hazards: readonly PlacedHazard[],
  flags: ReviewFlags,
  prefix: string,
): Promise<void> {
  const findings = summarize(hazards, prefix);
  for (const { code, problem } of findings) if (isAllowed(code, flags)) note(`allowed ${code}: ${problem}`);
  const open = findings.filter(({ code }) => !isAllowed(code, flags));
  const [first] = open;
  if (first === undefined) return;
  const lines = open.map(({ code, problem, remedy }) => `hazard ${code}: ${problem}. ${remedy}`);
  const codes = new Set(open.map(({ code }) => code));
  const canAsk = process.stdin.isTTY && process.stderr.isTTY && !flags.yes && !flags.json && !flags.dryRun;
  // Nobody at a terminal means to pay for a failure.
  const asks = canAsk && !codes.has('TX_REFUSED');
  note(asks ? lines : lines.slice(1));
  if (asks && (await confirm('Go on anyway?'))) return;
  const options = [...codes].map((code) => (code === 'TX_REFUSED' ? '--allow-failure' : `--allow ${code}`));
  const message = `${first.problem}. ${first.remedy}. Nothing was done. If you mean it, add ${options.join(' ')}`;
  throw new CodedError(first.code, message);
}

function summarize(hazards: readonly PlacedHazard[], prefix: string): Finding[] {
  const byProblem = new Map<string, { hazard: PlacedHazard; places: string[] }>();
  for (const hazard of hazards) {
    const same = byProblem.get(hazard.problem) ?? { hazard, places: [] };
    const place = hazard.place ?? addressOf(hazard);
    if (place !== undefined) same.places.push(place);
    byProblem.set(hazard.problem, same);
  }
  const wording = { amount: formatTokens, address: (hex: string) => toBech32(hex, prefix) };
  return [...byProblem.values()].map(({ hazard: { code, problem, remedy }, places }) => ({
    code,
    problem: explainLedgerError(places.length === 0 ? problem : `${listPlaces(places)}: ${problem}`, wording),
    remedy,
  }));
}

/** Quotes keep an address in hex. The Bech32 form of a mistyped one would be pasted, and would pass. */
function addressOf({ code, address }: PlacedHazard): string | undefined {
  return code === 'ADDRESS_UNKNOWN' ? `"${address}"` : address;
}

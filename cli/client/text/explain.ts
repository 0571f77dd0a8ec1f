import { formatTokens } from '#api/text/amounts.ts';
import { explainLedgerError } from '#api/text/ledger-errors.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { withDates } from './dates.ts';
import { readAddressFormat } from './display.ts';

/** An error or a warning in whole tokens and Bech32, with the dates of its heights. */
export async function explain(client: NodeClient, text: string): Promise<string> {
  return withDates(
    client,
    explainLedgerError(text, { amount: formatTokens, address: await readAddressFormat(client) }),
  );
}

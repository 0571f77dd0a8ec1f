import { getEpoch } from '#api/routes/actors.ts';
import { formatTokens } from '#api/text/amounts.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { readPosition } from '../../client/position.ts';

/** The results in the receipts of `stake`. A height is that of the transaction's block, or null if it has none yet. */

export interface Parties {
  readonly delegator: string;
  readonly validator: string;
}

export async function describeUndelegation(
  client: NodeClient,
  parties: Parties,
  height: bigint | null,
): Promise<string> {
  if (height === null) return `the tokens can be withdrawn after height ${await forecastRelease(client)}`;
  const entry = await readNewEntry(client, parties, height);
  if (entry === null) return 'nothing was left to unbond';
  return `${formatTokens(entry.amount)} can be withdrawn after height ${entry.release}`;
}

export async function describeRedelegation(
  client: NodeClient,
  parties: Parties,
  height: bigint | null,
): Promise<string> {
  const share = `${(await client.params()).get('double_sign_burn_percentage')}%`;
  const entry = height === null ? null : await readNewEntry(client, parties, height);
  const kept = entry === null ? share : `${formatTokens(entry.amount)} (${share})`;
  return `${kept} stay behind, and can be withdrawn after height ${entry?.release ?? (await forecastRelease(client))}`;
}

export async function describeWithdrawal(client: NodeClient, parties: Parties, height: bigint | null): Promise<string> {
  const before = await readPosition(client, parties, height === null ? undefined : height - 1n);
  return `${formatTokens(before?.withdrawable ?? 0n)} paid out`;
}

async function forecastRelease(client: NodeClient): Promise<bigint> {
  const [epoch, params] = await Promise.all([client.call(getEpoch, {}), client.params()]);
  return BigInt(epoch.last_height) + BigInt(params.get('validator_unstaking_blocks') ?? 0);
}

async function readNewEntry(
  client: NodeClient,
  parties: Parties,
  height: bigint,
): Promise<{ amount: bigint; release: bigint } | null> {
  const entry = (await readPosition(client, parties, height))?.entries.at(-1);
  return entry === undefined ? null : { amount: entry.amount, release: entry.releaseHeight };
}

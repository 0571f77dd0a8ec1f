import { type Block, type BlockSummary, listBlocks } from '#api/routes/blocks.ts';
import { getRetention } from '#api/routes/node.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

type Row = [name: string, value: string];

const HEADER_FIELDS = [
  'height',
  'network_id',
  'timestamp',
  'block_hash',
  'state_hash',
  'parent_hash',
  'proposer_addr',
  'beacon',
] as const;

/** The text of `query block`. */
export async function showBlock({ block, commit_cert }: Block, client: NodeClient): Promise<Row[]> {
  const { block_header: header, transactions } = block;
  const rows: Row[] = [
    ...HEADER_FIELDS.flatMap((name): Row[] => (header[name] === undefined ? [] : [[name, String(header[name])]])),
    ['transactions', String(transactions.length)],
  ];
  if (commit_cert === null) return rows;
  const summary = await unlessUnavailable(readSummary(client, header.height));
  const signers = summary?.signers ?? commit_cert.threshold_sig.signatures.map(({ address }) => address);
  const missed = summary?.missed ?? null;
  return [
    ...rows,
    ['round', String(commit_cert.round)],
    ...listRows('signers', signers),
    ...listRows('missed', missed ?? ['unknown: the next block decides']),
  ];
}

/** Only the list of blocks has the votes of the next header. Null if pruning has moved its pages meanwhile. */
async function readSummary(client: NodeClient, height: number): Promise<BlockSummary | null> {
  const { blocks_from } = await client.call(getRetention);
  const { blocks } = await client.call(listBlocks, { page: height - blocks_from + 1, per_page: 1, sort: 'asc' });
  return blocks.find((one) => one.height === height) ?? null;
}

function listRows(name: string, [first = 'none', ...others]: readonly string[]): Row[] {
  return [[name, first], ...others.map((value): Row => ['', value])];
}

/**
 * Measures single-threaded validation of stored Byron blocks, in bulk and one by one, compared with gouroboros on the
 * same files. The two alternate, so that background load affects both equally.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeBlock } from '#actors/byron/chain/block.ts';
import { splitBlocks } from '#actors/byron/chain/block-stream.ts';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { Ledger } from '#actors/byron/ledger/core/ledger.ts';
import { replay } from '#actors/byron/ledger/core/replay.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { goProgram } from '../support/go-program.ts';
import { describeMachine, today, writeResult } from '../support/measure.ts';
import { checkFile, parseOptions, UsageError } from '../support/options.ts';
import { ownCpuUs } from '../support/processes.ts';
import { table } from '../support/table.ts';
import { startPeer } from './gouroboros.ts';
import { ACCOUNTS, type ChainFiles, makeChain } from './synthetic-chain.ts';

/** The number of main blocks in mainnet's first epoch. */
const EPOCH_BLOCKS = 21_591;
const PAYING_BLOCKS = 100;
const PAYMENTS = 50;

const flags = parseOptions({
  /** Stored blocks of a public network, starting with its first block. */
  blocks: undefined,
  genesis: undefined,
  /** The fastest pass counts. */
  passes: 9,
});
if ((flags.blocks === undefined) !== (flags.genesis === undefined))
  throw new UsageError('give both --blocks and --genesis, or neither');
for (const name of ['blocks', 'genesis'] as const) if (flags[name] !== undefined) checkFile(name, flags[name]);

/** CPU time in µs per block, or per transaction if the blocks have any. */
interface Row {
  readonly chain: string;
  readonly blocks: number;
  readonly transactions: number;
  readonly in_bulk_us: number;
  readonly one_by_one_us: number;
  /** Undefined without Go. */
  readonly gouroboros_us: number | undefined;
}

const peer = goProgram('gouroboros', 'gouroboros');
const directory = temporaryDirectory();

function files(name: string, { genesis, blocks }: ChainFiles): [genesis: string, blocks: string] {
  const paths: [string, string] = [join(directory, `${name}.json`), join(directory, `${name}.chunk`)];
  writeFileSync(paths[0], genesis);
  writeFileSync(paths[1], blocks);
  return paths;
}

async function measure(name: string | undefined, genesisFile: string, blocksFile: string): Promise<Row> {
  const genesis = readGenesis(readFileSync(genesisFile, 'utf8'));
  const chain = name ?? (genesis.addressMagic === undefined ? 'the main network' : `network ${genesis.magic}`);
  const [first, ...blocks] = splitBlocks(new Uint8Array(readFileSync(blocksFile)), true);
  const own = (apply: (ledger: Ledger) => void) => async (): Promise<number> => {
    const ledger = new Ledger(genesis);
    replay(ledger, [first as Uint8Array]);
    const start = ownCpuUs();
    apply(ledger);
    return ownCpuUs() - start;
  };
  const other = peer === null ? undefined : startPeer(peer, genesisFile, blocksFile);
  const candidates = [
    own((ledger) => replay(ledger, blocks)),
    own((ledger) => {
      for (const block of blocks) replay(ledger, [block]);
    }),
    ...(other ? [other.pass] : []),
  ];
  const least = candidates.map(() => Number.POSITIVE_INFINITY);
  for (let pass = 0; pass < flags.passes; pass++)
    for (const [i, candidate] of candidates.entries()) least[i] = Math.min(least[i] as number, await candidate());
  other?.end();
  const transactions = blocks.map(decodeBlock).flatMap((one) => (one.kind === 'main' ? one.transactions : [])).length;
  const [inBulkUs, oneByOneUs, gouroborosUs] = least.map((us) => us / (transactions || blocks.length));
  return {
    chain,
    blocks: blocks.length,
    transactions,
    in_bulk_us: inBulkUs,
    one_by_one_us: oneByOneUs,
    gouroboros_us: gouroborosUs,
  } as Row;
}

function tableOf(rows: readonly Row[]): string {
  const beside = ({ gouroboros_us }: Row, us: number): string =>
    gouroboros_us === undefined ? us.toFixed(1) : `${us.toFixed(1)} (${(gouroboros_us / us).toFixed(1)} ×)`;
  const lines = rows.map((row) => [
    row.chain,
    row.transactions > 0 ? `${row.transactions} transactions` : `${row.blocks} blocks`,
    row.gouroboros_us?.toFixed(1) ?? '–',
    beside(row, row.in_bulk_us),
    beside(row, row.one_by_one_us),
  ]);
  return table(['CPU time each, µs', '', 'gouroboros', 'Potoroo, in bulk', 'Potoroo, block by block'], lines);
}

const epoch = files('epoch', makeChain(EPOCH_BLOCKS, 0));
const memoryScript = join(import.meta.dirname, 'memory.ts');
const { objects, memory_mb } = JSON.parse(
  execFileSync(process.execPath, [memoryScript, ...epoch], { encoding: 'utf8' }),
);
const rows: Row[] = [];
if (flags.blocks && flags.genesis) rows.push(await measure(undefined, flags.genesis, flags.blocks));
rows.push(await measure('an epoch of empty blocks', ...epoch));
rows.push(await measure('payments', ...files('payments', makeChain(PAYING_BLOCKS, PAYMENTS))));
const legend = 'The figures in brackets are the speedup over gouroboros.\n\n';
const text = `# Byron

\`npm run bench -- byron\` on ${describeMachine()}; ${today()}.

${tableOf(rows)}
${peer === null ? '' : legend}After validating ${objects} objects of a network with ${ACCOUNTS} accounts, the process uses ${memory_mb} MB of memory.
`;
if (peer !== null && flags.blocks) writeResult(flags.out, 'byron', { rows, objects, memory_mb }, text);
else process.stdout.write(text);

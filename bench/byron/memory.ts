/** Validates stored blocks in an otherwise idle process and prints its memory usage: `memory.js GENESIS BLOCKS`. */
import { readFileSync } from 'node:fs';
import { splitBlocks } from '#actors/byron/chain/block-stream.ts';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { Ledger } from '#actors/byron/ledger/core/ledger.ts';
import { replay } from '#actors/byron/ledger/core/replay.ts';

const [genesis, blocks] = process.argv.slice(2) as [string, string];
const ledger = new Ledger(readGenesis(readFileSync(genesis, 'utf8')));
const objects = replay(ledger, splitBlocks(new Uint8Array(readFileSync(blocks)), true));
process.stdout.write(JSON.stringify({ objects, memory_mb: Math.round(process.memoryUsage.rss() / 1e6) }));

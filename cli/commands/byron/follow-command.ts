import { InvalidArgumentError } from 'commander';
import { decodeBlock } from '#actors/byron/chain/block.ts';
import { readGenesisFile } from '#actors/byron/genesis-file.ts';
import { followChain } from '#actors/byron/network/client.ts';
import type { Point } from '#actors/byron/storage/protocol.ts';
import { toHex } from '#wasm/bytes.ts';
import { Command } from '../../command.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';

interface Flags {
  genesis: string;
  from?: Point;
  count?: number;
  json: boolean;
}

export function followCommand(): Command {
  return new Command('follow')
    .description('Stream new blocks from a local node, across forks and node restarts')
    .argument('<socket>', "the node's Unix socket")
    .requiredOption('--genesis <file>', "the network's genesis file, as published")
    .option('--from <point>', 'start after this block: SLOT.HASH or origin (default: the tip)', pointOf)
    .option('--count <n>', 'exit after this many blocks', countOf)
    .jsonOption('print one JSON line per event')
    .notes(`
Works with any Cardano node whose chain is in the Byron era. To write your own client, see docs/reference/byron.md.
`)
    .examples(
      'potoroo byron follow node.socket --genesis genesis.json',
      'potoroo byron follow node.socket --genesis genesis.json --from origin --count 100 --json',
    )
    .action(follow);
}

async function follow(socket: string, { genesis, from, count, json }: Flags): Promise<void> {
  const { magic, k } = readGenesisFile(genesis).genesis;
  let left = count ?? Number.POSITIVE_INFINITY;
  for await (const event of followChain({ socket, magic, k, from })) {
    if (event.type === 'lost') {
      note(`waiting for the node: ${event.reason}`);
    } else if (event.type === 'rollback') {
      show({ event: 'rollback', ...positionOf(event.point) }, json);
    } else {
      const block = decodeBlock(event.bytes);
      const transactions = block.kind === 'main' ? block.transactions.length : 0;
      show({ event: 'block', block: event.blockNumber, ...positionOf(event.point), transactions }, json);
      if (--left === 0) return;
    }
  }
}

function positionOf({ slot, hash }: Point) {
  return { slot, hash: toHex(hash) };
}

function show(
  { event, ...fields }: { readonly event: string; readonly [field: string]: unknown },
  json: boolean,
): void {
  if (json) printJson({ event, ...fields });
  else print([event, ...Object.entries(fields).map(([name, value]) => `${name} ${value}`)].join('  '));
}

function pointOf(text: string): Point {
  if (text === 'origin') return { slot: 0n, hash: new Uint8Array() };
  const [, slot, hash] = /^(\d{1,18})\.([0-9a-f]{64})$/i.exec(text) ?? [];
  if (!slot || !hash) throw new InvalidArgumentError('Expected SLOT.HASH or origin.');
  return { slot: BigInt(slot), hash: new Uint8Array(Buffer.from(hash, 'hex')) };
}

function countOf(text: string): number {
  if (!/^[1-9]\d{0,14}$/.test(text)) throw new InvalidArgumentError('Expected a positive integer.');
  return Number(text);
}

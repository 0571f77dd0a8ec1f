import { existsSync, readFileSync } from 'node:fs';
import { findMiscounted } from './audit.ts';
import type { Member } from './member.ts';
import type { Network } from './network.ts';
import type { Transactions } from './transactions.ts';

const LOG_LINES = 4;
const LINE_CHARACTERS = 300;
const LISTED_TRANSFERS = 10;

/** Describes the nodes and the transfers after a failure. */
export async function diagnose(network: Network, transactions: Transactions): Promise<string[]> {
  const nodes = await Promise.all(network.members.map(describeNode));
  return [...nodes.flat(), ...network.crashes, await describeMissing(network, transactions)];
}

async function describeNode({ name, process, client, isRunning }: Member): Promise<string[]> {
  const { state, log } = process.status;
  const title = `${name} is ${state}: ${log}`;
  if (state === 'stopped' || !existsSync(log)) return [title];
  const routes = isRunning ? ['/v1/health', '/v1/consensus/state', '/v1/query/retention'] : [];
  const responses = await Promise.all(routes.map((route) => client.get(route).catch(String)));
  const lines = readFileSync(log, 'utf8').trimEnd().split('\n');
  const problems = lines.filter((line) => /"level":"(warn|error|fatal)"/.test(line));
  const shown = new Set([...responses, ...problems.slice(-LOG_LINES), ...lines.slice(-LOG_LINES)]);
  return [title, ...[...shown].map((line) => `    ${line.slice(0, LINE_CHARACTERS)}`)];
}

async function describeMissing(network: Network, { acknowledged }: Transactions): Promise<string> {
  const chains = await Promise.all(network.running.map((member) => member.readChain().catch(() => [])));
  const blocks = new Map([...network.retiredChains.values(), ...chains].flat().map((block) => [block.height, block]));
  const wrong = findMiscounted([...blocks.values()], acknowledged);
  const listed = wrong.slice(0, LISTED_TRANSFERS).map(([hash, count]) => `\n    ${hash} is in ${count} blocks`);
  return `${wrong.length} of ${acknowledged.length} acknowledged transfers are pending, lost or repeated${listed.join('')}`;
}

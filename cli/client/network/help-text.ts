import { parseArgs } from 'node:util';
import { setTokenName, withTokenName } from '#api/text/amounts.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import type { TargetFlags } from '../resolve-node.ts';
import { findToken, learnTokenOffline } from './token.ts';

/** Their help is about a new network, whatever the home belongs to. */
const NEW_NETWORK = ['genesis', 'localnet', 'kubernetes'];
const STRING = { type: 'string' } as const;

/** Help in the units of the selected network. It asks a node only if --node names one. */
export async function withNetworkUnits(help: string, args: readonly string[]): Promise<string> {
  if (NEW_NETWORK.includes(args.find((word) => word !== 'help') ?? '')) return help;
  const options = { home: STRING, dir: STRING, node: STRING, token: STRING };
  const { values } = parseArgs({ args: [...args], options, strict: false });
  const flags: TargetFlags = Object.fromEntries(
    Object.entries(values).filter(([, value]) => typeof value === 'string'),
  );
  // Help must appear even if the home cannot be read.
  if (flags.node === undefined) await learnTokenOffline(flags).catch(() => undefined);
  else setTokenName((await unlessUnavailable(findToken(flags))) ?? undefined);
  return withTokenName(help);
}

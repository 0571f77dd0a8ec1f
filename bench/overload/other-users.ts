import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { localnetLayout, readStatus } from '#local-network/files.ts';
import { BIN, outputOf } from '#test/support/command.ts';
import { type Network, reachHeight } from '../cluster/network.ts';

const PAUSE_BLOCKS = Number(PARAM_SPECS.get('validator_minimum_pause_blocks')!.defaultValue);
const FEE_FUNDS = '10pokt';

/** The seconds from the start of each command until its transaction was committed. */
export type Waits = Readonly<Record<'transfer' | 'pause' | 'unpause', number>>;

/** A holder pays the last validator, which then pauses and unpauses. @throws unless all is committed within the limit */
export async function actAsOtherUsers({ sites, validators, processes }: Network, limitMs: number): Promise<Waits> {
  const [{ home }, { url }] = [sites.at(-1)!, validators.at(-1)!];
  const layout = localnetLayout(dirname(home));
  const signal = AbortSignal.timeout(limitMs);
  const commit = async (...words: string[]): Promise<number> => {
    const beganMs = performance.now();
    await outputOf([process.execPath, BIN, ...words, '--home', home, '--wait'], { signal });
    return (performance.now() - beganMs) / 1_000;
  };
  const holder = readdirSync(layout.accounts)[0]!.replace('.json', '');
  const { address } = readStatus(layout).nodes.at(-1)!;
  const transfer = await commit(
    'account',
    'send',
    holder,
    address,
    FEE_FUNDS,
    '--keys-dir',
    layout.accounts,
    '--allow',
    'ADDRESS_OF_VALIDATOR',
  );
  const pause = await commit('validator', 'pause', 'validator');
  await reachHeight(url, (await reachHeight(url, 1, processes, limitMs)) + PAUSE_BLOCKS, processes, limitMs);
  return { transfer, pause, unpause: await commit('validator', 'unpause', 'validator') };
}

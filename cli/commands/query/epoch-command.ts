import { getEpoch } from '#api/routes/actors.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import { type QueryFlags, queryNode, withQuery } from '../../client/query-node.ts';
import { type Display, displayOf } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';

type Epoch = ResponseOf<typeof getEpoch>;

export function epochCommand(): Command {
  return withQuery(new Command('epoch'))
    .description("Show the epoch of the next block, and each validator's share of its turns and of the next epoch's")
    .examples('potoroo query epoch', 'potoroo query epoch --height 12')
    .action(async (flags: QueryFlags) => {
      const epoch = await queryNode(flags, (client, height) => client.call(getEpoch, { height }));
      if (flags.json) printJson(epoch);
      else print(formatEpoch(epoch, await displayOf(flags)));
    });
}

function formatEpoch({ number, height, last_height, seed, leaders, next_leaders }: Epoch, display: Display): string[] {
  const addresses = [...new Set([...leaders, ...next_leaders].map(({ address }) => address))].sort();
  const rows = addresses.map((address) => [
    display.address(address),
    ...weightAndShare(leaders, address),
    ...weightAndShare(next_leaders, address),
  ]);
  return [
    `epoch        ${number}`,
    `last_height  ${display.height(last_height)}, ${last_height - height} after height ${height}`,
    `seed         ${seed || 'none'}`,
    '',
    ...formatColumns([['validator', 'weight', 'share', 'next weight', 'next share'], ...rows], [0]),
  ];
}

function weightAndShare(list: Epoch['leaders'], address: string): [string, string] {
  const total = list.reduce((sum, { weight }) => sum + Number(weight), 0);
  const own = list.find((one) => one.address === address)?.weight ?? '0';
  return [own, `${((100 * Number(own)) / (total || 1)).toFixed(1)} %`];
}

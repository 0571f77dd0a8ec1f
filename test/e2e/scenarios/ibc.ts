import { programs } from '../requirements.ts';
import { preparation, type Scenario } from '../scenario.ts';
import { FIXED_SEED, IBC, pocket, SPEC_REPORTER } from './common.ts';

const ibcGo = (program: string) =>
  preparation(`ibc-go-${program}`, 'dist/test/ibc/cosmos/programs.js', 'buildProgram', program);

export const IBC_SCENARIOS: readonly Scenario[] = [
  {
    name: 'ibc-transfers',
    summary: 'Transfers between two networks, while nodes and relayers are killed',
    when: [
      ...IBC,
      'local-network/ibc/',
      'test/ibc/transfers/',
      'examples/exchange-books.mjs',
      ...pocket('rpc/io/queries/balance-changes/'),
      'docs/ibc/transfer.md',
    ],
    command: ['dist/test/ibc/transfers/main.js'],
    short: { seconds: 105, cpuSeconds: 160, args: ['--transfers', '50', '--validators', '2', ...FIXED_SEED] },
    full: { seconds: 480 },
  },
  {
    name: 'checkpoints',
    summary: 'IBC checkpoints through crashes, a change of validators and false votes',
    when: [...pocket('checkpointer/', 'utility/core/checkpoints/', 'persistence/io/checkpoints/'), 'test/checkpoints/'],
    command: [SPEC_REPORTER, 'dist/test/checkpoints/network.js'],
    short: { seconds: 125, cpuSeconds: 200 },
  },
  {
    name: 'ibc',
    summary: 'Tokens travel to and from ibc-go 8 and 10',
    when: [...IBC, 'test/ibc/cosmos/', 'test/ibc/go/', 'docs/ibc/relayer.md'],
    command: ['dist/test/ibc/cosmos/main.js'],
    short: { seconds: 140, cpuSeconds: 170, args: ['proofs', 'transfers'] },
    full: { seconds: 600 },
    needs: [programs('go')],
    prepare: [ibcGo('ics23check'), ibcGo('chain10'), ibcGo('chain8')],
  },
  {
    name: 'ibc-relayer',
    summary: 'The relayer works through faulty endpoints and with idle chains, and a client on ibc-go 10 is recovered',
    when: [...IBC, 'test/ibc/relayer/', 'test/ibc/cosmos/', 'test/ibc/go/', 'docs/ibc/recovery.md'],
    command: ['dist/test/ibc/relayer/main.js'],
    short: { seconds: 200, cpuSeconds: 200, args: ['--packets', '120', ...FIXED_SEED] },
    full: { seconds: 240 },
    needs: [programs('go')],
    prepare: [ibcGo('chain10')],
  },
  {
    name: 'recovery',
    summary: 'Two of four validators restart a chain as the manual says, and its IBC vouchers go home',
    when: [
      ...pocket('chain/genesis/', 'persistence/io/genesis/'),
      'cli/commands/genesis/',
      'test/recovery/',
      'docs/operate/restart.md',
    ],
    command: ['dist/test/recovery/main.js'],
    short: { seconds: 160, cpuSeconds: 150 },
    full: { seconds: 200, args: ['--split'] },
  },
];

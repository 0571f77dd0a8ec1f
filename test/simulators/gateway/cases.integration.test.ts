import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGatewayArgs } from './args.ts';
import { runSeed } from './batch.ts';

const DEFAULTS = '--profile chaos --chain ethereum --block-ms 2000 --backends 3 --gateways 1 --software none';
const FORKS = '--faults reorg,shorter,lag,late-index,balanced,sessions --clients filter,subscriber';
const SHORTER = '--chain ethereum --faults shorter,balanced,down,reorg --block-ms 12000';

/** Each of these runs has revealed a bug of the gateway. */
const CASES = {
  "a pruned Solana node's error is tried elsewhere":
    '--seed 1 --profile one-broken --chain solana --faults pruned --clients reader',
  "a pruned CometBFT node's error is tried elsewhere":
    '--seed 1 --profile one-broken --chain cometbft --faults pruned --clients reader',
  'a check at a backend with a late index drops no live log':
    '--seed 6 --block-ms 12000 --faults late-index,lag --clients subscriber',
  'a filter gets the logs that are indexed after its poll': '--seed 6 --faults late-index --clients filter',
  'logs from before a subscription are withdrawn': '--seed 3 --block-ms 12000 --faults reorg --clients subscriber',
  'an empty list for an unknown block hash is not cached': '--seed 6 --faults lag --clients explorer',
  'the earliest block is not cached': '--seed 6 --faults pruned --clients explorer',
  'a write keeps its result if a head arrives during its batch':
    '--seed 1 --block-ms 250 --faults none --clients batcher,subscriber',
  'a write keeps its result at a backend that is behind':
    '--seed 6 --block-ms 12000 --faults stuck,down --clients batcher',
  'a fallback URL that is behind gives no partial range':
    '--seed 1 --backends 1 --faults far-behind,outage --clients reader',
  'the finalized block does not come from a stuck backend':
    '--seed 1 --profile one-broken --faults far-behind --clients follower',
  'the latest block is served although heads overtake it':
    '--seed 1 --profile one-broken --block-ms 250 --faults none --clients subscriber,explorer',
  'a receipt from an unsealed block does not raise the height': '--seed 1 --faults unsealed --clients wallet,indexer',
  'a replaced block does not raise the height':
    '--seed 7 --profile one-broken --block-ms 12000 --faults shorter --clients explorer',
  'a null that every backend gives is the answer':
    '--seed 8 --profile one-broken --backends 6 --faults none --clients explorer',
  'the head at the start is withdrawn although it was not indexed': `--seed 64 --block-ms 2000 --backends 1 ${FORKS}`,
  "a balanced backend's node on the old branch hides no fork": `--seed 53 --block-ms 12000 --backends 10 ${FORKS}`,
  'the search for a deep fork ends': `--seed 68 --block-ms 12000 --backends 1 ${FORKS}`,
};

/** The same, with real software. Their seeds choose the other options. */
const SOFTWARE_CASES = {
  'an archive that is found during the third try is asked':
    '--seed 505 --profile direct --software nethermind,geth,reth',
  "an archive is asked after its owner's pruned node": '--seed 924 --profile direct',
  'a late archive serves the logs of an old block hash':
    '--seed 967 --profile direct --software nethermind,proxyd-4.24,geth',
  'a late archive is asked after an error without a witness':
    '--seed 1842 --profile direct --software proxyd-4.24,nethermind,geth',
  "a balanced backend's last report before an outage denies no block":
    '--seed 1430 --profile chaos --software reth,proxyd-4.24',
  "a balanced backend's node that missed a deep fork does not answer at safe":
    '--seed 2413 --profile chaos --gateways 1 --faults balanced,reorg --clients batcher,crowd --software nethermind,proxyd-4.24,geth',
  "a new safe block does not lower the height to another node's head":
    '--seed 2413 --software nethermind,proxyd-4.24,geth',
  "a branch that one owner's abandoned branch displaced returns": `--seed 18 ${SHORTER} --software nethermind,proxyd`,
  'a displaced branch returns above the announced height': `--seed 117 ${SHORTER} --software proxyd,reth,nethermind`,
  'denials count from the tries of a call': `--seed 105 ${SHORTER} --software reth,proxyd,geth`,
  'the search for an archive does not ask all servicers at once':
    '--seed 250 --profile polling --software reth,nethermind',
  'a misspelt method causes no trials': '--seed 890 --profile polling',
  'a future block beside a write is null at a balanced backend': '--seed 672811 --software proxyd-4.24',
  'the only backend that has kept a replaced block is asked for it': '--seed 672915 --software lotus',
  "an archive is asked after its owner's null without evidence": '--seed 673127 --software nethermind,geth,erigon-2',
  'an archive that was skipped for lagging is asked for an old receipt': '--seed 673952 --software proxyd-4.24',
  'a replaced block is found although a stuck backend has delayed the search': '--seed 682065 --software proxyd-4.24',
  'an answer is not cached if a later log arrives during the refresh':
    '--seed 1284 --profile chaos --chain ethereum --block-ms 2000 --faults reorg,silent,lag,down --clients subscriber --software cosmos-evm',
  'a node that has missed a fork does not answer at safe before its balancer is known':
    '--seed 678975 --software lotus',
  'state by the tag finalized has a witness': '--seed 677855 --software geth',
  'a block that few nodes of a backend have is announced': '--seed 675256 --software cosmos-evm',
  'a shorter chain cuts no range short at a backend without batches':
    '--seed 677676 --software erigon-2,proxyd-4.24,nethermind',
  'a client that joins a busy feed is told of replaced logs':
    '--seed 672668 --software proxyd-4.24,erigon-2,nethermind',
  'a client that joins a silent feed is told of replaced logs':
    '--seed 124 --profile chaos --chain ethereum --block-ms 2000 --faults reorg,silent,lag,down --clients subscriber --software geth,erigon-2,nethermind,proxyd',
  'state by the tag finalized counts as shown at a balanced backend': '--seed 703076 --software lotus',
  'a node with the announced head and an older finalized block does not answer by tag':
    '--seed 707215 --software proxyd-4.24,nethermind,proxyd',
  "a receipt counts as shown before any backend's first report": '--seed 706298 --software nethermind,proxyd-4.24',
  'a receipt counts as shown during an outage': '--seed 681853 --software lotus',
  'two stuck owners do not refute a block that others confirm': '--seed 701315 --software reth,geth,nethermind,proxyd',
  "a balanced backend's node on the old branch does not shorten the chain": '--seed 676681 --software geth,reth,proxyd',
  'an outdated hash below a canonical block does not shorten the chain':
    '--seed 707258 --software reth,nethermind,proxyd,geth',
  'the receipts of an empty block that is replaced during the call are null':
    '--seed 900690 --profile one-broken --chain ethereum',
  'they are null although a failing backend has kept the block': '--seed 900070 --profile one-broken --chain ethereum',
  'a subscription ends promptly after a reorganization that is too deep to trace': '--seed 930108',
  'a shorter branch that has grown again is not cut back by a late report': '--seed 940263',
  'a backend that lacks much older state is still asked': '--seed 941937',
  "a client that cannot join a feed gets the backend's error": '--seed 950941',
  'the search for an archive widens slowly': '--seed 910450 --chain ethereum',
  'a client on Solana follows its own payment after more than a minute': '--seed 679752',
  'a client on Solana does not follow an old transaction': '--seed 680079',
};

for (const [name, options] of Object.entries(CASES)) test(name, () => assertPasses(`${DEFAULTS} ${options}`));
for (const [name, options] of Object.entries(SOFTWARE_CASES)) test(name, () => assertPasses(options));

async function assertPasses(options: string): Promise<void> {
  const args = parseGatewayArgs(options.split(' '))!;
  const { failures, answers } = await runSeed({ args, seed: args.seeds[0] });
  assert.deepEqual(failures, []);
  assert.ok(answers > 0);
}

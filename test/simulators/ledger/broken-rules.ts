import { NETWORK } from '#actors/pocket/utility/testing/fixtures.ts';
import { paramsAfter } from '#chain/activation/activation.ts';
import { drawLeader } from '#chain/consensus/epoch-schedule.ts';
import { ABSENT_AFTER_BLOCKS } from '#chain/consensus/leader-schedule.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { RULES_SINCE } from '#chain/governance/versions.ts';
import { integerParam } from '#chain/state/param-value.ts';
import { ACL_OWNER, decodeParam } from '#chain/state/params.ts';
import { type KeyProofTerms, signKeyProof } from '#chain/transactions/key-proof.ts';
import { type Bug, epochWith, type Hook, reading, rule } from './broken/bug.ts';
import { BROKEN_HOLDER_RULES } from './broken/holder-rules.ts';
import { BROKEN_NODE_RULES } from './broken/node-rules.ts';
import { KEYS, USER } from './world/cast.ts';
import { type Chain, nextBeacon } from './world/chain.ts';
import { absentFrom, type Election, realLeader, scheduleOf, withSet } from './world/election.ts';

/** A bug for each rule of protocol versions 5 and 6. The oracle must catch them all. */
export const BROKEN_RULES = {
  'late-weights': rule('weights are fixed after their seed is known', 'short-epochs', 'epoch', {
    changes: epochWith(({ epoch }) => ({ leaders: epoch.nextLeaders })),
  }),
  'frozen-weights': rule('the weights never follow the set', 'dead-founder', 'epoch', {
    changes: epochWith(({ epoch }) => ({ nextLeaders: epoch.leaders })),
  }),
  'late-seed': rule("the seed is the beacon of the epoch's last block", 'short-epochs', 'epoch', {
    changes: epochWith(({ chain, draft }) => ({ seed: nextBeacon(chain.beacon, draft.proposer) })),
  }),
  'early-length': rule("a change in an epoch's last block sets the next one's length", 'dead-validator', 'epoch', {
    changes: epochWith(({ chain, changes }) => ({
      lastHeight: chain.height + integerParam(paramsAfter(chain.params, changes.values), 'validator_epoch_blocks'),
    })),
  }),
  'wrong-first-epoch': rule('the upgrade gives all validators the same weight', 'ambush', 'epoch', {
    changes: epochWith(({ chain, epoch }) =>
      chain.validators.epoch ? {} : { leaders: epoch.leaders.map(({ address }) => ({ address, weight: 1n })) },
    ),
  }),
  'moving-weights': rule('the weights close up when a validator leaves', 'short-epochs', 'steering', {
    leader: electionWith(({ epoch, set }) => ({
      epoch: { ...epoch!, leaders: epoch!.leaders.filter(({ address }) => set.byAddress(toHex(address))) },
    })),
  }),
  'ring-schedule': rule('leaders come from the ring of version 4', 'short-epochs', 'schedule', {
    leader: electionWith(() => ({ epoch: null })),
  }),
  'leavers-lead': rule('a validator that has left keeps its turns', 'short-epochs', 'schedule', {
    leader: electionWith((election) =>
      withSet(election, new Map(election.epoch!.leaders.map(({ address, weight }) => [toHex(address), weight]))),
    ),
  }),
  'absent-from-10': rule('a validator is absent from 10 missed blocks on', 'siege', 'schedule', {
    leader: electionWith((_, { validators }) => ({ absent: absentFrom(validators, ABSENT_AFTER_BLOCKS) })),
  }),
  'never-absent': rule('a dead validator keeps its turns', 'dead-validator', 'schedule', {
    leader: electionWith(() => ({ absent: new Set() })),
  }),
  'always-absent': rule('absent validators are skipped in open rounds too', 'dead-validator', 'schedule', {
    leader: electionWith((election) => {
      const powers = election.set.list.map(({ address, power }) => [toHex(address), power] as const);
      return withSet(election, new Map(powers.filter(([address]) => !election.absent.has(address))));
    }),
  }),
  'repeated-leader': rule('the leader of round 0 leads round 1 too', 'dead-validator', 'schedule', {
    leader: (election, height, round) => realLeader(election, height, round === 1 ? 0 : round),
  }),
  'never-outgrown': rule('a dead founder leads all open rounds', 'dead-founder', 'schedule', {
    leader: (election, height, round) =>
      toHex(drawLeader({ ...scheduleOf(election), isOutgrown: false }, election.absent, height, round).address),
  }),
  'no-fallback': rule('only validators with a weight can lead', 'dead-founder', 'halt', {
    leader(election, height, round) {
      const leader = realLeader(election, height, round);
      return scheduleOf(election).weightOf(leader) > 0n ? leader : toHex(election.epoch!.leaders[0]!.address);
    },
  }),
  'no-downtime-floor': rule('a limit of 3 missed blocks applies', 'siege', 'framing', { without: 'downtimeFloor' }),
  'late-downtime': rule('a dead validator is slashed one block late', 'dead-validator', 'stakes', {
    rules: (rules) => ({ ...rules, maximumMissedBlocks: rules.maximumMissedBlocks + 1n }),
  }),
  'wrong-burn': rule('evidence burns the percentage for downtime', 'free-evidence', 'stakes', {
    rules: (rules) => ({ ...rules, doubleSignBurnPercentage: rules.missedBlocksBurnPercentage }),
  }),
  'no-cover': rule('each checkpoint of a branch is a new offence', 'abandoned-branch', 'cover', {
    view: reading('bonds', (bond) => ({ ...bond, slashes: [] })),
  }),
  'covered-raise': rule('a covered stake can be raised', 'free-evidence', 'cover', {
    view: reading('bonds', (bond, { transactions }) =>
      transactions.some(({ payer }) => payer === null) ? bond : { ...bond, slashes: [] },
    ),
  }),
  'short-cover': rule('the cover ends one block early', 'outlast-cover', 'cover', { view: slashesMovedBy(-1n) }),
  'long-cover': rule('the cover ends one block late', 'outlast-cover', 'cover', { view: slashesMovedBy(1n) }),
  'no-paused-cover': rule('the cover ends while the validator is still paused', 'outlast-cover', 'cover', {
    changes: (changes) => ({ ...changes, actors: changes.actors.map((one) => ({ ...one, punishedHeight: 0n })) }),
  }),
  'operator-rewards': rule("rewards go to the validator's key", 'messages', 'rewards', { without: 'outputRewards' }),
  'no-key-proof': rule('anyone can stake a listed key', 'listed-keys', 'consent', { without: 'keyProofs' }),
  'proof-for-any-output': rule('a key proof holds for any output address', 'listed-keys', 'consent', {
    message: proofsAcceptedWith({ output: USER.address }),
  }),
  'proof-for-any-network': rule('a key proof holds on any network', 'listed-keys', 'consent', {
    message: proofsAcceptedWith({ networkId: 'rehearsal' }),
  }),
  'proof-for-ever': rule('a key proof never expires', 'listed-keys', 'consent', { message: proofsAcceptedWith({}) }),
  'missing-owner': rule('a missing group can be an owner', 'listed-keys', 'owners', { without: 'existingOwners' }),
  'partial-handover': rule('MessageOwners leaves acl_owner as it is', 'listed-keys', 'owners', {
    changes: (changes) => ({
      ...changes,
      values: changes.values.filter(({ tree, value }) => tree !== 'params' || decodeParam(value!).name !== ACL_OWNER),
    }),
  }),
  'unpriced-account': rule("a proposer ignores the price of a recipient's account", 'messages', 'affordability', {
    proposerRules: (rules) => ({ ...rules, space: rules.space && { ...rules.space, bytePrice: 0n } }),
  }),
  'shared-growth': rule('a proposer gets a part of the price of growth', 'rounding', 'rewards', {
    without: 'unsharedGrowth',
  }),
  'biased-rounding': rule("the delegators' part is always rounded down", 'rounding', 'rewards', {
    without: 'treasuryRewards',
  }),
  'locked-in': rule('seven entries lock the rest of a delegation in', 'rounding', 'exit', { without: 'fullExit' }),
  'paid-halt': rule('the treasury pays for all the time of a halt', 'outlast-cover', 'treasury', {
    rules: (rules) => ({ ...rules, emptyBlockIntervalMs: 3_600_000 }),
  }),
  ...BROKEN_HOLDER_RULES,
  ...BROKEN_NODE_RULES,
};

export type BrokenRuleName = keyof typeof BROKEN_RULES;
export const BROKEN_RULE_NAMES = Object.keys(BROKEN_RULES) as BrokenRuleName[];

/** A run without a node never yields to the event loop, so no other task sees the changed table of versions. */
export async function withBrokenRule<T>(name: BrokenRuleName | null, run: (bug: Bug) => Promise<T>): Promise<T> {
  const bug = name === null ? {} : BROKEN_RULES[name].bug;
  if (bug.without === undefined) return run(bug);
  const original = { ...RULES_SINCE };
  Object.assign(RULES_SINCE, { [bug.without]: Infinity });
  try {
    return await run(bug);
  } finally {
    Object.assign(RULES_SINCE, original);
  }
}

function electionWith(change: (election: Election, chain: Chain) => Partial<Election>): Hook<'leader'> {
  return (election, height, round, chain) => realLeader({ ...election, ...change(election, chain) }, height, round);
}

function slashesMovedBy(blocks: bigint): Hook<'view'> {
  return reading('bonds', (bond) => ({ ...bond, slashes: bond.slashes.map((height) => height + blocks) }));
}

/** Replaces a key proof over these other terms, expired or not, with a valid one. */
function proofsAcceptedWith(other: Partial<KeyProofTerms>): Hook<'message'> {
  return (message, height) => {
    if (message.type !== 'utility.MessageStake' || message.keyProof === undefined) return message;
    const { seed } = KEYS.get(toHex(addressOf(message.publicKey)))!;
    const terms = { networkId: NETWORK, output: message.output, height: message.keyProof.height };
    const isMatch = equalBytes(signKeyProof(seed, { ...terms, ...other }).signature, message.keyProof.signature);
    return isMatch ? { ...message, keyProof: signKeyProof(seed, { ...terms, height }) } : message;
  };
}

/** Everything that the oracle checks. See docs/internals/ledger-simulation.md. */
export const CHECKS = {
  halt: 'every height has a running leader, an honest quorum and a valid block',
  share: 'the adversary leads no more than its share (statistical)',
  rounds: 'the adversary leads only a few rounds of a height in a row (statistical)',
  steering: 'the adversary has no turn that it would not have with all its validators active',
  framing: 'no honest validator or servicer is slashed, fined or paused by others',
  coup: 'the adversary passes no referendum alone',
  escape: 'delegated stake can be slashed for as long as evidence of its power is in time',
  worth: 'only a slash lowers the worth of a share',
  exit: 'a delegator can always undelegate all that it has',
  work: "a block's reads and writes do not depend on the number of delegators",
  funds: 'nothing is minted or stolen, and the stake pool holds the stakes, delegations and deposits',
  treasury: 'the treasury funds the reward pool at its rate, by time',
  set: 'the set is the largest active stakes',
  epoch: 'weights are fixed one epoch before their seed',
  schedule: 'every leader is the one that the draws give',
  stakes: 'stakes and missed blocks change exactly as messages and slashes say',
  cover: 'evidence slashes once in 100,000 blocks, in which the stake cannot be raised',
  rewards: "both rewards go to the proposer's output address and its delegators",
  delegations: 'profiles, bonds, positions and the results of their messages are those of the model',
  referenda: 'referenda, votes, tallies and the results of their messages are those of the model',
  consent: 'a listed key is staked only with its consent',
  owners: 'only owners govern, and every owner exists',
  affordability: 'an honest proposer includes no transfer, or batch of transfers, that cannot be paid',
  delivery: 'a transaction that a node has accepted is committed before it expires',
  goals: "an honest user's transaction is accepted and succeeds, and so does the execution of its referendum",
  forecast: 'admission agrees with the dry run, and nobody pays more than that said',
  quorum: "no block of a node takes the quorum from the running validators, counted as at the epoch's end",
  weight: "a node's block costs at most three times as much as a full one of transfers",
  stall: 'a node answers every request, and yields while it refuses a flood',
  recovery: '20 blocks after a flood, a node answers and proposes like one that never had it',
} as const;

export type Check = keyof typeof CHECKS;

export class Violation extends Error {
  readonly check: Check;

  constructor(check: Check, what: string, options?: ErrorOptions) {
    super(`${check}: ${what}`, options);
    this.check = check;
  }
}

/** @throws Violation */
export function expect(holds: boolean, check: Check, describe: () => string): asserts holds {
  if (!holds) throw new Violation(check, describe());
}

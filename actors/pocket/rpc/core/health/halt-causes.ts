/**
 * Why a chain stands still, by the part and code of the health reason. `potoroo status` and the browser page show `todo`, the
 * health reference lists these rows, and the simulator produces each of them.
 */
export const HALT_CAUSES = {
  'p2p: NO_PEERS_FOR': {
    meaning: 'This node has no peers',
    todo: 'check p2p.peers, the firewall, and the clock of this machine',
    section: 'no-peers',
  },
  'signer: *': {
    meaning: "This validator's signer is unreachable, or refuses to sign",
    todo: 'run `potoroo signer status` to see why nothing is signed',
    section: 'the-validator-is-not-signing',
  },
  'validators: NO_QUORUM': {
    meaning: 'This validator reaches at most two thirds of the voting power',
    todo: 'wait for the other validators, or check the connections to them',
    section: 'no-new-blocks',
  },
  'halt: VALIDATORS_SILENT': {
    meaning: 'The named validators are down, frozen or cut off, or cannot sign',
    todo: 'have the operators of these validators run `potoroo status`; the chain resumes when they vote',
    section: 'no-new-blocks',
  },
  'halt: CLOCKS_DIFFER': {
    meaning: 'This validator rejects proposals because of their timestamps',
    todo: 'synchronize the clock of this machine with NTP; if it is right, tell the other operators',
    section: 'the-clock-is-wrong',
  },
  'halt: ROUNDS_FAIL': {
    meaning: 'A quorum enters each round, but too few vote for its proposal in time',
    todo: 'have the other operators run `potoroo status`, and check their clocks, CPU load and links',
    section: 'no-new-blocks',
  },
  'halt: PEERS_STALLED': {
    meaning: 'This full node has every block that its peers serve',
    todo: 'run `potoroo status` on a validator; if the chain is running, add a peer that follows it',
    section: 'no-new-blocks',
  },
  'halt: TRANSACTIONS_WAITING': {
    meaning:
      'Transactions have waited a minute for a block, and the empty interval is too long for `NO_BLOCK_FOR`. The cause follows',
    todo: 'have the validators run `potoroo status`, first any that are named; check that they run and get the transactions',
    section: 'no-new-blocks',
  },
  'halt: BEFORE_GENESIS': {
    meaning: 'The genesis time has not come yet',
    todo: 'wait; if it should have come, check genesis_time and the clock of this machine',
    section: 'no-new-blocks',
  },
} as const;

export type HaltCause = keyof typeof HALT_CAUSES;

import { rule } from './bug.ts';

const UNLIMITED = 10_000;

/** Bugs in a node's admission, proposals and forecasts. */
export const BROKEN_NODE_RULES = {
  'endless-backlog': rule('a node accepts more than its blocks can take in time', 'floods', 'recovery', {
    node: { limits: { max_transactions: UNLIMITED, max_per_sender: UNLIMITED } },
  }),
  'light-votes': rule('a proposal takes as many votes as transfers', 'floods', 'weight', {
    node: { limits: { max_proposed_transactions: UNLIMITED, max_transactions: UNLIMITED, max_per_sender: UNLIMITED } },
  }),
  'hidden-growth': rule('a dry run leaves out the price of new accounts', 'forecasts', 'forecast', {
    node: { forecast: (reply) => ({ ...reply, charges: { ...reply.charges, stateGrowth: 0n } }) },
  }),
  'untried-referendum': rule("a dry run does not try a referendum's messages", 'forecasts', 'goals', {
    node: { forecast: ({ execution: _, ...reply }) => reply },
  }),
  'unseen-outage': rule('a node takes every validator to be running', 'outsider', 'quorum', {
    node: {
      store: (real) => ({
        async read(...request) {
          const { validators, ...reply } = await real.read(...request);
          const actors = validators?.actors.map((one) => ({ ...one, missedBlocks: 0n })) ?? [];
          return { ...reply, validators: validators && { ...validators, actors } };
        },
      }),
    },
  }),
};

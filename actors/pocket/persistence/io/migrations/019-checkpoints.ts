import type { Migration } from './migration.ts';

/** The IBC checkpoints that this node has collected. They are not state, and outlive pruned blocks. */
export const checkpoints: Migration = {
  version: 19,
  name: 'checkpoints',
  sql: `
create table ibc_checkpoint (
  height bigint primary key,
  -- CometBFT's hashes of the validator sets. They differ if the block changes the set.
  validators_hash bytea not null,
  next_validators_hash bytea not null,
  -- tendermint.types.SignedHeader
  signed_header bytea not null
);

create table ibc_validator_set (
  hash bytea primary key,
  -- tendermint.types.ValidatorSet
  validators bytea not null
);
`,
};

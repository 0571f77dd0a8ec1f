import type { Migration } from './migration.ts';

/** Indexes actors by height, because every node start looks up the blocks that changed a validator. */
export const actorHeights: Migration = {
  version: 4,
  name: 'actor-heights',
  sql: 'create index actor_height on actor (height);',
};

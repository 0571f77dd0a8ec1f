import type { Migration } from './migration.ts';

/** Keeps the memo and the foreign account of an IBC transfer with its balance change. It rewrites no row. */
export const packetNotes: Migration = {
  version: 31,
  name: 'packet notes',
  sql: `
-- A PacketNote in JSON, because another chain's text may contain NUL. Null for other changes, and in earlier blocks.
alter table balance_change add column packet text;
`,
};

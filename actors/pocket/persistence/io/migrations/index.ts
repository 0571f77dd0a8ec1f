import { initial } from './001-initial.ts';
import { validators } from './002-validators.ts';
import { snapshots } from './003-snapshots.ts';
import { actorHeights } from './004-actor-heights.ts';
import { actorKeys } from './005-actor-keys.ts';
import { latestBalances } from './006-latest-balances.ts';
import { relays } from './007-relays.ts';
import { plainProposals } from './008-plain-proposals.ts';
import { history } from './009-history.ts';
import { hashPrefix } from './010-hash-prefix.ts';
import { keyedLookups } from './011-keyed-lookups.ts';
import { beacon } from './012-beacon.ts';
import { services } from './013-services.ts';
import { governance } from './014-governance.ts';
import { pages } from './015-pages.ts';
import { pageViews } from './016-page-views.ts';
import { pruning } from './017-pruning.ts';
import { cursors } from './018-cursors.ts';
import { checkpoints } from './019-checkpoints.ts';
import { ibc } from './020-ibc.ts';
import { validatorChanges } from './021-validator-changes.ts';
import { stateSize } from './022-state-size.ts';
import { groups } from './023-groups.ts';
import { memos } from './024-memos.ts';
import { messages } from './025-messages.ts';
import { accountHistory } from './026-account-history.ts';
import { sqlRows } from './027-sql-rows.ts';
import { definitions } from './028-definitions.ts';
import { indexTail } from './029-index-tail.ts';
import { tokenHolders } from './030-token-holders.ts';
import { packetNotes } from './031-packet-notes.ts';
import { largeState } from './032-large-state.ts';
import { transferHistory } from './033-transfer-history.ts';
import type { Migration } from './migration.ts';

/** All steps in order. Add at the end; never change one that was released. */
export const MIGRATIONS: readonly Migration[] = [
  initial,
  validators,
  snapshots,
  actorHeights,
  actorKeys,
  latestBalances,
  relays,
  plainProposals,
  history,
  hashPrefix,
  keyedLookups,
  beacon,
  services,
  governance,
  pages,
  pageViews,
  pruning,
  cursors,
  checkpoints,
  ibc,
  validatorChanges,
  stateSize,
  groups,
  memos,
  messages,
  accountHistory,
  sqlRows,
  definitions,
  indexTail,
  tokenHolders,
  packetNotes,
  largeState,
  transferHistory,
];

import { pendingVotingEntries, VOTE_WEIGHT } from '../consensus/voting-rules.ts';
import { toHex } from '../encoding/hex.ts';
import { listFeatures, type Params, pendingUpgrade, protocolVersion } from '../governance/protocol-state.ts';
import { hasRule } from '../governance/versions.ts';
import { type Account, sumAmounts } from '../state/account.ts';
import { ACTOR_TYPE_NAMES, NO_HEIGHT } from '../state/actor.ts';
import type { Group } from '../state/groups/group.ts';
import type { Report } from '../state/relays/report.ts';
import type { Withdrawal } from './export-delegations.ts';
import { type ExportedState, hasHadIbc, NO_HOLDERS } from './export-genesis.ts';

/** The items of one kind that are named. The old node's SQL views have the rest. */
const NAMED_ITEMS = 20;

/** Collects what an export drops or settles early. */
export class ExportLosses {
  readonly #kinds = new Map<string, { count: number; named: string[] }>();
  readonly #params: Params;

  constructor({ claims, actors, params, holders = NO_HOLDERS }: ExportedState) {
    this.#params = params;
    this.#add(
      `Open claims, whose ${sumAmounts(claims)} uPOKT return to the applications`,
      claims,
      ({ servicer, amount }) => `${amount} for ${toHex(servicer)}`,
    );
    this.#add(
      'Unstaking actors, which are paid out at once',
      actors.filter(({ unstakingHeight }) => unstakingHeight !== NO_HEIGHT),
      ({ type, address }) => `${ACTOR_TYPE_NAMES[type]} ${toHex(address)}`,
    );
    this.#add('Pending changes by governance', pendingChanges(params), String);
    this.#add('Open referenda with their votes. The deposits are returned', holders.referenda, ({ id }) => String(id));
    const rising = holders.profiles.filter((one) => one.pending !== null && one.pending.height > holders.height + 1n);
    this.#add('Pending rises of commissions', rising, ({ validator }) => toHex(validator));
  }

  addWithdrawals(withdrawals: readonly Withdrawal[]): void {
    this.#add(
      'Delegations that are unbonding or have no validator, which are paid out at once',
      withdrawals,
      ({ delegator, paid }) => `${paid} to ${delegator}`,
    );
    this.#add(
      'Unbonding uPOKT that a slash has reached, which are burned',
      withdrawals.filter(({ burned }) => burned > 0n),
      ({ delegator, burned }) => `${burned} of ${delegator}`,
    );
  }

  addAccounts(accounts: readonly Account[]): void {
    const empty = accounts.filter(({ amount }) => amount === 0n);
    this.#add('Empty accounts', empty, ({ address }) => toHex(address));
  }

  addGroups(groups: readonly Group[]): void {
    for (const { address, proposals } of groups) {
      this.#add('Proposals of groups', proposals, ({ id }) => `${id} of ${toHex(address)}`);
    }
  }

  addReports(reports: readonly Report[]): void {
    this.#add('Open reports of fishermen', reports, ({ servicer }) => `on ${toHex(servicer)}`);
  }

  /** One sentence for each kind of loss. */
  describe(): string[] {
    const lines = [...this.#kinds].map(
      ([kind, { count, named }]) => `${kind} (${count}): ${named.join(', ')}${count > named.length ? ', …' : ''}.`,
    );
    lines.push('Open sessions with their unclaimed relays, counts of missed blocks, and the replay window.');
    if (hasRule(protocolVersion(this.#params), 'epochs'))
      lines.push('The epoch with its leaders, and the record of slashes. Slashed stakes stay as they are.');
    if (hasHadIbc(this.#params))
      lines.push('The record of checkpoints. A false one of the old chain cannot be slashed.');
    return lines;
  }

  #add<T>(kind: string, items: readonly T[], name: (item: T) => string): void {
    if (items.length === 0) return;
    const { count, named } = this.#kinds.get(kind) ?? { count: 0, named: [] };
    const added = items.slice(0, NAMED_ITEMS - named.length).map(name);
    this.#kinds.set(kind, { count: count + items.length, named: [...named, ...added] });
  }
}

function pendingChanges(params: Params): string[] {
  const upgrade = pendingUpgrade(params);
  const switches = listFeatures(params).filter(({ switchHeight }) => switchHeight !== null);
  const hasVotingChange = params.has(VOTE_WEIGHT) && pendingVotingEntries(params).length > 0;
  return [
    ...(upgrade === null ? [] : [`protocol version ${upgrade.version}`]),
    ...switches.map(({ name, isEnabled }) => `feature ${name} ${isEnabled ? 'off' : 'on'}`),
    ...(hasVotingChange ? ['vote_weight or validator_allow_list'] : []),
  ];
}

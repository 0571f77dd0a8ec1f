import type { Message } from '#chain/transactions/messages.ts';
import { capitalize } from './format.ts';

type Suffix<Type> = Type extends `utility.Message${infer Rest}` ? Rest : never;

/** Display names, by the suffix of the message type. Any other suffix is split into its words. */
const NAMES: Readonly<Record<string, string>> = {
  Send: 'Transfer',
  Stake: 'Stake',
  EditStake: 'Edit stake',
  Unstake: 'Unstake',
  Pause: 'Pause',
  Unpause: 'Unpause',
  Delegate: 'Delegate to gateway',
  Undelegate: 'Undelegate from gateway',
  Claim: 'Relay claim',
  Proof: 'Relay proof',
  Service: 'Add or edit service',
  RevenueShare: 'Revenue shares',
  Report: 'Fisherman report',
  ReportProof: 'Report proof',
  DoubleSign: 'Double-sign evidence',
  FalseCheckpoint: 'False-checkpoint evidence',
  ChangeParameter: 'Parameter change',
  Owners: 'Change of all owners',
  Upgrade: 'Protocol upgrade',
  Feature: 'Feature switch',
  DaoTreasury: 'DAO treasury',
  Transfer: 'IBC transfer',
  VoucherSend: 'Voucher transfer',
  RateLimit: 'IBC rate limit',
  Ibc: 'IBC messages',
  GroupCreate: 'New group',
  GroupUpdate: 'Group change',
  GroupPropose: 'Group proposal',
  GroupApprove: 'Group approval',
  GroupRevoke: 'Revoked approval',
  GroupExecute: 'Proposal execution',
  StakeDelegate: 'Delegation',
  StakeUndelegate: 'Undelegation',
  StakeRedelegate: 'Redelegation',
  StakeWithdraw: 'Withdrawal',
  ReferendumSubmit: 'New referendum',
  ReferendumExecute: 'Referendum execution',
  ReferendumVote: 'Referendum vote',
  ValidatorProfile: 'Validator profile',
  Batch: 'Batch',
} satisfies Record<Suffix<Message['type']>, string>;

export const MESSAGE_TYPES: readonly string[] = Object.keys(NAMES).map((suffix) => `Message${suffix}`);

export function messageName(type: string): string {
  const name = type.replace(/^.*\bMessage/, '');
  return NAMES[name] ?? name.replaceAll(/(?<=.)[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}

/** The display name of an API field: `from_addr` becomes `From address`. */
export function fieldName(field: string): string {
  const words = field
    .replace(/_ns$/, '')
    .replaceAll('_', ' ')
    .replaceAll(/\baddr\b/g, 'address')
    .replaceAll(/\b(?:url|id|ibc|dao)\b/g, (word) => word.toUpperCase());
  return capitalize(words);
}

const REASONS: Readonly<Record<string, string>> = {
  // It is a share of fees or of the treasury. Elsewhere, "block reward" means newly minted tokens.
  block_reward: 'Validator reward',
  // The tokens arrive when they are withdrawn.
  undelegation: 'Withdrawal',
};

export function reasonName(reason: string): string {
  return REASONS[reason] ?? fieldName(reason);
}

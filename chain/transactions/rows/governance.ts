import { VOTING_PARAMS } from '../../consensus/voting-rules.ts';
import { HEX_ADDRESS } from '../../encoding/address-text.ts';
import { formatAmount } from '../../encoding/amounts.ts';
import { check } from '../../encoding/canonical.ts';
import { fromHex, toHex } from '../../encoding/hex.ts';
import {
  MessageChangeParameterSchema,
  MessageDaoTreasurySchema,
  MessageFeatureSchema,
  MessageOwnersSchema,
  MessageUpgradeSchema,
} from '../../gen/governance_pb.ts';
import { FEATURE_NAME } from '../../governance/protocol-state.ts';
import { isGroupAddress } from '../../state/groups/group.ts';
import { MAX_PARAM_CHARACTERS } from '../../state/param-value.ts';
import { isOwnerParam } from '../../state/params.ts';
import type { MessageRateLimit } from './ibc.ts';
import {
  bySigner,
  checkAddress,
  checkAmount,
  keepsPowers,
  MAX_HEIGHT,
  readAmount,
  readsNothing,
  rowsOf,
  upokt,
} from './row.ts';
import type { Reads } from './traits.ts';

/** Sets a parameter. Its owner signs. */
export interface MessageChangeParameter {
  type: 'utility.MessageChangeParameter';
  name: string;
  value: string;
  /** 20 bytes. In the messages below it is `acl_owner`. */
  signer: Uint8Array;
}

/** Sets every owner, `acl_owner` included. */
export interface MessageOwners {
  type: 'utility.MessageOwners';
  /** 20 bytes. */
  owner: Uint8Array;
  signer: Uint8Array;
}

/** Schedules a protocol version, replacing any pending upgrade. */
export interface MessageUpgrade {
  type: 'utility.MessageUpgrade';
  version: number;
  /** A future session start; 0 cancels the pending upgrade. */
  height: bigint;
  signer: Uint8Array;
}

/** Schedules a feature to turn on or off, replacing any pending switch of it. */
export interface MessageFeature {
  type: 'utility.MessageFeature';
  name: string;
  enabled: boolean;
  /** A future session start; 0 cancels the pending switch. */
  height: bigint;
  signer: Uint8Array;
}

/** Transfers or burns funds of the DAO pool. */
export interface MessageDaoTreasury {
  type: 'utility.MessageDaoTreasury';
  action: 'send' | 'burn';
  /** 20 bytes; empty for a burn. */
  to: Uint8Array;
  /** uPOKT, at least 1. */
  amount: bigint;
  signer: Uint8Array;
}

export type GovernanceMessage =
  MessageChangeParameter | MessageOwners | MessageUpgrade | MessageFeature | MessageDaoTreasury | MessageRateLimit;

const row = rowsOf<GovernanceMessage>();

const MAX_VERSION = 65_535;

const governance = {
  kind: 'governance',
  requires: { rule: 'governance', what: 'Governance' },
  signer: bySigner,
  growth: 'none',
  canFreeState: false,
  isSelfFunded: false,
} as const;

const changeParameter = row('utility.MessageChangeParameter', MessageChangeParameterSchema, {
  ...governance,
  reads: ownerReads,
  fee: () => 'message_change_parameter_fee',
  weight: () => 8,
  powerChanges: ({ name }) => (VOTING_PARAMS.includes(name) ? [{ kind: 'rules' }] : []),
  json: ({ name, value, signer }) => ({ parameter_name: name, parameter_value: value, signer: toHex(signer) }),
  wire: ({ signer, name, value }) => ({ signer, name, value }),
  read: ({ signer, name, value }) => ({ signer, name, value }),
  check({ signer, name, value }) {
    checkAddress('signer', signer);
    check(/^[a-z0-9_]{1,64}$/.test(name), 'PARAM_UNKNOWN', 'a parameter name is 1 to 64 characters of a-z, 0-9 and _');
    check(
      value.length <= MAX_PARAM_CHARACTERS && /^[ -~]*$/.test(value),
      'PARAM_VALUE_INVALID',
      `a value is at most ${MAX_PARAM_CHARACTERS} printable ASCII characters`,
    );
  },
});

const upgrade = row('utility.MessageUpgrade', MessageUpgradeSchema, {
  ...governance,
  reads: readsNothing,
  fee: () => 'message_upgrade_fee',
  weight: () => 3,
  powerChanges: keepsPowers,
  json: ({ version, height, signer }) => ({ version, height: Number(height), signer: toHex(signer) }),
  wire: ({ signer, version, height }) => ({ signer, version, height }),
  read: ({ signer, version, height }) => ({ signer, version, height }),
  check({ signer, version, height }) {
    checkAddress('signer', signer);
    check(version >= 0 && version <= MAX_VERSION, 'UPGRADE_VERSION_INVALID', `a version is at most ${MAX_VERSION}`);
    checkHeight(height);
  },
});

const feature = row('utility.MessageFeature', MessageFeatureSchema, {
  ...governance,
  reads: readsNothing,
  fee: () => 'message_feature_fee',
  weight: () => 3,
  powerChanges: keepsPowers,
  json: ({ name, enabled, height, signer }) => ({
    feature: name,
    enabled,
    height: Number(height),
    signer: toHex(signer),
  }),
  wire: ({ signer, name, enabled, height }) => ({ signer, name, enabled, height }),
  read: ({ signer, name, enabled, height }) => ({ signer, name, enabled, height }),
  check({ signer, name, height }) {
    checkAddress('signer', signer);
    check(
      FEATURE_NAME.test(name),
      'FEATURE_INVALID',
      'a feature name is a letter and up to 31 characters of a-z, 0-9 and _',
    );
    checkHeight(height);
  },
});

const daoTreasury = row('utility.MessageDaoTreasury', MessageDaoTreasurySchema, {
  ...governance,
  reads: (message) => ({ accounts: treasuryPayees(message) }),
  amount: ({ amount }) => amount,
  fee: () => 'message_dao_treasury_fee',
  recipient: ({ to }) => to,
  payees: treasuryPayees,
  weight: () => 2,
  powerChanges: keepsPowers,
  json: ({ action, to, amount, signer }) => ({ action, to_addr: toHex(to), ...upokt(amount), signer: toHex(signer) }),
  wire: ({ signer, action, to, amount }) => ({ signer, action, toAddress: to, amount: formatAmount(amount) }),
  read: ({ signer, action, toAddress, amount }) => ({
    signer,
    action: action as MessageDaoTreasury['action'],
    to: toAddress,
    amount: readAmount(amount),
  }),
  check({ signer, action, to, amount }) {
    checkAddress('signer', signer);
    checkAmount(amount);
    if (action === 'send') checkAddress('to', to);
    else
      check(
        action === 'burn' && to.length === 0,
        'TX_MALFORMED',
        'the action is "send", or "burn" without a recipient',
      );
  },
});

const owners = row('utility.MessageOwners', MessageOwnersSchema, {
  ...governance,
  reads: ownerReads,
  requires: { rule: 'setOwners', what: 'Setting all owners' },
  fee: () => 'message_change_parameter_fee',
  weight: () => 8,
  powerChanges: keepsPowers,
  json: ({ owner, signer }) => ({ owner: toHex(owner), signer: toHex(signer) }),
  wire: ({ signer, owner }) => ({ signer, owner }),
  read: ({ signer, owner }) => ({ signer, owner }),
  check({ signer, owner }) {
    checkAddress('signer', signer);
    checkAddress('owner', owner);
  },
});

export const GOVERNANCE_ROWS = [changeParameter, upgrade, feature, daoTreasury, owners];

/** The group address that a message makes an owner, if any. Unlike a key, a group can be shown not to exist. */
export function newOwnerGroupOf(message: GovernanceMessage): Uint8Array | null {
  const owner = newOwnerOf(message);
  return owner !== null && isGroupAddress(owner) ? owner : null;
}

function newOwnerOf(message: GovernanceMessage): Uint8Array | null {
  if (message.type === 'utility.MessageOwners') return message.owner;
  const setsOwner = message.type === 'utility.MessageChangeParameter' && isOwnerParam(message.name);
  return setsOwner && HEX_ADDRESS.test(message.value) ? fromHex(message.value) : null;
}

function ownerReads(message: MessageChangeParameter | MessageOwners): Partial<Reads> {
  const group = newOwnerGroupOf(message);
  return group === null ? {} : { groups: [group] };
}

function treasuryPayees({ action, to }: MessageDaoTreasury): Uint8Array[] {
  return action === 'send' ? [to] : [];
}

function checkHeight(height: bigint): void {
  check(height >= 0n && height <= MAX_HEIGHT, 'ACTIVATION_HEIGHT_INVALID', `a height is at most ${MAX_HEIGHT}`);
}

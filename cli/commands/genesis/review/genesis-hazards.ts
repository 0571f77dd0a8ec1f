/** The hazards that a genesis file shows by itself, however it was made. */

import { DEFAULT_TIMING } from '#api/client/lifetime.ts';
import { withTokenName } from '#api/text/amounts.ts';
import { formatPeriod } from '#api/text/params.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { findUngovernable } from '#chain/governance/param-checks.ts';
import { ACL_OWNER, DEFAULT_OWNER } from '#chain/state/params.ts';
import type { PlacedHazard } from '#cli/client/review/findings.ts';
import { governingKeys } from '../custody.ts';
import { type Risk, toHazards } from './hazard.ts';
import { findParamHazards } from './params.ts';

/** Of well-known chains. No list can be complete. */
const FOREIGN_PREFIXES =
  `pokt cosmos osmo juno akash celestia inj sei dydx noble neutron terra kava secret stars stride axelar
  evmos cro thor bnb band fetch agoric kujira archway dym bc tb ltc addr stake erd one zil avax`.split(/\s+/);
const MAX_IDLE_RATIO = 10;
/** A transaction needs this long to reach a proposer, and a few proposers to try. */
const SHORTEST_WINDOW = { ms: 5_000, blocks: 5 };
export const REACTION_MS = 3_600_000;

/** @param nameOf names a hex address */
export function findGenesisHazards(genesis: Genesis, nameOf: (address: string) => string = String): PlacedHazard[] {
  const { params, addressPrefix } = genesis;
  const risks: Risk[] = [
    [
      params.get(ACL_OWNER) === DEFAULT_OWNER,
      'no-owner',
      'nobody governs the network, so no parameter can ever change, and no upgrade can be scheduled',
      'Name an owner',
    ],
    ...signingKeyRisks([...governingKeys(genesis).values()], genesis, nameOf),
    ...groupRisks(genesis, nameOf),
    ...timingRisks(genesis),
    [
      FOREIGN_PREFIXES.includes(addressPrefix),
      `foreign-prefix:${addressPrefix}`,
      `the address prefix ${addressPrefix} belongs to another network. Its addresses would be accepted here, where their keys cannot spend`,
      'Choose a prefix of your own',
    ],
    ...findUngovernable(params).map(
      ({ names, fix }): Risk => [
        true,
        ['ungovernable', ...names.map((name) => `${name}=${params.get(name)}`)].join(':'),
        withTokenName(fix),
        'Choose values that docs/reference/parameters.md allows',
      ],
    ),
  ];
  return [...toHazards(risks), ...findParamHazards(genesis)];
}

/** @param owners hex addresses that govern */
export function signingKeyRisks(
  owners: readonly string[],
  { validators }: Genesis,
  nameOf: (address: string) => string = String,
): Risk[] {
  const signers = new Set(validators.map(({ address }) => toHex(address)));
  return owners.map((owner) => [
    signers.has(owner),
    `signing-key-governs:${owner}`,
    `a signing key governs the network, so a file on a server can take it over: ${nameOf(owner)}`,
    'Name a key that is on no server',
  ]);
}

/** Of the groups that govern or own a stake. A group of one is a single key. */
function groupRisks(genesis: Genesis, nameOf: (address: string) => string): Risk[] {
  const outputs = new Set(genesis.validators.map(({ output }) => toHex(output)));
  return genesis.groups.flatMap(({ address, policy: { members, threshold, votingBlocks } }): Risk[] => {
    const isOwner = toHex(address) === genesis.params.get(ACL_OWNER);
    if (!isOwner && !outputs.has(toHex(address))) return [];
    const name = isOwner ? 'the owner' : `the output of ${nameOf(toHex(address))}`;
    const [role, size] = [isOwner ? 'owner' : 'output', members.length];
    const ofThreshold = `${role}-threshold:${threshold}-of-${size}:${toHex(address)}`;
    const votingMs = Number(votingBlocks) * genesis.blockInterval_ms;
    const majority = 'Choose a majority of at least three members, such as 2 of 3';
    return [
      [
        size > 1 && threshold === 1,
        ofThreshold,
        `the threshold of ${name} is 1, so any single key controls it`,
        majority,
      ],
      [
        size > 1 && threshold === size,
        ofThreshold,
        `the threshold of ${name} needs every member, so one lost key locks it permanently`,
        majority,
      ],
      [
        threshold > 1 && votingMs < REACTION_MS,
        `${role}-voting-period:${votingMs}ms:${toHex(address)}`,
        `the voting_period of ${name} leaves less than an hour to collect approvals, also those for a longer one`,
        'Allow a few days',
      ],
    ];
  });
}

/** Governance can change none of these settings. */
function timingRisks({ blockInterval_ms: busyMs, emptyBlockInterval_ms: idleMs, txWindowBlocks }: Genesis): Risk[] {
  const windowMs = txWindowBlocks * busyMs;
  const fewestBlocks = Math.max(SHORTEST_WINDOW.blocks, Math.ceil(SHORTEST_WINDOW.ms / busyMs));
  // The default idle interval stays at a second, however fast the other one is.
  const longestIdleMs = MAX_IDLE_RATIO * Math.max(busyMs, DEFAULT_TIMING.blockIntervalMs);
  return [
    [
      idleMs > longestIdleMs,
      `slow-idle-blocks:${idleMs}ms:${busyMs}ms`,
      `empty_block_interval_ms makes every period up to ${Math.round(idleMs / busyMs).toLocaleString('en-US')} times as long on an idle chain, including unstaking and the owner's delay`,
      `Set it to at most ${longestIdleMs}`,
    ],
    [
      txWindowBlocks < fewestBlocks,
      `short-tx-window:${txWindowBlocks}:${busyMs}ms`,
      'tx_window_blocks lets transactions expire before they reach a block',
      `Set it to at least ${fewestBlocks}`,
    ],
    [
      txWindowBlocks > DEFAULT_TIMING.txWindowBlocks && windowMs > REACTION_MS,
      `long-tx-window:${txWindowBlocks}:${busyMs}ms`,
      `tx_window_blocks makes every node remember the transactions of ${formatPeriod(windowMs)}, which can exhaust its memory`,
      'Keep it within an hour',
    ],
  ];
}

/** @param balances the uPOKT of each account */
export function feeRisk({ params }: Genesis, balances: Iterable<bigint>): Risk {
  const fee = BigInt(params.get('message_send_fee') ?? 0);
  const canPay = [...balances].some((amount) => amount > fee);
  return [
    !canPay,
    'nobody-can-pay',
    'no account has more than the fee of a transfer, so nobody could ever pay',
    'Fund an account',
  ];
}

import assert from 'node:assert/strict';
import { min } from '#chain/encoding/bigint.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { decodeTarget } from '#chain/pricing/relay-mining.ts';
import { computeDraw, drawnPosition, needsProof } from '#chain/relays/claim-draw.ts';
import { claimCap, priceOfUnits, splitEarnings, splitPayment } from '#chain/relays/payment.ts';
import { readUnitSum, relayAt, verifyRelayPath } from '#chain/relays/relay-path.ts';
import {
  assignSeats,
  rankOf,
  rankServicers,
  sessionId,
  sessionPreimage,
  sessionStartedAt,
} from '#chain/relays/session.ts';
import { sessionWindows } from '#chain/relays/windows.ts';
import { claimedBytes } from '#chain/state/relays/claim.ts';
import type { Tally } from './tally.ts';

/** The file's own form; its `meta` explains the fields. Byte strings are hex, amounts are decimal text. */
export interface SessionVectors {
  readonly sessions: {
    height: number;
    blocks_per_session: number;
    servicers_per_session: number;
    block_hash_before_start: string;
    geo_zone: string;
    service: string;
    application_public_key: string;
    candidates: { address: string; geo_zone: string }[];
    expected: {
      number: number;
      start: number;
      end: number;
      preimage: string;
      session_id: string;
      servicers: string[];
      first_ranks: string[];
    };
  }[];
  readonly windows: {
    start: number;
    blocks_per_session: number;
    offsets: { grace: number; claim_open: number; claim_close: number; proof_open: number; proof_close: number };
    expected: {
      end: number;
      last_relay_height: number;
      claim_open: number;
      claim_close: number;
      proof_seed_height: number;
      proof_open: number;
      proof_close: number;
      settled_at: number;
    };
  }[];
  readonly claims: {
    claim: { servicer: string; application: string; service: string; session_height: number };
    leaves: { digest: string; record_hash: string; compute_units: number }[];
    seed_block_hash: string;
    proof_probability_ppm: number;
    expected: {
      root: string;
      claim_bytes: string;
      draw: string;
      proof_is_drawn: boolean;
      position: string;
      leaf: string;
      units_left_of_it: string;
      side_nodes: string[];
    };
  }[];
  readonly payments: {
    application_stake: string;
    services_of_application: number;
    servicers_in_session: number;
    compute_units: string;
    target: string;
    compute_units_to_tokens_multiplier: string;
    compute_unit_cost_granularity: string;
    report_card_ppm: number;
    expected: {
      cap: string;
      value: string;
      amount: string;
      dao: string;
      proposer: string;
      service_owner: string;
      servicer: string;
      burned: string;
    };
  }[];
}

export function isSessionVectors(content: object): content is SessionVectors {
  return 'sessions' in content && 'claims' in content && 'payments' in content;
}

const EMPTY_SUBTREE = new Uint8Array(48);

export function checkSessionVectors({ sessions, windows, claims, payments }: SessionVectors, tally: Tally): void {
  for (const one of sessions) tally.check('session', one.expected.session_id, () => checkSession(one));
  for (const one of windows) tally.check('window', String(one.start), () => checkWindows(one));
  for (const one of claims) tally.check('claim of relays', one.expected.root, () => checkClaim(one));
  for (const one of payments) tally.check('payment', one.expected.value, () => checkPayment(one));
}

function checkSession(vector: SessionVectors['sessions'][number]): void {
  const { geo_zone: zone, service, candidates, expected } = vector;
  const seed = fromHex(vector.block_hash_before_start);
  const rules = { blocksPerSession: BigInt(vector.blocks_per_session), version: 1, params: new Map() };
  const session = sessionStartedAt(BigInt(vector.height), seed, undefined, rules)!;
  assert.deepEqual([session.number, session.height], [BigInt(expected.number), BigInt(expected.start)]);
  assert.equal(session.height + session.blocks - 1n, BigInt(expected.end));
  const key = fromHex(vector.application_public_key);
  assert.equal(toHex(sessionPreimage(session.height, seed, service, key, zone)), expected.preimage);
  const id = sessionId(session, service, key, zone);
  assert.equal(toHex(id), expected.session_id);
  const ranked = rankServicers(
    seed,
    candidates.map(({ address }) => ({ address: fromHex(address) })),
  );
  const line = ranked.map(({ address }) => address);
  const inZone = new Set(
    candidates.filter((one) => zone !== '' && one.geo_zone === zone).map(({ address }) => address),
  );
  const near = line.filter((one) => inZone.has(toHex(one)));
  const seated = assignSeats(line, id, vector.servicers_per_session, near);
  assert.deepEqual(seated.map(toHex), expected.servicers);
  const ranks = seated.map((one) => toHex(rankOf(seed, one)));
  assert.deepEqual(ranks.slice(0, expected.first_ranks.length), expected.first_ranks);
}

function checkWindows({ start, blocks_per_session, offsets, expected }: SessionVectors['windows'][number]): void {
  const found = sessionWindows(
    { height: BigInt(start), blocks: BigInt(blocks_per_session) },
    {
      grace: BigInt(offsets.grace),
      claimOpen: BigInt(offsets.claim_open),
      claimClose: BigInt(offsets.claim_close),
      proofOpen: BigInt(offsets.proof_open),
      proofClose: BigInt(offsets.proof_close),
    },
  );
  const { end, graceEnd, claimOpen, claimClose, proofOpen, proofClose } = found;
  assert.deepEqual(
    [end, graceEnd, claimOpen, claimClose, proofOpen - 1n, proofOpen, proofClose, proofClose].map(Number),
    [
      expected.end,
      expected.last_relay_height,
      expected.claim_open,
      expected.claim_close,
      expected.proof_seed_height,
      expected.proof_open,
      expected.proof_close,
      expected.settled_at,
    ],
  );
}

function checkClaim({ claim, leaves, expected, ...vector }: SessionVectors['claims'][number]): void {
  const root = fromHex(expected.root);
  const claimed = {
    servicer: fromHex(claim.servicer),
    application: fromHex(claim.application),
    service: claim.service,
    sessionHeight: BigInt(claim.session_height),
    root,
  };
  assert.equal(toHex(claimedBytes(claimed)), expected.claim_bytes);
  const draw = computeDraw(claimed, fromHex(vector.seed_block_hash));
  assert.equal(toHex(draw), expected.draw);
  const proofRules = { proofThreshold: 1n, proofProbabilityPpm: BigInt(vector.proof_probability_ppm) };
  assert.equal(needsProof(0n, draw, proofRules), expected.proof_is_drawn);
  const units = leaves.reduce((sum, leaf) => sum + BigInt(leaf.compute_units), 0n);
  assert.equal(readUnitSum(root), units);
  const position = drawnPosition(draw, units);
  assert.equal(String(position), expected.position);
  const relays = leaves.map((leaf) => ({
    ...leaf,
    digest: fromHex(leaf.digest),
    computeUnits: BigInt(leaf.compute_units),
  }));
  const relay = relayAt(relays, position)!;
  assert.equal(toHex(relay.digest), expected.leaf);
  const side = expected.side_nodes.map((node) => (node === '' ? EMPTY_SUBTREE : fromHex(node)));
  const shows = (at: bigint): boolean => verifyRelayPath(root, relay, fromHex(relay.record_hash), side, at);
  const before = BigInt(expected.units_left_of_it);
  assert.deepEqual([before, before + relay.computeUnits - 1n, position].map(shows), [true, true, true]);
  assert.deepEqual([before - 1n, before + relay.computeUnits].map(shows), [false, false]);
}

function checkPayment({ expected, ...vector }: SessionVectors['payments'][number]): void {
  const cap = claimCap(BigInt(vector.application_stake), vector.services_of_application, vector.servicers_in_session);
  assert.equal(String(cap), expected.cap);
  const rate = {
    multiplier: BigInt(vector.compute_units_to_tokens_multiplier),
    granularity: BigInt(vector.compute_unit_cost_granularity),
  };
  const value = priceOfUnits(BigInt(vector.compute_units), rate, decodeTarget(fromHex(vector.target)));
  assert.equal(String(value), expected.value);
  const amount = min(value, cap);
  assert.equal(String(amount), expected.amount);
  const { dao, proposer, owner, servicer } = splitPayment(amount);
  assert.deepEqual([dao, proposer, owner].map(String), [expected.dao, expected.proposer, expected.service_owner]);
  const card = { service: '0001', reports: [{ samples: 1_000_000, correct: vector.report_card_ppm }] };
  const kept = splitEarnings(servicer, card, [], new Uint8Array(20))[0]!.amount;
  assert.deepEqual([kept, servicer - kept].map(String), [expected.servicer, expected.burned]);
}

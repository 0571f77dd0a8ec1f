/** What one message costs a node, in the pure ledger, beside its fee and its weight. */

import assert from 'node:assert/strict';
import { readDelegatorWrites } from '#actors/pocket/persistence/core/delegation/delegator-writes.ts';
import { buildRelayLayer } from '#actors/pocket/persistence/core/relays/layer.ts';
import type { PreparedTransaction } from '#actors/pocket/utility/core/ledger/prepared-transaction.ts';
import { feeOf } from '#actors/pocket/utility/core/ledger/rules.ts';
import type { TestChain } from '#actors/pocket/utility/testing/chain.ts';
import { hashedBatch, ledgerOf } from '#actors/pocket/utility/testing/ledger.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { verifyCheckpointVote } from '#chain/ibc/checkpoint-vote.ts';
import { delegatorJson } from '#chain/state/delegation/delegation-json.ts';
import { decodeDelegator } from '#chain/state/delegation/delegator.ts';
import { verifyEvidence } from '#chain/transactions/evidence.ts';
import { messagesRunBy, messageTypes } from '#chain/transactions/message-codecs.ts';
import { finishSteps } from '#runtime/util/steps.ts';
import { verifySlices } from '#wasm/ed25519/ed25519.ts';
import { ownCpuUs } from '../support/processes.ts';
import { table, whole } from '../support/table.ts';
import { type MessageCase, messageCases } from './message-cases.ts';

/** The CPU time that is spent on each measurement. */
const SAMPLING_US = 150_000;
const MIN_SAMPLES = 5;
/** A cold compiler or a busy host can double every sample of a measurement, so each is repeated in a later pass. */
const PASSES = 3;
/** A unit of weight may cost this many transfers. */
const MAX_RATIO = 3;
/** Signatures are verified in batches of about this many bytes. */
const VERIFIED_BYTES = 200_000;

export interface MessageCost {
  readonly message: string;
  readonly fee: number;
  readonly weight: number;
  readonly bytes: number;
  readonly state_bytes: number;
  readonly cpu_us: number;
}

/** What one pass finds for a case. */
interface Measurement {
  readonly sizes: Omit<MessageCost, 'cpu_us'>;
  readonly count: number;
  readonly us: { readonly verifying: number; readonly block: number; readonly emptyBlock: number };
}

/** The process's time includes the compiler's threads, so the fastest sample is the closest. @param prepare is not timed */
function cpuUs(prepare: () => () => unknown): number {
  let leastUs = Number.POSITIVE_INFINITY;
  for (let samples = 0, endUs = ownCpuUs() + SAMPLING_US; samples < MIN_SAMPLES || ownCpuUs() < endUs; samples++) {
    const work = prepare();
    const before = ownCpuUs();
    work();
    leastUs = Math.min(leastUs, ownCpuUs() - before);
  }
  return leastUs;
}

/** The time to hash, decode and verify one transaction. */
function verifyingUs({ chain, transactions }: MessageCase): number {
  const { networkId } = chain.rules;
  const length = Math.ceil(VERIFIED_BYTES / transactions[0]!.bytes.length);
  const list = Array.from({ length }, (_, n) => transactions[n % transactions.length]!.bytes);
  const keyOf = (address: Uint8Array) => chain.view.validators.get(toHex(address))!.publicKey;
  const verify = (): void => {
    const batch = hashedBatch(list, networkId);
    for (const {
      transaction: { message },
    } of batch.decodeOthers()) {
      if (message.type === 'utility.MessageDoubleSign') verifyEvidence(message, keyOf(message.address), networkId);
      if (message.type === 'utility.MessageFalseCheckpoint')
        verifyCheckpointVote(message.vote, keyOf(message.vote.address), networkId);
    }
    if (transactions[0]!.payer !== null) verifySlices(batch.signedSlices([...list.keys()]));
  };
  return cpuUs(() => verify) / length;
}

/** The time to read and copy a block's stake records, to execute it, and for persistence to decode its changes. */
function executingUs(chain: TestChain, transactions: readonly PreparedTransaction[]): number {
  const [{ rules }, { view, block }] = [chain, chain.execute({ transactions })];
  return cpuUs(() => {
    const batch = hashedBatch(
      transactions.map(({ bytes }) => bytes),
      rules.networkId,
    );
    const ledger = ledgerOf(view, batch, block, rules);
    return () => {
      structuredClone(chain.stakesFor(block));
      const { changes } = ledger.applyAll();
      buildRelayLayer(changes);
      finishSteps(readDelegatorWrites(changes.values, () => undefined));
      for (const { tree, value } of changes.values) {
        if (tree === 'delegator' && value !== null) JSON.stringify(delegatorJson(decodeDelegator(value)));
      }
    };
  });
}

/** Commits the block. */
function measure(one: MessageCase): Measurement {
  const { name, chain, transactions } = one;
  const [first, count] = [transactions[0]!, transactions.length];
  const us = {
    verifying: verifyingUs(one),
    block: executingUs(chain, transactions),
    emptyBlock: executingUs(chain, []),
  };
  const [fee, before] = [Number(feeOf(chain.rules, first)), chain.stateBytes];
  for (const { code, error } of chain.next(one)) assert.equal(code !== 0, name.endsWith('fails'), `${name}: ${error}`);
  const state_bytes = Math.round((chain.stateBytes - before) / count);
  return { sizes: { message: name, fee, weight: first.weight, bytes: first.bytes.length, state_bytes }, count, us };
}

function measurePass(): Measurement[] {
  const missing = new Set(messageTypes());
  const measurements = Array.from(messageCases(), (one) => {
    const messages = one.transactions.flatMap(({ transaction }) => messagesRunBy(transaction.message));
    for (const { type } of messages) missing.delete(type);
    return measure(one);
  });
  assert.deepEqual([...missing], [], 'every message type needs a case in message-cases.ts');
  return measurements;
}

/** The costs of one transaction of each case. The first is the plain transfer. */
export function measureMessages(): MessageCost[] {
  const passes = Array.from({ length: PASSES }, measurePass);
  return passes[0]!.map(({ sizes, count }, row) => {
    const least = (part: keyof Measurement['us']): number => Math.min(...passes.map((pass) => pass[row]!.us[part]));
    return { ...sizes, cpu_us: Math.round(least('verifying') + (least('block') - least('emptyBlock')) / count) };
  });
}

/** The CPU time of a unit of its weight, in transfers. */
function ratioOf({ cpu_us, weight }: MessageCost, [transfer]: readonly MessageCost[]): number {
  return cpu_us / weight / transfer!.cpu_us;
}

/** @throws if a message takes longer than its weight allows */
export function checkWeights(costs: readonly MessageCost[]): void {
  const names = costs.filter((cost) => ratioOf(cost, costs) > MAX_RATIO).map(({ message }) => message);
  if (names.length === 0) return;
  throw new Error(`A unit of weight costs more than ${MAX_RATIO} transfers. Raise the weight of: ${names.join('; ')}`);
}

export function messageTable(costs: readonly MessageCost[]): string {
  return table(
    [
      'message',
      'fee, uPOKT',
      'CPU time, µs',
      'bytes in the block',
      'bytes of state',
      'uPOKT per µs',
      'uPOKT per block byte',
      'weight',
      'CPU time per unit, in transfers',
    ],
    costs.map((cost) => {
      const { message, fee, weight, bytes, state_bytes, cpu_us } = cost;
      const figures = [fee, cpu_us, bytes, state_bytes, fee / cpu_us, fee / bytes, weight].map(whole);
      return [message, ...figures, ratioOf(cost, costs).toFixed(1)];
    }),
  );
}

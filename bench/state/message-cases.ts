/** Blocks of every message type, each on the costliest state that is known for it. */

import {
  type PreparedTransaction,
  prepareTransaction,
} from '#actors/pocket/utility/core/ledger/prepared-transaction.ts';
import { actorMessageOf, doubleSign, editOf, stakeOf, type TestChain } from '#actors/pocket/utility/testing/chain.ts';
import {
  changeOf,
  featureOf,
  genesisText,
  SHORT_SESSIONS,
  sendOf,
  testKey,
  upgradeOf,
} from '#actors/pocket/utility/testing/fixtures.ts';
import { approve, execute, policyOf, propose, revoke, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import {
  batchMessageOf,
  delegateOf,
  executionOf,
  POKT,
  profileOf,
  REFERENDUM,
  redelegateOf,
  submitOf,
  undelegateOf,
  voteOf,
  withdrawOf,
} from '#actors/pocket/utility/testing/holders.ts';
import {
  createClientOf,
  Endpoint,
  withChannel,
  withClients,
  withConnection,
} from '#actors/pocket/utility/testing/ibc/endpoint.ts';
import { ALICE, BOB, IbcChain, ibcGenesis, ibcOf, OWNER } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { claimOf } from '#actors/pocket/utility/testing/relays.ts';
import { MessageChain, ServiceChain } from '#actors/pocket/utility/testing/service-chain.ts';
import {
  APP,
  FISHERMAN,
  GOVERNOR,
  reportOn,
  SERVICERS,
  STAKE,
  serviceOf,
} from '#actors/pocket/utility/testing/service-network.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { checkpointDigest } from '#chain/ibc/checkpoint-vote.ts';
import { testVote } from '#chain/ibc/testing/checkpoints.ts';
import { MAX_ENTRIES, MAX_POSITIONS } from '#chain/state/delegation/delegator.ts';
import { MAX_OPEN_REFERENDA } from '#chain/state/referenda/referendum.ts';
import { signerOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { buildReportProof } from '#chain/transactions/report-proof.ts';
import { falseCheckpointTransaction } from '#chain/transactions/transaction.ts';

/** The transactions of a block, where their state allows so many. */
const COPIES = 32;
const HEADER_VALIDATORS = 100;
const KEYS = times(200, (n) => testKey(1 + n));

/** The next block of a chain. It must be committed before the next case is requested. */
export interface MessageCase {
  readonly name: string;
  readonly chain: TestChain;
  readonly transactions: readonly PreparedTransaction[];
}

/** The first is the plain transfer. */
export function* messageCases(): Generator<MessageCase> {
  yield* accountCases();
  yield* groupCases();
  yield* holderCases();
  yield* relayCases();
  yield* ibcCases();
}

function times<T>(length: number, make: (index: number) => T): T[] {
  return Array.from({ length }, (_, index) => make(index));
}

function copies(message: Message): Message[] {
  return times(COPIES, () => message);
}

function casesOf(chain: TestChain): (name: string, messages: readonly Message[]) => MessageCase {
  const keyOf = (message: Message) => KEYS.find(({ hex }) => hex === toHex(signerOf(message)!))!;
  return (name, messages) => ({
    name,
    chain,
    transactions: messages.map((message) => chain.sign(message, keyOf(message), chain.height + 1n)),
  });
}

function fundedChain(validators: number, params: Record<string, string> = {}): MessageChain {
  const rest = { protocol_version: LATEST_VERSION, vote_weight: 'stake', params: { ...SHORT_SESSIONS, ...params } };
  const genesis = genesisText(
    KEYS.slice(0, validators),
    KEYS.map((key) => [key, 10n ** 14n]),
    rest,
  );
  return new MessageChain(genesis).to(2n);
}

function* accountCases(): Generator<MessageCase> {
  const chain = fundedChain(100, { acl_owner: GOVERNOR.hex, validator_minimum_pause_blocks: '0' });
  const of = casesOf(chain);
  const [keys, signer] = [KEYS.slice(100, 100 + COPIES), GOVERNOR.address];
  const address = (n: number) => Uint8Array.of(n >> 8, n, ...new Uint8Array(18).fill(7));
  yield of(
    'transfer to a new account',
    times(1_000, (n) => sendOf(KEYS[n % KEYS.length]!, address(n))),
  );
  yield of(
    'batch of 64 transfers',
    keys.map((key, k) =>
      batchMessageOf(
        key,
        times(64, (n) => sendOf(key, address(1_000 + 64 * k + n))),
      ),
    ),
  );
  yield of(
    'stake',
    keys.map((key) => stakeOf(key, STAKE)),
  );
  yield of(
    'edit a stake',
    keys.map((key) => editOf(key, 2n * STAKE)),
  );
  for (const verb of ['Pause', 'Unpause', 'Unstake'] as const) {
    yield of(
      verb.toLowerCase(),
      keys.map((key) => actorMessageOf(verb, key)),
    );
  }
  yield of(
    'change a parameter',
    times(COPIES, (n) => changeOf('message_service_fee', n, GOVERNOR)),
  );
  yield of('padded governance message that fails', copies(changeOf('x', 'x'.repeat(4_000), APP)));
  yield of('set all owners', copies({ type: 'utility.MessageOwners', owner: signer, signer }));
  yield of('schedule an upgrade', copies(upgradeOf(LATEST_VERSION + 1, 1_000n, GOVERNOR)));
  yield of('schedule a feature', copies(featureOf('burn_fees', true, 1_000n, GOVERNOR)));
  yield of(
    'pay from the DAO',
    copies({ type: 'utility.MessageDaoTreasury', action: 'send', to: signer, amount: 1n, signer }),
  );
  const evidence = times(COPIES, (n) => doubleSign(KEYS[n]!, chain.height, chain.rules.maxEvidenceAge));
  yield { name: 'double sign', chain, transactions: evidence.map((bytes) => prepareTransaction(bytes)) };
}

function* groupCases(): Generator<MessageCase> {
  const chain = fundedChain(1);
  const of = casesOf(chain);
  const policy = policyOf(KEYS.slice(0, 20), 2, 1n);
  const groups = times(COPIES, (salt) => new TestGroup(ALICE, policy, salt));
  const updates = groups.map((group) => group.update(policy));
  const approvals = updates.map((update) => approve(BOB, 1n, update));
  yield of(
    'create a group of 20',
    groups.map(({ creation }) => creation),
  );
  yield of(
    "propose a group's update",
    updates.map((update) => propose(ALICE, update)),
  );
  yield of('approve it', approvals);
  yield of(
    'revoke the approval',
    updates.map((update) => revoke(BOB, 1n, update)),
  );
  chain.do(...approvals);
  chain.next();
  yield of(
    'execute the update',
    updates.map((update) => execute(BOB, 1n, update)),
  );
}

/** Every delegator has all its positions, nearly all its entries, and votes in as many referenda as can be open. */
function* holderCases(): Generator<MessageCase> {
  const chain = fundedChain(MAX_POSITIONS, {
    acl_owner: REFERENDUM.hex,
    referendum_deposit: String(POKT),
    referendum_blocks: '40',
    referendum_delay_blocks: '2',
    validator_epoch_blocks: '4',
    validator_unstaking_blocks: '8',
  });
  const of = casesOf(chain);
  const [validators, holders] = [KEYS.slice(0, MAX_POSITIONS), KEYS.slice(100, 100 + COPIES)];
  const prepare = (make: (holder: (typeof KEYS)[number]) => Message[]) =>
    chain.next(
      of(
        '',
        holders.map((key) => batchMessageOf(key, make(key))),
      ),
    );
  const changes = times(16, (n) => changeOf('message_service_fee', n, REFERENDUM));
  yield of(
    "set a validator's profile",
    validators.map((key) => profileOf(key)),
  );
  prepare((key) => validators.map((to) => delegateOf(key, to, 100n * POKT)));
  for (let n = 1; n < MAX_ENTRIES; n++) prepare((key) => validators.map((from) => undelegateOf(key, from, POKT)));
  chain.to(chain.height + 12n);
  yield of(
    'submit a referendum of 16 changes',
    times(MAX_OPEN_REFERENDA, () => submitOf(ALICE, changes)),
  );
  prepare((key) => times(MAX_OPEN_REFERENDA, (n) => voteOf(key, BigInt(1 + n), 'no')));
  yield of(
    'vote as a validator',
    validators.map((key) => voteOf(key, 1n, 'yes', key)),
  );
  yield of(
    'vote as a delegator',
    holders.map((key) => voteOf(key, 1n, 'yes')),
  );
  yield of(
    'delegate stake',
    holders.map((key) => delegateOf(key, ALICE, POKT)),
  );
  yield of(
    'undelegate stake',
    holders.map((key) => undelegateOf(key, ALICE, POKT)),
  );
  yield of(
    'redelegate stake',
    holders.map((key) => redelegateOf(key, BOB, ALICE)),
  );
  yield of(
    'withdraw stake',
    holders.map((key) => withdrawOf(key, ALICE)),
  );
  chain.to(chain.height + 40n);
  yield of('execute a referendum of 16 changes', [executionOf(ALICE, 1n, changes)]);
}

function* relayCases(): Generator<MessageCase> {
  const chain = new ServiceChain().to(1n);
  const of = casesOf(chain);
  const work = SERVICERS.map((key) => ({ key, served: chain.served(key, Array<bigint>(100).fill(1n)) }));
  const reports = work.map(({ served }) => reportOn(served, 100));
  const parties = { application: APP.address, gateway: OWNER.address, signer: APP.address };
  yield of(
    'delegate to a gateway, or undelegate',
    times(COPIES, (n) => ({ type: n % 2 === 0 ? 'utility.MessageDelegate' : 'utility.MessageUndelegate', ...parties })),
  );
  const methods = times(64, (n) => ({ name: `method_${100 + n}`.padEnd(60, 'x'), units: 1n }));
  yield of(
    'add a service with 64 prices',
    times(8, (n) => serviceOf(`new${n}`, APP, { methods })),
  );
  const shares = policyOf(KEYS.slice(0, 8), 1).members.map((address) => ({ address, basisPoints: 1 }));
  const { address: servicer } = SERVICERS[0];
  yield of('set 8 revenue shares', copies({ type: 'utility.MessageRevenueShare', servicer, shares, signer: servicer }));
  chain.to(10n);
  yield of(
    'claim',
    work.map(({ key, served }) => claimOf(served, key)),
  );
  yield of(
    'report',
    reports.map(({ message }) => message),
  );
  const seed = chain.to(16n).proofSeed(0n);
  yield of(
    'proof',
    work.map(({ key, served }) => served.prove(seed, key)),
  );
  yield of(
    'proof of a report',
    reports.map(({ message, samples }) => buildReportProof(message, samples, seed, FISHERMAN.address)),
  );
}

function* ibcCases(): Generator<MessageCase> {
  const [a, b] = withChannel(
    withConnection(withClients(new IbcChain(ibcGenesis('a-1', { protocol_version: LATEST_VERSION })))),
  );
  const { chain } = a;
  const of = casesOf(chain);
  const incoming = times(8, () => b.send({ receiver: BOB.hex }));
  a.sync();
  yield of('IBC transfer', copies(a.transferOf({ from: ALICE.address })));
  const escaped = { receiver: '\x01'.repeat(2_048), memo: '\x01'.repeat(8_192) };
  yield of('IBC transfer with the largest packet', [a.transferOf(escaped)]);
  yield of(
    'receive a packet',
    incoming.map((packet) => ibcOf([a.receive(packet)])),
  );
  const [denom] = /ibc\/[0-9A-F]{64}/.exec([...chain.values.token.keys()].join())!;
  yield of(
    'send a voucher',
    copies({ type: 'utility.MessageVoucherSend', from: BOB.address, to: ALICE.address, denom, amount: 1n }),
  );
  const limit = { channel: a.channelId, denom, maxInflow: 1n, maxOutflow: 1n, windowMs: 1_000n };
  yield of('set a rate limit', copies({ type: 'utility.MessageRateLimit', ...limit, signer: OWNER.address }));
  yield of('create a client', copies(ibcOf([createClientOf(a.seen)])));
  b.chain.signers = KEYS.slice(-HEADER_VALIDATORS);
  const follower = Object.assign(new Endpoint(chain), { other: b });
  chain.clock.nowMs = chain.timestamp_ms;
  follower.createClient();
  yield of(`update a client, ${HEADER_VALIDATORS} signatures`, [ibcOf([follower.update()])]);
  const [{ height }, { networkId }, hash] = [chain, chain.rules, new Uint8Array(32)];
  const content = { height, round: 0, headerHash: hash, partCount: 1, partsHash: hash, seconds: 1n, nanos: 0 };
  const evidence = falseCheckpointTransaction(testVote(KEYS[0]!, content, networkId), networkId, height + 1n);
  chain.view = { ...chain.view, checkpoints: { parent: { height, digest: checkpointDigest(hash) }, entries: [] } };
  yield { name: 'false checkpoint', chain, transactions: [prepareTransaction(evidence)] };
}

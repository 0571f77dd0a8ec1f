import assert from 'node:assert/strict';
import { test } from 'node:test';
import { messageTypes, type TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import type { Part } from './parts.ts';
import { type Moved, type Outcome, sentenceOf } from './sentence.ts';

const signer = 'Ann';
const upokt = (amount: number) => ({ amount: String(amount), denom: 'upokt' });
const nested = (type: string, message: object) => ({ message_type: `utility.Message${type}`, message });
const send = (to_addr: string, amount: number, from_addr = signer) =>
  nested('Send', { from_addr, to_addr, ...upokt(amount) });

function show(part: Part): string {
  if (typeof part === 'string') return part;
  if (part.kind === 'amount') return `${part.amount} ${part.denom}`;
  if (part.kind === 'referendum') return `referendum ${part.id}`;
  return part.kind === 'address' ? part.hex : `<${part.kind === 'text' ? part.text : part.value}>`;
}

function say(type: string, fields: object, outcome: Partial<Outcome> = {}): string {
  const message = { type: `utility.Message${type}`, fields } as TypedMessageJson;
  return sentenceOf(message, { tense: 'done', ...outcome })
    .map(show)
    .join('');
}

const position = { signer, validator: 'Val' };
const actor = { signer, actor_type: 'servicer', address: 'Srv' };
const gateway = { signer, application: 'App', gateway: 'Gate' };
const session = { signer, servicer: 'Srv', service: '0001', session_height: 9 };
const policy = { members: ['Ann', 'Bob', 'Cy'], threshold: 2 };
const proposed = { signer, group: 'Club', ...send('Bob', 5, 'Club') };
const numbered = { ...proposed, proposal: 3 };
const receive = {
  type_url: '/ibc.core.channel.v1.MsgRecvPacket',
  packet: { transfer: { amount: '7', path: 'uatom', receiver: 'bob' } },
};

/** The type, its fields, its sentence, and what it moved. */
const CASES: [string, object, string, Moved?][] = [
  ['Send', send('Bob', 5).message, 'Ann paid 5 upokt to Bob.'],
  [
    'VoucherSend',
    { from_addr: signer, to_addr: 'Bob', voucher: { amount: '5', denom: 'ibc/A' } },
    'Ann paid 5 ibc/A to Bob.',
  ],
  ['StakeDelegate', { ...position, ...upokt(5) }, 'Ann delegated 5 upokt to Val.'],
  ['StakeUndelegate', { ...position, ...upokt(5) }, 'Ann undelegated 5 upokt from Val.', { amount: '5' }],
  ['StakeUndelegate', position, 'Ann undelegated all 8 upokt from Val.', { amount: '8' }],
  ['StakeUndelegate', position, 'Ann undelegated everything from Val.'],
  [
    'StakeRedelegate',
    { ...position, destination: 'New', ...upokt(2000) },
    'Ann redelegated 1900 upokt from Val to New, leaving 100 upokt to unbond.',
    { amount: '2000', arrived: '1900' },
  ],
  ['StakeWithdraw', { ...position, delegator: signer }, 'Ann withdrew 4 upokt from Val.', { amount: '4' }],
  ['StakeWithdraw', { ...position, delegator: 'Bob' }, 'Ann withdrew the unbonded tokens from Val for Bob.'],
  [
    'ValidatorProfile',
    { ...position, name: 'Süd', commission: 500 },
    'Ann published the validator profile “<Süd>” for Val, asking a commission of 5 %.',
  ],
  ['Stake', { ...actor, ...upokt(5) }, 'Ann staked 5 upokt for a new servicer.'],
  [
    'EditStake',
    { ...actor, ...upokt(9) },
    'Ann raised the stake of the servicer Srv by 4 upokt to 9 upokt.',
    { amount: '4' },
  ],
  ['EditStake', { ...actor, ...upokt(9) }, 'Ann edited the servicer Srv, with a stake of 9 upokt.'],
  ['Unstake', actor, 'Ann unstaked the servicer Srv.'],
  ['Pause', { ...actor, address: signer }, 'Ann paused the servicer.'],
  ['Unpause', actor, 'Ann unpaused the servicer Srv.'],
  [
    'ReferendumSubmit',
    { signer, title: 'Why' },
    'Ann opened a referendum, “<Why>”, with a deposit of 3 upokt.',
    { amount: '3' },
  ],
  ['ReferendumVote', { ...position, id: 2, option: 'no' }, 'Ann voted no on referendum 2 as Val.'],
  ['ReferendumVote', { signer, id: 2, option: 'abstain' }, 'Ann abstained on referendum 2.'],
  ['ReferendumExecute', { signer, id: 2, messages: [] }, 'Ann executed referendum 2.'],
  [
    'ReferendumExecute',
    { signer, id: 2, messages: [nested('DaoTreasury', { action: 'send', to_addr: 'Bob', ...upokt(5) })] },
    'Ann executed referendum 2 to pay 5 upokt from the treasury to Bob.',
  ],
  ['ChangeParameter', { signer, parameter_name: 'fee', parameter_value: '1' }, 'Ann set <fee> to <1>.'],
  ['Owners', { signer, owner: 'Bob' }, 'Ann made Bob the owner of all parameters.'],
  ['Upgrade', { signer, version: 6, height: 9 }, 'Ann scheduled protocol version 6 for block 9.'],
  ['Upgrade', { signer, version: 6, height: 0 }, 'Ann cancelled the pending upgrade.'],
  ['Feature', { signer, feature: 'ibc', enabled: true, height: 9 }, 'Ann switched the feature <ibc> on from block 9.'],
  ['DaoTreasury', { signer, action: 'burn', ...upokt(5) }, 'Ann burned 5 upokt of the treasury.'],
  ['GroupCreate', { signer, group: 'Club', ...policy }, 'Ann created Club, requiring 2 of 3 members to approve.'],
  ['GroupUpdate', { signer: 'Club', ...policy }, 'Club adopted new rules, requiring 2 of 3 members to approve.'],
  ['GroupPropose', proposed, 'Ann made a proposal for Club to pay 5 upokt to Bob.'],
  ['GroupApprove', numbered, 'Ann approved proposal 3 for Club to pay 5 upokt to Bob.'],
  ['GroupRevoke', numbered, 'Ann revoked an approval of proposal 3 for Club to pay 5 upokt to Bob.'],
  ['GroupExecute', numbered, 'Ann executed proposal 3 for Club to pay 5 upokt to Bob.'],
  [
    'Transfer',
    { from_addr: signer, channel: 'channel-0', receiver: 'bob', ...upokt(5) },
    'Ann sent 5 upokt through <channel-0> to <bob> on another chain.',
  ],
  ['Ibc', { signer, messages: [{ type_url: '/MsgUpdateClient' }] }, 'Ann relayed 1 IBC message.'],
  ['Ibc', { signer, messages: [receive] }, 'Ann relayed 1 IBC message, with a packet for 7 <uatom> to <bob>.'],
  [
    'Ibc',
    { signer, messages: [receive, receive] },
    'Ann relayed 2 IBC messages, paying 14 upokt to Bob.',
    { amount: '14', payees: ['Bob', 'Bob'] },
  ],
  [
    'RateLimit',
    { signer, channel: 'channel-0', denom: 'ibc/A', window_ms: 0 },
    'Ann removed the rate limit of <ibc/A> on <channel-0>.',
  ],
  ['Delegate', gateway, 'Ann allowed the gateway Gate to sign relays for App.'],
  ['Undelegate', gateway, 'Ann ceased to allow the gateway Gate to sign relays for App.'],
  ['Service', { signer, id: '0001', name: 'Node' }, 'Ann published the service <0001>, “<Node>”.'],
  ['RevenueShare', { ...session, revenue_shares: [{ address: 'Bob' }] }, 'Ann shared the revenue of Srv with Bob.'],
  ['Claim', session, 'Ann claimed the relays of the <0001> session from block 9.'],
  ['Proof', session, 'Ann proved the relays of the <0001> session from block 9.'],
  ['Report', session, 'Ann reported on Srv in the <0001> session from block 9.'],
  ['ReportProof', session, 'Ann proved the report on Srv in the <0001> session from block 9.'],
  [
    'DoubleSign',
    { address: 'Val', height: 9 },
    'Val signed two conflicting messages for block 9, at a loss of 5 upokt of stake.',
    { amount: '5' },
  ],
  ['FalseCheckpoint', { address: 'Val', height: 9 }, 'Val signed a false checkpoint for block 9.'],
  ['Batch', { signer, messages: [send('Bob', 5), send('Cy', 6), send('Bob', 1)] }, 'Ann paid 12 upokt to 2 accounts.'],
];

test('every message type has a sentence', () => {
  const types = new Set(CASES.map(([type]) => `utility.Message${type}`));
  assert.deepEqual([...types].sort(), messageTypes().sort());
  for (const [type, fields, sentence, moved] of CASES) assert.equal(say(type, fields, { moved: [moved] }), sentence);
});

test('a message that failed, or is not yet sent, does not read as done', () => {
  const { message } = send('Bob', 5);
  assert.equal(say('Send', message, { tense: 'planned' }), 'Ann will pay 5 upokt to Bob.');
  assert.equal(
    say('Send', message, { tense: 'failed', fee: '1' }),
    'Ann failed to pay 5 upokt to Bob, and paid only the fee of 1 upokt.',
  );
});

test('a group is the subject once its proposal is executed', () => {
  assert.equal(
    say('GroupPropose', proposed, { created: ['proposal-3'] }),
    'Ann made proposal 3 for Club to pay 5 upokt to Bob.',
  );
  assert.equal(
    say('GroupApprove', numbered, { created: ['approval-3', 'execution-3'] }),
    'Club paid 5 upokt to Bob, when Ann executed proposal 3.',
  );
});

test('a batch names the amount of each message, and counts those that do not fit', () => {
  const withdrawal = nested('StakeWithdraw', { ...position, delegator: signer });
  const messages = [send('Bob', 1), send('Bob', 2), withdrawal, nested('StakeUndelegate', position)];
  const moved = [undefined, undefined, { amount: '4' }, { amount: '8' }];
  assert.equal(
    say('Batch', { signer, messages }, { moved }),
    'Ann paid 3 upokt to Bob, withdrew 4 upokt from Val and undelegated all 8 upokt from Val.',
  );
  assert.equal(
    say('Batch', { signer, messages: [...messages, ...Array(60).fill(withdrawal)] }, { moved }),
    'Ann paid 3 upokt to Bob, withdrew 4 upokt from Val and performed 61 more steps.',
  );
});

test('a type from a later release is named', () => {
  assert.equal(say('NameClaim', { signer }), 'Ann sent a message of the type “<Name claim>”.');
});

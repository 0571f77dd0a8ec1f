import type { PreparedTransaction } from '#actors/pocket/utility/core/ledger/prepared-transaction.ts';
import { editOf, stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import { changeOf, featureOf, sendOf, type TestKey, upgradeOf } from '#actors/pocket/utility/testing/fixtures.ts';
import { approve, execute, policyOf, propose, revoke, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import { batchMessageOf } from '#actors/pocket/utility/testing/holders.ts';
import { ibcOf } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import { claimOf, type Served } from '#actors/pocket/utility/testing/relays.ts';
import { serviceOf } from '#actors/pocket/utility/testing/service-network.ts';
import { max } from '#chain/encoding/bigint.ts';
import {
  ACTOR_APP,
  ACTOR_FISHERMAN,
  ACTOR_GATEWAY,
  ACTOR_SERVICER,
  ACTOR_VALIDATOR,
  stakesItself,
} from '#chain/state/actor.ts';
import { POOL_VALIDATOR_STAKE } from '#chain/state/pools.ts';
import { decodeMessage, signerOf } from '#chain/transactions/message-codecs.ts';
import type { Message, MessageReport } from '#chain/transactions/messages.ts';
import { buildReport, buildReportProof, type Sample } from '#chain/transactions/report-proof.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import {
  ACCOMPLICE,
  APP,
  coldAddress,
  HOLDER,
  HOSTILE_APP,
  HOSTILE_FISHERMAN,
  HOSTILE_GROUPS,
  HOSTILE_SERVICER,
  MEMBERS,
  MINIMUM_STAKE,
  type Party,
  POKT,
  SERVICE,
  SERVICER,
} from '../world/cast.ts';
import { openChannel } from '../world/channel.ts';
import { SESSION_BLOCKS } from '../world/genesis.ts';
import { accusationOf, doubleSignOf } from '../world/transactions.ts';
import type { World } from '../world/world.ts';
import { HolderMoves } from './holder-moves.ts';
import { RelayWork } from './relay-work.ts';

export type MessageType = Message['type'];

interface Context {
  readonly world: World;
  readonly random: RandomSource;
  readonly work: RelayWork;
}

/** Makes a message that the adversary can sign, or nothing if the moment offers none. */
type Move = (context: Context) => Message | undefined;

/** A move for every message type. A new type does not compile until it has one. */
const MOVES: Readonly<Record<MessageType, Move>> = {
  'utility.MessageSend': ({ random }) => {
    const payees = [ACCOMPLICE.address, HOLDER.address, POOL_VALIDATOR_STAKE, coldAddress(`${random.between(0, 30)}`)];
    return sendOf(HOLDER, random.pick(payees), random.pick([1n, POKT, 2n ** 100n]));
  },
  'utility.MessageStake': (context) => {
    const { actorType, key, chains } = ownActor(context);
    const signer = stakesItself(actorType) ? key : context.random.pick([HOLDER, HOLDER, key]);
    return { ...stakeOf(key, MINIMUM_STAKE + raise(context), { output: HOLDER, signer }), actorType, chains };
  },
  'utility.MessageEditStake': (context) => {
    const { actorType, key, signer, chains } = anyActor(context);
    return {
      ...editOf(key, max(MINIMUM_STAKE, context.world.stakeOf(key.hex)) + raise(context), signer),
      actorType,
      chains,
    };
  },
  'utility.MessageUnstake': onActor('utility.MessageUnstake'),
  'utility.MessagePause': onActor('utility.MessagePause'),
  'utility.MessageUnpause': onActor('utility.MessageUnpause'),
  'utility.MessageDelegate': onGateway('utility.MessageDelegate'),
  'utility.MessageUndelegate': onGateway('utility.MessageUndelegate'),
  'utility.MessageService': ({ random }) =>
    serviceOf(random.pick([SERVICE, 'mine']), HOLDER, { computeUnits: random.pick([1n, 5_000n]) }),
  'utility.MessageRevenueShare': ({ random }) => ({
    type: 'utility.MessageRevenueShare',
    servicer: random.pick([SERVICER, HOSTILE_SERVICER]).address,
    shares: [{ address: HOLDER.address, basisPoints: random.pick([1, 5_000]) }],
    signer: HOSTILE_SERVICER.address,
  }),
  'utility.MessageClaim': inWindow('claim', (served) => claimOf(served, HOSTILE_SERVICER)),
  'utility.MessageProof': inWindow('proof', (served, seed) => served.prove(seed, HOSTILE_SERVICER)),
  'utility.MessageReport': inWindow('claim', reportOf),
  'utility.MessageReportProof': inWindow('proof', (served, seed) =>
    buildReportProof(reportOf(served), samplesOf(served), seed, HOSTILE_FISHERMAN.address),
  ),
  'utility.MessageDoubleSign': (context) => doubleSignOf(ownValidator(context), nearHeight(context)),
  'utility.MessageFalseCheckpoint': withIbc((context) => {
    const { world, random } = context;
    const decided = world.chain.height - random.pick([1n, 2n, 70n]);
    // Of an honest validator it has only true votes.
    if (decided > 0n && random.happens(0.7)) return accusationOf(random.pick(world.keys.steady), decided, 'decided');
    return accusationOf(ownValidator(context), nearHeight(context), 'abandoned');
  }),
  'utility.MessageChangeParameter': ({ random }) =>
    random.pick([changeOf('acl_owner', HOLDER.hex, HOLDER), changeOf('validator_epoch_blocks', 4, HOLDER)]),
  'utility.MessageOwners': () => ({ type: 'utility.MessageOwners', owner: HOLDER.address, signer: HOLDER.address }),
  'utility.MessageUpgrade': (context) => upgradeOf(99, context.random.pick([0n, nextSession(context)]), HOLDER),
  'utility.MessageFeature': (context) => featureOf('burn_fees', true, nextSession(context), HOLDER),
  'utility.MessageDaoTreasury': () => ({
    type: 'utility.MessageDaoTreasury',
    action: 'send',
    to: HOLDER.address,
    amount: POKT,
    signer: HOLDER.address,
  }),
  'utility.MessageRateLimit': withIbc(() => openChannel().end.rateLimitOf({ maxOutflow: 1n, signer: HOLDER.address })),
  'utility.MessageIbc': withIbc(({ random }) => ibcOf([random.pick(openChannel().messages)], HOLDER)),
  'utility.MessageTransfer': withIbc(({ random }) => {
    const { end, voucher } = openChannel();
    return end.transferOf({ from: HOLDER.address, denom: random.pick(['upokt', voucher]) });
  }),
  'utility.MessageVoucherSend': withIbc(({ random }) => ({
    type: 'utility.MessageVoucherSend',
    from: HOLDER.address,
    to: random.pick(MEMBERS).address,
    denom: openChannel().voucher,
    amount: random.pick([1n, 2n ** 100n]),
  })),
  'utility.MessageGroupCreate': ({ random }) =>
    new TestGroup(HOLDER, policyOf(MEMBERS, 2), random.between(0, 3)).creation,
  'utility.MessageGroupUpdate': ({ random }) =>
    propose(HOLDER, HOSTILE_GROUPS[0]!.update(policyOf(random.pick([MEMBERS, [HOLDER]]), 1))),
  'utility.MessageGroupPropose': (context) => {
    const { random } = context;
    const group = random.pick(HOSTILE_GROUPS);
    const signer = group.address;
    const key = ownValidator(context);
    const message = random.pick<Message>([
      group.send(HOLDER.address, POKT),
      group.change('acl_owner', group.hex),
      { ...stakeOf(key, MINIMUM_STAKE), output: signer, signer },
      { ...editOf(key, context.world.stakeOf(key.hex) + 1n), signer },
      holder(context, group).move() ?? holder(context, group).submit(),
      batchMessageOf(group, [holder(context, group).delegate(), holder(context, group).vote()]),
    ]);
    return propose(random.pick(MEMBERS), message);
  },
  'utility.MessageGroupApprove': onProposal(approve),
  'utility.MessageGroupRevoke': onProposal(revoke),
  'utility.MessageGroupExecute': onProposal(execute),
  'utility.MessageValidatorProfile': (context) => holder(context, HOLDER).profile(anyActor(context).key),
  'utility.MessageStakeDelegate': (context) => holder(context).delegate(),
  'utility.MessageStakeUndelegate': (context) => holder(context).undelegate(),
  'utility.MessageStakeRedelegate': (context) => holder(context).redelegate(),
  'utility.MessageStakeWithdraw': (context) => holder(context).withdraw(),
  'utility.MessageReferendumSubmit': (context) => holder(context).submit(),
  'utility.MessageReferendumVote': (context) =>
    holder(context).vote(context.random.pick([undefined, anyActor(context).key])),
  'utility.MessageReferendumExecute': (context) => holder(context).execute(),
  'utility.MessageBatch': (context) => {
    const types = MESSAGE_TYPES.filter((type) => /Message(Send|Validator|ReferendumVote)|stake|pause/i.test(type));
    const messages = context.random
      .sample(types, context.random.between(2, 5))
      .flatMap((type) => MOVES[type](context) ?? []);
    const own = messages.filter((message) => signerOf(message) === HOLDER.address);
    return own.length < 2 ? undefined : batchMessageOf(HOLDER, own);
  },
};

export const MESSAGE_TYPES = Object.keys(MOVES) as MessageType[];

/** Returns a function that signs a random message of a type, for the next block only. */
export function mover(world: World, random: RandomSource): (type: MessageType) => PreparedTransaction[] {
  const context = { world, random, work: new RelayWork(world.chain, HOSTILE_SERVICER) };
  return (type) => {
    const message = world.keys.hostile.length > 0 ? MOVES[type](context) : undefined;
    return message === undefined ? [] : [world.sign(message, world.chain.height)];
  };
}

interface Target {
  readonly actorType: number;
  readonly key: TestKey;
  readonly signer: TestKey;
  readonly chains: string[];
}

const OWN_RELAY_ACTORS = [
  [ACTOR_APP, HOSTILE_APP],
  [ACTOR_SERVICER, HOSTILE_SERVICER],
  [ACTOR_FISHERMAN, HOSTILE_FISHERMAN],
  [ACTOR_GATEWAY, ACCOMPLICE],
] as const;

function holder({ world, random }: Context, signer: Party = random.pick([HOLDER, ...MEMBERS])): HolderMoves {
  return new HolderMoves(world, random, signer);
}

function ownValidator({ world, random }: Context): TestKey {
  return random.pick(world.keys.hostile);
}

function ownActor(context: Context): Target {
  if (context.random.happens(0.85))
    return { actorType: ACTOR_VALIDATOR, key: ownValidator(context), signer: HOLDER, chains: [] };
  const [actorType, key] = context.random.pick(OWN_RELAY_ACTORS);
  return { actorType, key, signer: key, chains: [SERVICE] };
}

function anyActor(context: Context): Target {
  const { world, random } = context;
  if (random.happens(0.9)) return ownActor(context);
  return { actorType: ACTOR_VALIDATOR, key: random.pick(world.keys.steady), signer: HOLDER, chains: [] };
}

function raise({ world, random }: Context): bigint {
  return random.pick([-1n, 0n, 1n, world.headroom / BigInt(random.between(1, 20))]);
}

/** Too old, just in time, current, or in the future. */
function nearHeight({ world: { chain }, random }: Context): bigint {
  const { maxEvidenceAge } = chain.rules;
  return max(1n, chain.height + random.pick([-maxEvidenceAge - 1n, -maxEvidenceAge, 0n, 1n]));
}

function nextSession({ world }: Context): bigint {
  return (world.chain.height / SESSION_BLOCKS + 1n) * SESSION_BLOCKS;
}

function onActor(type: `utility.Message${'Unstake' | 'Pause' | 'Unpause'}`): Move {
  return (context) => {
    const { actorType, key, signer } = anyActor(context);
    return { type, actorType, address: key.address, signer: signer.address };
  };
}

function onGateway(type: `utility.Message${'Delegate' | 'Undelegate'}`): Move {
  return ({ random }) => {
    const application = random.pick([APP, HOSTILE_APP, HOSTILE_APP]).address;
    return { type, application, gateway: ACCOMPLICE.address, signer: HOSTILE_APP.address };
  };
}

function onProposal(act: typeof approve): Move {
  return ({ world, random }) => {
    const [open] = random.sample([...world.chain.relays.state.records.proposal.values()], 1);
    return open && act(random.pick(MEMBERS), open.id, decodeMessage(open.messageType, open.message));
  };
}

function inWindow(window: 'claim' | 'proof', make: (served: Served, proofSeed: Uint8Array) => Message): Move {
  return ({ world: { chain }, work }) => {
    const open = work.find((at) => at[`${window}Open`] <= chain.height && chain.height <= at[`${window}Close`]);
    return open && make(open.served, open.proofSeed);
  };
}

function withIbc(move: Move): Move {
  return (context) => (context.world.chain.rules.ibc === null ? undefined : move(context));
}

function samplesOf({ records }: Served): Sample[] {
  return records.map((record) => ({ record, isCorrect: true, latencyMs: 1 }));
}

function reportOf(served: Served): MessageReport {
  const { address } = HOSTILE_FISHERMAN;
  return buildReport({ ...served.claimId, fisherman: address }, samplesOf(served), address);
}

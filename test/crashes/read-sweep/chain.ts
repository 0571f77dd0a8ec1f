/** A chain whose answers differ from one height to the next, so that a mix of two heights shows. */
import assert from 'node:assert/strict';
import { signedBy } from '#actors/pocket/rpc/testing/ledger-api.ts';
import { changeOf, NETWORK, sendOf, stakedEntry, testKeys } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  A,
  ALICE,
  B,
  BOB,
  delegateOf,
  holderGenesis,
  OWNER,
  POKT,
  profileOf,
  submitOf,
  voteOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { claimOf, serve } from '#actors/pocket/utility/testing/relays.ts';
import { reportOn, serviceOf } from '#actors/pocket/utility/testing/service-network.ts';
import { encodeQc, STEP_COMMIT, voteSignBytes } from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { signerOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { messages } from '#sdk/client.ts';
import type { RealLedger } from '#test/support/real-ledger.ts';
import { sign } from '#wasm/ed25519/ed25519.ts';

export const [APP, SERVICER, FISHERMAN, GATEWAY] = testKeys(6, 7, 8, 9);
export const SERVICE = '0001';
const KEYS = [A, B, ALICE, BOB, OWNER, APP, SERVICER, FISHERMAN, GATEWAY];
const STAKE = 100_000n * POKT;

const policyOf = (delayBlocks: bigint) => ({
  signer: ALICE.hex,
  members: [ALICE.hex, BOB.hex],
  threshold: 2,
  delayBlocks,
});
export const GROUP = messages.groupAddress(policyOf(0n));

export const GENESIS = holderGenesis(
  { proposer_percentage_of_fees: '50', fisherman_allow_list: FISHERMAN.hex },
  {
    accounts: KEYS.map(({ hex }) => ({ address: hex, amount: String(10n * STAKE) })),
    applications: [stakedEntry(APP, STAKE)],
    servicers: [stakedEntry(SERVICER, STAKE)],
    fishermen: [stakedEntry(FISHERMAN, STAKE)],
    gateways: [stakedEntry(GATEWAY, STAKE)],
    report_cards: [{ servicer: SERVICER.hex, cards: [{ service: SERVICE, reports: [{ samples: 4, correct: 3 }] }] }],
  },
);

const keyOf = (address: Uint8Array) => KEYS.find(({ hex }) => hex === toHex(address))!;

/** The validator set changes at the heights 1, 5, 9 and so on. So does much else. A referendum begins every 20 blocks. */
function messagesAt(height: number): Message[] {
  const referendum = BigInt(Math.ceil(height / 20));
  const transfers = [sendOf(ALICE, BOB.address, BigInt(height)), sendOf(BOB, ALICE.address, 1n)];
  if (height === 1) return [profileOf(A), submitOf(BOB), messages.createGroup(policyOf(0n))];
  if (height % 20 === 2) return [...transfers, voteOf(A, referendum, 'yes', A)];
  if (height % 4 !== 1) return transfers;
  const vote = height % 20 === 5 ? voteOf(A, referendum, 'yes', A) : voteOf(ALICE, referendum, 'no');
  return [
    ...transfers,
    delegateOf(ALICE, A, 1_000n * POKT),
    height % 20 === 1 ? submitOf(BOB) : vote,
    changeOf('message_send_fee', 10_000 + height, OWNER),
    serviceOf(SERVICE, OWNER, { name: `Version ${height}` }),
    messages.createGroup(policyOf(BigInt(height))),
    ...(height < 20
      ? [messages.propose({ signer: ALICE.hex, message: messages.send({ from: GROUP, to: BOB.hex, amount: 1n }) })]
      : []),
  ];
}

/** A claim and a report for each session. */
async function relayMessagesAt({ persistence }: RealLedger, height: number): Promise<Message[]> {
  if (height < 10 || height % 10 !== 2) return [];
  const session = { application: APP.address, service: SERVICE };
  const { id, height: sessionHeight } = await persistence.ask.session({ ...session, height: BigInt(height - 10) });
  const served = serve({ ...session, sessionHeight, sessionId: id }, { servicer: SERVICER, gateway: APP }, [1n, 1n]);
  const report = { ...reportOn(served, 1).message, fisherman: FISHERMAN.address, signer: FISHERMAN.address };
  return [claimOf(served, SERVICER), report];
}

/** Commits the blocks up to a height, and returns them. */
export async function buildChain(ledger: RealLedger, last: number): Promise<Uint8Array[]> {
  const blocks: Uint8Array[] = [];
  for (let height = 1; height <= last; height++) {
    const all = [...messagesAt(height), ...(await relayMessagesAt(ledger, height))];
    blocks.push(await ledger.advance(all.map((one, n) => signedBy(keyOf(signerOf(one)!), one, height, String(n)))));
    const { results } = await ledger.persistence.ask.results({ height: BigInt(height) });
    assert.deepEqual(
      results!.receipts.details.filter(({ code }) => code !== 0),
      [],
    );
  }
  return blocks;
}

/** Commits another ledger's block with real signatures, which a node checks once it has pruned the block. */
export async function followSigned(ledger: RealLedger, block: Uint8Array): Promise<void> {
  const { blockHash } = await ledger.execute(block);
  const { height, validators } = await ledger.persistence.ask.tip({});
  const vote = { height: height + 1n, round: 0, step: STEP_COMMIT, blockHash };
  const bytes = voteSignBytes({ ...vote, networkId: NETWORK });
  const signatures = validators.map(({ address }) => ({ address, signature: sign(keyOf(address).seed, bytes) }));
  await ledger.persistence.ask.commit({ blockHash, commitQc: encodeQc({ ...vote, signatures }) });
}

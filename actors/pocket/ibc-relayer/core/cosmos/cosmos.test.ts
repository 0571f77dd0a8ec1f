import assert from 'node:assert/strict';
import { createPublicKey, ECDH, verify as verifyEcdsa } from 'node:crypto';
import { test } from 'node:test';
import { create, toBinary } from '@bufbuild/protobuf';
import { PubKey } from 'cosmjs-types/cosmos/crypto/secp256k1/keys';
import { SignMode } from 'cosmjs-types/cosmos/tx/signing/v1beta1/signing';
import { AuthInfo, SignDoc, TxBody, TxRaw } from 'cosmjs-types/cosmos/tx/v1beta1/tx';
import * as channel from 'cosmjs-types/ibc/core/channel/v1/tx';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { SignedHeaderSchema, ValidatorSetSchema } from '#chain/gen/ibc/cometbft_pb.ts';
import { packIbcMessage } from '#chain/ibc/messages.ts';
import { packetCommitment } from '#chain/ibc/packet.ts';
import { cometHeaderHash, cometValidatorsHash, cometVoteBytes } from '#chain/ibc/tendermint/hashes.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { verify } from '#wasm/ed25519/ed25519.ts';
import { COMET_RESULTS } from '../../testing/comet-results.ts';
import { packetMessage } from '../packet-messages.ts';
import { cosmosAddress } from './address.ts';
import { abciQueryResult, commitResult, statusResult, txSearchResult, validatorsResult } from './comet-json.ts';
import { createdIds, sentPackets, writtenAcknowledgements } from './events.ts';
import { cosmosKeyOfMnemonic, parseHdPath } from './mnemonic.ts';
import { expectedSequence, feeCoins, signCosmosTransaction } from './transaction.ts';

const { header, commit } = commitResult.parse(COMET_RESULTS.commit);
const { events } = txSearchResult.parse(COMET_RESULTS.tx_search)[0]!;
const packet = sentPackets(events, 'channel-0')[0]!;

test("a real node's JSON yields the bytes that it hashed and signed", () => {
  const { validators } = validatorsResult.parse(COMET_RESULTS.validators);
  assert.equal(toHex(cometHeaderHash(header)), toHex(commit!.blockId!.hash));
  assert.equal(toHex(cometValidatorsHash(validators)), toHex(header.validatorsHash));
  const { signature, timestamp } = commit!.signatures[0]!;
  assert.ok(verify(validators[0]!.pubKey!.ed25519, cometVoteBytes(header.chainId, commit!, timestamp), signature));
  assert.equal(toHex(packetCommitment(packet)), toHex(abciQueryResult.parse(COMET_RESULTS.abci_query).value));
  assert.deepEqual(sentPackets(events, 'channel-1'), []);
});

/** Every way to replace one value in a JSON document. */
function replacers(json: unknown): ((value: unknown) => unknown)[] {
  const inner = typeof json === 'object' && json !== null ? Object.entries(json) : [];
  return [
    (value) => value,
    ...inner.flatMap(([key, part]) =>
      replacers(part).map(
        (replace) => (value: unknown) =>
          Object.assign(Array.isArray(json) ? [...json] : { ...(json as object) }, { [key]: replace(value) }),
      ),
    ),
  ];
}

test('a mutated result is refused, or can be encoded and hashed', async () => {
  const nearMisses = [undefined, '', '-1', '0x1', '1e3', 'abc', '=', `${2n ** 63n}`, `${2n ** 64n}`, 2 ** 32, -1, 0.5];
  const times = ['2026-13-45T00:00:00Z', '2026-01-01T00:00:00.1234567891Z', '2026-01-01T00:00:00+01:00', '1-2-3'];
  const values = fc.oneof(fc.constantFrom(...nearMisses, ...times), fc.jsonValue({ maxDepth: 1 }));
  const uses: Record<keyof typeof COMET_RESULTS, (json: unknown) => unknown> = {
    status: (json) => statusResult.safeParse(json).data,
    abci_query: (json) => abciQueryResult.safeParse(json).data,
    commit(json) {
      const { data } = commitResult.safeParse(json);
      return data && [toBinary(SignedHeaderSchema, data), cometHeaderHash(data.header)];
    },
    validators(json) {
      const { data } = validatorsResult.safeParse(json);
      return data && toBinary(ValidatorSetSchema, create(ValidatorSetSchema, data));
    },
    tx_search: (json) =>
      txSearchResult
        .safeParse(json)
        .data?.map((found) => [
          sentPackets(found.events, 'channel-0').map(packetCommitment),
          writtenAcknowledgements(found.events, 'channel-0', 1n),
          createdIds(found.events),
        ]),
  };
  for (const [method, use] of Object.entries(uses)) {
    const replacer = fc.constantFrom(...replacers(COMET_RESULTS[method as keyof typeof uses]));
    const results = (await fc.sample(fc.tuple(replacer, values), { numRuns: 300 })).map(([replace, value]) =>
      use(replace(value)),
    );
    assert.ok(results.includes(undefined) && results.some((result) => result !== undefined), method);
  }
});

test('an ID from an event is taken only in its usual format', () => {
  const created = (client_id: string) => createdIds([{ type: 'create_client', attributes: { client_id } }]).client;
  assert.deepEqual(['07-tendermint-12', "07-tendermint-1' OR x", '../0'].map(created), [
    '07-tendermint-12',
    undefined,
    undefined,
  ]);
});

/** The test vector of BIP-39, as Cosmos wallets derive it. */
const SECRET_KEY = fromHex('c4a48e2fce1481cd3294b4490f6678090ea98d3d0e5cd984558ab0968741b104');

test('a mnemonic gives the account of a Cosmos wallet', () => {
  assert.equal(toHex(cosmosKeyOfMnemonic(`${'abandon '.repeat(11)}about`)), toHex(SECRET_KEY));
  assert.equal(cosmosAddress(SECRET_KEY, 'cosmos'), 'cosmos19rl4cm2hmr8afy4kldpxz3fka4jguq0auqdal4');
});

test('another derivation path gives the key that other wallets derive, and a malformed one is refused', () => {
  const key = cosmosKeyOfMnemonic(`${'abandon '.repeat(11)}about`, parseHdPath('m/44h/60h/0h/0/0')!);
  assert.equal(toHex(key), '1ab42cc412b618bdea3a599e3c9bae199ebf030895b039e9db1e30dafb12b727');
  for (const path of ['', 'm', '44/0', 'm/1/', 'm/-1', "m/1''", 'm/2147483648']) assert.equal(parseHdPath(path), null);
});

test('a transaction has the bytes that cosmjs-types encodes, and a signature that OpenSSL accepts', () => {
  const [proof, acknowledgement, signer] = [Uint8Array.of(1, 2), Uint8Array.of(3), 'cosmos1signer'];
  const messages = (['receive', 'acknowledge', 'timeout'] as const).map((action) =>
    packIbcMessage({ ...packetMessage({ action, packet }, proof, header, acknowledgement), signer }),
  );
  const account = { chainId: 'hub-4', accountNumber: 7n };
  const draft = { messages, ...account, sequence: 3n, gasLimit: 200_001n, gasPrice: '0.025uatom' };
  const raw = TxRaw.decode(signCosmosTransaction(draft, SECRET_KEY));

  const { MsgRecvPacket: Recv, MsgAcknowledgement: Ack, MsgTimeout: Timeout } = channel;
  const common = { packet, signer, proofHeight: { revisionNumber: 1n, revisionHeight: header.height } };
  const expected = [
    { typeUrl: Recv.typeUrl, value: Recv.encode({ ...common, proofCommitment: proof } as never).finish() },
    { typeUrl: Ack.typeUrl, value: Ack.encode({ ...common, acknowledgement, proofAcked: proof } as never).finish() },
    {
      typeUrl: Timeout.typeUrl,
      value: Timeout.encode({ ...common, proofUnreceived: proof, nextSequenceRecv: 1n } as never).finish(),
    },
  ];
  assert.equal(toHex(raw.bodyBytes), toHex(TxBody.encode(TxBody.fromPartial({ messages: expected })).finish()));

  const key = fromHex('024f4e2ad99c34d60b9ba6283c9431a8418af8673212961f97a77b6377fcd05b62');
  const publicKey = { typeUrl: PubKey.typeUrl, value: PubKey.encode({ key }).finish() };
  const authInfo = AuthInfo.fromPartial({
    signerInfos: [{ publicKey, modeInfo: { single: { mode: SignMode.SIGN_MODE_DIRECT } }, sequence: 3n }],
    fee: { amount: [{ denom: 'uatom', amount: '5001' }], gasLimit: 200_001n },
  });
  assert.equal(toHex(raw.authInfoBytes), toHex(AuthInfo.encode(authInfo).finish()));

  const point = ECDH.convertKey(key, 'secp256k1') as Buffer;
  const [x, y] = [point.subarray(1, 33), point.subarray(33)].map((half) => half.toString('base64url'));
  const verifier = createPublicKey({ format: 'jwk', key: { kty: 'EC', crv: 'secp256k1', x, y } });
  const signDoc = SignDoc.encode({ ...raw, ...account }).finish();
  assert.ok(verifyEcdsa('sha256', signDoc, { key: verifier, dsaEncoding: 'ieee-p1363' }, raw.signatures[0]!));
});

test('fees are exact, and a sequence error yields the expected sequence', () => {
  assert.deepEqual(feeCoins(100n, '0.0stake'), []);
  assert.deepEqual(feeCoins(1n, '0.000000000000000001ibc/AB'), [{ denom: 'ibc/AB', amount: '1' }]);
  assert.deepEqual(feeCoins(10n ** 7n, '25000000000.1aevmos'), [{ denom: 'aevmos', amount: '250000000001000000' }]);
  assert.equal(expectedSequence('account sequence mismatch, expected 12, got 11: incorrect account sequence'), 12n);
  assert.equal(expectedSequence('out of gas'), null);
  assert.equal(expectedSequence('failed to execute message; memo: account sequence mismatch, expected 1'), null);
});

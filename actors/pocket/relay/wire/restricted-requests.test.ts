import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { DIAGNOSTIC_EVENTS, subscribeEvents } from '#api/routes/events.ts';
import { parseRpcBody } from './json-rpc.ts';
import { MethodPolicy } from './method-policy.ts';
import { words } from './name-patterns.ts';
import { findRestricted } from './restricted-requests.ts';

const call = (method: string, params: unknown = []): string => JSON.stringify({ id: 1, method, params });

/** The verdict of a servicer, which must equal that of a gateway, where the body is already parsed. */
function isRefused(path: string, text: string | Buffer = '', allowed: string[] = []): boolean {
  const policy = new MethodPolicy({ allowed_methods: allowed, denied_methods: [] });
  const body = Buffer.from(text);
  const [servicer, gateway] = [
    { path, body },
    { path, body, rpc: parseRpcBody(body) },
  ].map((request) => findRestricted(request, (name) => policy.lifts(name)) !== undefined);
  assert.equal(servicer, gateway, `${path} ${text.slice(0, 200)}`);
  return servicer!;
}

const RESTRICTED = words(`
  eth_sendTransaction eth_sendTransactionSync eth_sign eth_signTransaction eth_signTypedData_v4 eth_resend
  personal_unlockAccount admin_addPeer miner_setEtherbase engine_forkchoiceUpdatedV3 clique_propose debug_setHead
  debug_resetHead debug_deleteChainSlice debug_chaindbCompact debug_writeMemProfile debug_standardTraceBlockToFile
  debug_traceBlockFromFile parity_setEngineSigner qbft_proposeValidatorVote perm_addNodesToAllowlist
  anvil_setBalance hardhat_impersonateAccount evm_revert eth_sendUnsignedTransaction
  stop send sendtoaddress dumpprivkey listdescriptors walletpassphrase getbalance gettransaction invalidateblock node
  debuglevel dial_peers unsafe_flush_mempool requestAirdrop validatorExit sandbox_patch_state adv_produce_blocks`);
const ORDINARY = words(`
  eth_call eth_accounts eth_sendRawTransaction eth_sendUserOperation eth_subscribe txpool_content trace_block
  debug_traceTransaction debug_traceCall debug_traceBlockByNumber debug_getRawReceipts clique_getSigners
  sendrawtransaction getblock signrawtransactionwithkey getBalance getTransaction sendTransaction ping
  broadcast_tx_sync status net_info send_tx query unsafe_moveCall logging/setLevel message/send`);

test("each protocol's signing and administrative methods are restricted, and its traces and broadcasts are not", () => {
  assert.deepEqual(
    RESTRICTED.filter((name) => !isRefused('/', call(name))),
    [],
  );
  assert.deepEqual(
    ORDINARY.filter((name) => isRefused('/', call(name))),
    [],
  );
});

test('no spelling of a restricted method passes', () => {
  const bodies = [
    ...[call('ETH_SIGN'), call(' eth_sign'), call('\teth_sign\n'), call('\u00a0eth_sign'), call('stop\0x')],
    `[${call('eth_call')},{"method":"eth_sign"}]`,
    `[[${call('eth_sign')}]]`,
    `[${'{},'.repeat(10_001)}${call('eth_sign')}]`,
    '{"method":"\\u0065th\\u005Fsign"}',
    '{"method":"eth_sign","method":"eth_call"}',
    '{"method":"eth_call","\\u006dethod":"eth_sign"}',
    '{"method":"eth_call","METHOD":"eth_sign"}',
    '{"method\\u0000x":"eth_sign"}',
    '{"method":["eth_sign"]}',
    '{"method"\n:\r\n"eth_sign"} and more',
    '{"method":/* */"eth_sign"}',
    "{method:'eth_sign'}",
    call('eth_call') + call('eth_sign'),
    `\uFEFF${call('eth_sign')}`,
    Buffer.from(call('eth_sign'), 'utf16le'),
    'id=%00&method=eth%5Fsign',
  ];
  for (const body of bodies) assert.ok(isRefused('/', body), String(body).slice(0, 80));
  const paths = words(`
    /dial_seeds?seeds=[] /rpc/unsafe_flush_mempool/ //%2564ial_peers;a /?method=eth_sign /api?a=1&action=eth_sign
    /v1/node/crashes /V1//%6eode/relays?a /v1/p2p/peers/ /test-funds /debug/api/status /debug/pprof/heap
    /v1/subscribe?events=block%2Cnode /v1/subscribe?events=block&%65vents=actor`);
  assert.deepEqual(
    paths.filter((path) => !isRefused(path)),
    [],
  );
});

test('every diagnostic event of a node is restricted', () => {
  for (const event of DIAGNOSTIC_EVENTS) assert.ok(isRefused(`${subscribeEvents.path}?events=${event}`), event);
});

test('other APIs keep their paths and bodies', () => {
  const paths = words(`
    /api/generate /send /?action=send /eth/v1/node/syncing /cosmos/base/node/v1beta1/config /accounts/admin_bob
    /v1/query/height /v1/subscribe?events=block /wallet/savings /broadcast_tx_sync?tx=0x1`);
  assert.deepEqual(
    paths.filter((path) => isRefused(path)),
    [],
  );
  const bodies = [
    call('eth_call', [{ method: 'eth_sign' }]),
    JSON.stringify({ prompt: `Explain ${call('eth_sign')}, method // twice`, stop: ['\n'] }),
    '{"method":"bank transfer"}',
    '[[1,2],[3,4]]',
    '{"method":"POST","body":{"stop":"x"}}\n{"method":"POST"}',
    '{"method":"eth_call"',
    Buffer.from([0, 0, 0, 0, 3, 0xff, 0x25, 0x5c]),
  ];
  for (const body of bodies) assert.ok(!isRefused('/upload', body), String(body));
});

test('a search of the text finds every method that a parser finds', () => {
  const spell = (text: string) =>
    fc
      .array(fc.boolean(), { minLength: text.length, maxLength: text.length })
      .map((escapes) =>
        [...text].map((char, i) => (escapes[i] ? `\\u00${char.charCodeAt(0).toString(16)}` : char)).join(''),
      );
  const piece = fc.constantFrom('\\', '"', '\0', '%', '%2', '\\u0000', 'u00', 'method', ':', '[', ' ');
  const noise = fc.array(piece, { maxLength: 6 }).map((pieces) => JSON.stringify(pieces.join('')));
  const property = fc.property(
    noise,
    spell('method'),
    fc.constantFrom(...RESTRICTED).chain(spell),
    (other, key, name) => {
      assert.ok(isRefused('/', `{"id":${other}, "${key}" : "${name}","params":[${other}]}`));
    },
  );
  fc.assert(property, { numRuns: 1_000, seed: Number(process.env.SEED ?? 1) });
});

test('allowed_methods lifts only what it names', () => {
  const names = ['eth_sendTransaction', 'debug_setHead', 'anvil_mine', 'anvil_reset'];
  const lifted = (allowed: string): string[] => names.filter((name) => !isRefused('/', call(name), words(allowed)));
  assert.deepEqual(lifted('* /* eth_* eth_send* debug_* debug_trace* a*'), []);
  assert.deepEqual(lifted('eth_sendtransaction anvil_mine'), ['eth_sendTransaction', 'anvil_mine']);
  assert.deepEqual(lifted('anvil_* debug_set*'), ['debug_setHead', 'anvil_mine', 'anvil_reset']);
  const paths = ['/v1/node/actors', '/dial_peers'];
  const liftedPaths = (allowed: string): string[] => paths.filter((path) => !isRefused(path, '', words(allowed)));
  assert.deepEqual([liftedPaths('/* /v1/*'), liftedPaths('/v1/node/* /dial_peers')], [[], paths]);
});

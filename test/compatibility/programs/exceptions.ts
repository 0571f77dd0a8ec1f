/** Where this build breaks the last release's programs on purpose. See README.md. */
import { addressToBech32 } from '#sdk/client.ts';
import type { Edit } from './edits.ts';
import type { Exception } from './verdict.ts';

interface RemovedNames {
  /** A reference that scripts/docs/released-names.integration.test.ts compares. */
  readonly file: string;
  /** As that test prints them. */
  readonly names: readonly string[];
  /** Words of the step in CHANGELOG.md. */
  readonly step: string;
}

const BECH32 = 'Write a new recipient in Bech32';
const ALLOW = "pass the error's `data.allow` as the option `allow`";
const MOCK = "must also serve the review's queries";
const NO_ZERO = 'leave out a `height`, `to_height` or `session_height` of 0';
const MAY_DROP = 'Pass `{ mayDrop: true }`';
const ABANDONED = 'Catch `MESSAGES_ABANDONED` from';
const EMPTY_REPLY = 'A reply of `null` or `undefined`';
const WAITS = 'now wait for the restart';
const CATCH = ".catch((error: { code?: string }) => { if (error.code !== 'MESSAGES_ABANDONED') throw error; })";
const FORMER_STATUS = JSON.stringify(['name', 'up', 'restarts', 'slowHandler', 'pool', 'pending', 'instances']);
const ACTORS = 'test/contracts/actors';
const CLIENT_TEST = 'sdk/client/client.test.ts';
const PAYMENTS_TEST = 'sdk/client/transactions/payments.integration.test.ts';
const [SCRIPTED_NODE, MODEL_NETWORK] = ['sdk/client/testing/scripted-node.ts', 'sdk/client/testing/model-network.ts'];
const SHOP = '5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa';

/** The answers that a mock adds, by the last segment of the path. */
const REVIEW_ANSWERS = JSON.stringify({
  validators: { validators: [], total_validators: 0, page: 1, total_pages: 0 },
  validator: { code: 'ACTOR_NOT_FOUND', message: '' },
  dry_run: { code: 'DRY_RUN_UNSUPPORTED', message: '' },
  delegations: { height: 7, delegations: [] },
});

/** The changelog's steps, applied to the release's recipes, examples and tests, which must then pass. */
export const EDITS: readonly Edit[] = [
  { file: 'examples/README.md', from: `BOB=${SHOP}`, to: `BOB=${addressToBech32(SHOP)}`, step: BECH32 },
  { file: SCRIPTED_NODE, from: "'02'.repeat(20)", to: `'${addressToBech32('02'.repeat(20))}'`, step: BECH32 },
  {
    file: SCRIPTED_NODE,
    from: 'const json = respond(',
    to: `const route = url.pathname.split('/').at(-1)!;
    const answers = { ...${REVIEW_ANSWERS}, ...(!String(respond).includes(route) && { all_chain_params: [] }) };
    const json = (body?.validator ? undefined : Object(answers)[route]) ?? respond(`,
    step: MOCK,
  },
  {
    file: MODEL_NETWORK,
    from: "if (route === 'height')",
    to: `const answer = Object(${REVIEW_ANSWERS})[route];
    if (answer) return reply(answer);
    if (route === 'height')`,
    step: MOCK,
  },
  { file: CLIENT_TEST, from: 'value: String(height)', to: 'value: String(height ?? 0)', step: NO_ZERO },
  {
    file: CLIENT_TEST,
    from: "to: other, amount: 1n });\n  const client = clientOf('main')",
    to: "to: signer, amount: 1n });\n  const client = clientOf('main')",
    step: BECH32,
  },
  {
    file: CLIENT_TEST,
    from: 'signTransaction(copy(transaction), key)',
    to: "signTransaction(copy(transaction), key, undefined, { allow: ['OWNER_CHANGE', 'ADDRESS_UNSPENDABLE'] })",
    step: ALLOW,
  },
  {
    file: CLIENT_TEST,
    from: 'signTransaction(transaction, key)',
    to: "signTransaction(transaction, key, undefined, { allow: ['ADDRESS_UNSPENDABLE'] })",
    step: ALLOW,
  },
  {
    file: CLIENT_TEST,
    from: ": { tip, code: 'ACTOR_NOT_FOUND'",
    to: ": path === '/v1/query/height' ? { tip, height: tip } : { tip, code: 'ACTOR_NOT_FOUND'",
    step: MOCK,
  },
  {
    file: 'sdk/client/transactions/prepare.test.ts',
    from: 'prepare(node, at(0))',
    to: 'prepare(node, {})',
    step: 'A method of the client that takes no height',
  },
  {
    file: 'test/support/networks/test-network.ts',
    from: 'setConfig(network.home(number), PATIENT);',
    to: `setConfig(network.home(number), PATIENT);
      const accept = 'signer accept --sole-signer --unsigned-from 1 --home'.split(' ');
      if (number <= local.validators) await (await import('../command.ts')).potorooOrThrow(...accept, network.node(number).home);`,
    step: 'run `potoroo signer accept --sole-signer --unsigned-from 1`',
  },
  {
    file: 'test/scenarios/node/extensions/node.ts',
    from: "{ memo: 'customer' }",
    to: "{ memo: 'customer', allow: ['ADDRESS_UNKNOWN', 'TX_REFUSED'] }",
    step: ALLOW,
  },
  ...["'b'", "'named'"].map((name) => ({
    file: 'runtime/library/children.test.ts',
    from: `deepEqual(system.status(), [{ name: ${name}`,
    to: `deepEqual(JSON.parse(JSON.stringify(system.status(), ${FORMER_STATUS})), [{ name: ${name}`,
    step: 'Compare only those that you need',
  })),
  ...[
    ['schedules/participant.ts', '}`, job)\n        :', '}`, job, { mayDrop: true })\n        :', MAY_DROP],
    ['schedules/participant.ts', '}`, job);', '}`, job, { mayDrop: true });', MAY_DROP],
    ['pools/client.ts', "tell('run', job, { key })", "tell('run', job, { key, mayDrop: true })", MAY_DROP],
    ['kills/actor.ts', 'parcelOf(incarnation, told))', 'parcelOf(incarnation, told), { mayDrop: true })', MAY_DROP],
    ['kills/run.ts', 'system.stop()', `system.stop()${CATCH}`, ABANDONED],
    ['calls/fixture.ts', 'system.stop()', `system.stop()${CATCH}`, ABANDONED],
    ['schedules/run.ts', ', system.stop())', `, system.stop()${CATCH})`, ABANDONED],
    ['schedules/run.ts', '(step.actor)', `(step.actor)${CATCH}`, ABANDONED],
    ['calls/values.ts', '[true, {}]', '[true, undefined]', EMPTY_REPLY],
    ['calls/blame.ts', "[peer.tell('hang', {}), peer.tell('take', {})]", "[peer.tell('hang', {})]", WAITS],
    ['calls/blame.ts', "at a crash', losses.length, 2", "at a crash', losses.length, 1", WAITS],
    ['calls/blame.ts', "'DEAD_LETTER' : {}", "'DEAD_LETTER' : undefined", EMPTY_REPLY],
    [
      'calls/blame.ts',
      'crashes.filter(',
      'crashes.slice(Number(/^(bytes|moved)/.test(family))).filter(',
      'Allow for a third crash',
    ],
    [
      'pools/model.ts',
      "aborts === 'at once' && from === 'main'",
      "!aborts && from === 'main'",
      'may have begun by then',
    ],
  ].map(([file, from, to, step]) => ({ file: `${ACTORS}/${file}`, from: from!, to: to!, step: step! })),
];

/** The release's tests that must fail, because they assert the very behaviour that was changed. */
export const EXCEPTIONS: readonly Exception[] = [
  {
    suite: PAYMENTS_TEST,
    test: 'concurrent first calls share their reads, and each later payment is one request',
    error: /\+ +'validators',\n\+ +'delegations',\n/,
    step: MOCK,
  },
  {
    suite: CLIENT_TEST,
    test: 'follow the cursor of a history, and never end it early without an error',
    error: /Missing expected rejection/,
    step: 'ends at a page without `next_cursor`',
  },
];

/** The commands, options, codes, metrics, keys and fields of the release that no longer exist. */
export const REMOVED_NAMES: readonly RemovedNames[] = [];

import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { after, describe, it } from 'node:test';
import { logTo } from '#runtime/logging/logging.ts';
import { potoroo } from '#test/support/command.ts';
import { listenLocally } from '#test/support/http.ts';
import { LiveTable } from '../commands/localnet/display/table.ts';
import { runCommand } from '../testing/in-process.ts';
import { selectField } from './json-text.ts';

const ADDRESS = 'ab'.repeat(20);
/** Clears the screen (ESC and C1 forms), forges a line, reverses the text, and hides a tag character. */
const HOSTILE = '\x1b[2J\x9b2J\r\nforged 1\u202e\u2066\u2028\x7f\u{e0041}';
const UNSAFE = /(?!\n)[\p{Cc}\p{Cf}\p{Zl}]|^forged/mu;
const LARGE = '340282366920938463463374607431768211455';

const actor = {
  address: ADDRESS,
  actor_type: 'application',
  public_key: '',
  chains: [HOSTILE],
  service_url: HOSTILE,
  staked_amount: '1',
  paused_height: -1,
  unstaking_height: -1,
  output_addr: '',
  missed_blocks: 0,
  punished_height: 0,
};
const hashes = 'state_hash prev_state_hash val_set_hash next_val_set_hash parent_hash body_root block_hash'.split(' ');
const header = {
  ...Object.fromEntries(hashes.map((name) => [name, ''])),
  height: 1,
  network_id: HOSTILE,
  proposer_addr: ADDRESS,
  quorum_cert: null,
  timestamp: '2026-01-01T00:00:00.000Z',
  state_tree_hashes: {},
  version: 1,
};
const block = { block: { block_header: header, transactions: [] }, commit_cert: null };
const ANSWERS: Readonly<Record<string, readonly [number, string]>> = {
  '/v1/query/app': [200, JSON.stringify(actor)],
  '/v1/query/validators': [200, JSON.stringify({ page: 1, total_pages: 1, total_validators: 1, validators: [actor] })],
  '/v1/query/block': [200, JSON.stringify(block, null, 2)],
  '/v1/query/param': [200, `{"height":${LARGE}}`],
  '/v1/query/height': [400, JSON.stringify({ code: HOSTILE, message: HOSTILE })],
  '/v1/query/supply': [502, HOSTILE],
  '/v1/query/account': [200, HOSTILE],
};

describe('output that quotes a hostile node', () => {
  const server = createServer((request, response) => {
    const [status, body] = ANSWERS[request.url ?? ''] ?? [404, ''];
    response.writeHead(status).end(body);
  });
  const url = listenLocally(server);
  after(() => void server.close());
  const run = async (...words: string[]) => runCommand(...words, '--node', await url);

  it('is escaped in fields, tables and errors', async () => {
    for (const command of [
      ['application', 'status', ADDRESS],
      ['application', 'status', ADDRESS, '--field', 'service_url'],
      ['validator', 'list'],
      ['query', 'block'],
      ['query', 'height'],
      ['query', 'supply'],
    ]) {
      const { stdout, stderr } = await run(...command);
      // In an error, the client has already replaced control characters with spaces.
      assert.match(stdout + stderr, /\[2J(\\u009b| )2J(\\u000d\\u000a|\\r\\n| {2})forged/, command.join(' '));
      assert.doesNotMatch(stdout + stderr, UNSAFE, command.join(' '));
    }
  });

  it('is one line of JSON with the same value, or an error', async () => {
    const { stdout } = await potoroo('query', 'block', '--json', '--node', await url);
    assert.doesNotMatch(stdout.trimEnd(), /\n/);
    assert.doesNotMatch(stdout, UNSAFE);
    assert.equal(JSON.parse(stdout).block.block_header.network_id, HOSTILE);
    assert.match((await run('query', 'account', ADDRESS, '--json')).stderr, /^error NODE_ANSWER: /);
  });

  it('keeps every digit of a number with --field', async () => {
    assert.equal((await run('query', 'param', 'any', '--field', 'height')).stdout, `${LARGE}\n`);
  });
});

it('live tables and JSON logs escape their lines', () => {
  let written = '';
  const write = (text: string): void => {
    written += text;
  };
  const table = new LiveTable({ write, columns: 200 } as unknown as NodeJS.WriteStream);
  table.print(HOSTILE);
  table.draw([HOSTILE]);
  assert.doesNotMatch(written.replace('\x1b[2K', '').replace('\x1b[J', ''), UNSAFE);
  written = '';
  logTo('p2p', 'info', { write }).info({ agent: HOSTILE }, 'connected');
  assert.doesNotMatch(written, UNSAFE);
  assert.equal(JSON.parse(written).agent, HOSTILE);
});

it('--field selects nested values, and shows the whole output if the field is missing', () => {
  const json = '[{"name":"alice","tags":{"0":[1,null]}}]';
  assert.equal(selectField(json, '0.name'), 'alice');
  assert.equal(selectField(json, '0.tags.0'), '[1,null]');
  for (const path of ['name', '1.name', '0.name.length', '']) {
    assert.throws(() => selectField(json, path), { code: 'USAGE', message: /The command ran.*"alice"/ }, path);
  }
});

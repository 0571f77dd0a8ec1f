import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { command, formatCommand } from './commands.ts';

const ADDRESS = 'ab'.repeat(20);
const NODE = 'https://rpc.example.org/chain';

test('a command has its addresses in Bech32, and names the node without a login', () => {
  assert.equal(
    formatCommand(command`vote ${7} ${ADDRESS}`, 'https://me:secret@rpc.example.org/chain/?key=1', 'poto'),
    `potoroo vote 7 ${toBech32(ADDRESS, 'poto')} --node ${NODE} --wait`,
  );
});

test('no other text reaches a command: not as a value, a prefix or a URL', () => {
  for (const value of ['', 'Acme', '$(id)', `${ADDRESS}\n`, `${ADDRESS}; id`, '7', -1, 1.5, 1e21, Number.NaN])
    assert.equal(formatCommand(command`x ${value}`, NODE, 'poto'), null);
  assert.equal(formatCommand(command`x ${ADDRESS}`, NODE, 'a;b'), `potoroo x ${ADDRESS} --node ${NODE} --wait`);
  for (const path of ['$(id)', 'a;b', "a'b", 'a,b', 'a&b', '!1'])
    assert.equal(formatCommand(command`x`, `${NODE}/${path}/`), 'potoroo x --node NODE_URL --wait');
});

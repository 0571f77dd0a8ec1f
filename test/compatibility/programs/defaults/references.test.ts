import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readHelp, readTables } from './references.ts';

test('a table gives its column of defaults, or else what a description says of the default', () => {
  const page = `
| key | type | default | meaning |
|---|---|---|---|
| \`port\` | 1 \\| 2 | \`2\` | The default is even |
| \`port\` | 3 | \`3\` | Of another kind of chain |
| \`limit\` | integer |  | The highest price. The default is \`price\`. In uPOKT. |
| \`url\` | string | required | A node |
| \`name\` | string |  | A name |

| key | meaning |
|---|---|
| \`other\` | Default: 1 |
`;
  assert.deepEqual(readTables('ibc ', page), { 'ibc port': '2 or 3', 'ibc limit': 'The default is price' });
});

test('a help text gives the default of each option, wherever its lines break', () => {
  const page = `
## potoroo start

  -p, --port <number>  a port; 0 picks one (default:
                       8080)
  --denom <name>       the token: uPOKT (default), or a voucher
  --sort <order>       the order (choices: "asc", "desc", default: "asc")
  --wait               wait for the block

### node

| \`--home <directory>\` | the home (default: ~/.potoroo) |
`;
  assert.deepEqual(readHelp(page), {
    'command potoroo start --port': '8080',
    'command potoroo start --denom': 'uPOKT (default)',
    'command potoroo start --sort': '"asc"',
    'command node --home': '~/.potoroo',
  });
});

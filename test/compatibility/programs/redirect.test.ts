import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redirectExports } from './redirect.ts';

const IMPORT = "import { Client } from './class.ts';";
const sources = redirectExports(
  new Map([
    ['runtime/index.ts', ''],
    ['sdk/light-client.ts', "export type * from './types.ts';"],
    ['sdk/client.ts', "export {\n  Client,\n  type Hex,\n} from './class.ts';\nexport * as messages from './all.ts';"],
    ['sdk/types.ts', 'export interface Block {}'],
    ['sdk/class.ts', 'export class Client {}'],
    ['sdk/all.ts', "export function send() {}\nexport type Fields = {};\nexport * from './more.ts';"],
    ['sdk/more.ts', 'export function vote() {}'],
    ['sdk/class.test.ts', IMPORT],
    ['sdk/fixture.ts', IMPORT],
    ['cli/fixture.ts', "import { Client } from '#sdk/class.ts';"],
  ]),
);

test('an entry takes each of its values and types from the package', () => {
  assert.equal(sources.get('sdk/client.ts'), "export { Client,type Hex,messages } from 'potoroo/client';\n");
  assert.equal(sources.get('sdk/light-client.ts'), "export { type Block } from 'potoroo/light-client';\n");
});

test('an unchanged test gets public names from the package, also through an internal module', () => {
  assert.equal(sources.get('sdk/class.test.ts'), IMPORT);
  assert.equal(
    sources.get('sdk/class.ts'),
    "export * from './class.released.ts';\nexport { Client,type Hex } from 'potoroo/client';\n",
  );
  assert.match(sources.get('sdk/all.ts')!, /from 'potoroo\/client';\nexport const { send,vote } = messages;/);
});

test('other code keeps the released modules', () => {
  assert.equal(sources.get('sdk/fixture.ts'), "import { Client } from './class.released.ts';");
  assert.equal(sources.get('cli/fixture.ts'), "import { Client } from '#sdk/class.released.ts';");
  assert.equal(sources.get('sdk/class.released.ts'), 'export class Client {}');
});

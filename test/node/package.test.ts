import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/** What `npm pack` makes, installed far from any checkout as a user has it. */

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const run = promisify(execFile);

/** Everything that may be in the package. */
const PRODUCT = [
  /^(package\.json|README\.md|LICENSE|bin\/(potoroo|node-version\.js|package\.json))$/,
  /^dist\/threads\/([\w-]+\.c?js(\.map)?|LICENSES\.txt|commit\.txt)$/,
  /^dist\/sbom\.cdx\.json$/,
  /^dist\/page\/([\w.-]+\.(html|js|css|svg|wasm)(\.gz|\.map)?|LICENSES\.txt)$/,
  /^dist\/types\/[\w/-]+\.d\.ts$/,
  /^wasm\/build\/\w+\.(plain|simd|relaxed)\.wasm$/,
  /^docs\/(operate|relays|byron|reference|develop)\/[\w.-]+\.(md|json)$/,
  /^docs\/(concepts\.md|images\/page\.png)$/,
  /^deploy\/(systemd\/potoroo(-\w+)?\.service|grafana\/\w+\.json|prometheus\/(prometheus|potoroo\.rules)\.yml)$/,
  /^deploy\/helm\/potoroo\/(Chart\.yaml|values\.(yaml|schema\.json)|(templates|dashboards)\/[\w-]+\.(yaml|tpl|txt|json))$/,
];
/** Beyond this something is in it that was not meant to be. */
const MAX_PACKED_BYTES = 10_500_000;

/** What people have in a checkout: keys, homes and networks. */
const PRIVATE = ['home/keys/validator.json', 'keys/node.key', 'localnet/node-1/signer/record', 'docs/operate/me.key'];

const PROGRAM = `
import { genesisValidators, hasCode, parseGenesis, parseStateProof, type Trust, trustGenesis } from 'potoroo/light-client';
import type { StateProofJson } from 'potoroo/light-client';

export const height = (json: StateProofJson): number => json.height;
// @ts-expect-error a number is not a string: the types are there
export const text = (json: StateProofJson): string => json.height;
export const trust = (genesis: string): Trust => trustGenesis(parseGenesis(genesis));
export const count = (genesis: string): number => genesisValidators(parseGenesis(genesis)).list.length;
export const refused = (json: unknown): boolean => {
  try {
    return parseStateProof(json) === undefined;
  } catch (error) {
    return hasCode(error, 'PROOF_MALFORMED');
  }
};
`;

const TYPESCRIPT = {
  compilerOptions: { strict: true, target: 'es2022', lib: ['es2022'], module: 'nodenext', types: [] },
  files: ['program.ts'],
};

describe('the package', () => {
  const folder = mkdtempSync(join(tmpdir(), 'potoroo-package-'));
  const checkout = join(folder, 'checkout');
  const installed = join(folder, "Zoë's node");
  let files: string[] = [];
  let tarball = '';

  before(async () => {
    const left = ['.git', 'node_modules', 'localnet'].map((name) => join(ROOT, name));
    cpSync(ROOT, checkout, { recursive: true, filter: (path) => !left.includes(path) });
    for (const path of PRIVATE) {
      mkdirSync(join(checkout, path, '..'), { recursive: true });
      writeFileSync(join(checkout, path), 'secret');
    }
    // Without scripts: this checkout is built, and what was built is to be packed.
    const { stdout } = await run('npm', ['pack', '--ignore-scripts', '--json'], { cwd: checkout });
    files = (JSON.parse(stdout) as { files: { path: string }[] }[])[0]!.files.map(({ path }) => path);
    tarball = join(checkout, readdirSync(checkout).find((name) => name.endsWith('.tgz'))!);
    mkdirSync(installed);
    // The package `node` gets its binary by a script; those of potoroo's packages may run or not.
    const project = { private: true, type: 'module', allowScripts: { node: true } };
    writeFileSync(join(installed, 'package.json'), JSON.stringify(project));
    const packages = [tarball, 'node@latest'];
    const { EXTRA_CERTIFICATES, NODE_EXTRA_CA_CERTS } = process.env;
    const env = { ...process.env, NODE_EXTRA_CA_CERTS: EXTRA_CERTIFICATES ?? NODE_EXTRA_CA_CERTS };
    await run('npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', ...packages], { cwd: installed, env });
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  it('contains the product and nothing else', () => {
    const others = files.filter((path) => !PRODUCT.some((pattern) => pattern.test(path)));
    assert.deepEqual(others, []);
    for (const file of ['dist/threads/main.js', 'dist/page/index.html']) assert.ok(files.includes(file), file);
    assert.ok(statSync(tarball).size < MAX_PACKED_BYTES, `${basename(tarball)}: ${statSync(tarball).size} bytes`);
  });

  it('runs a network on the newest Node', async () => {
    // npx finds the Node that is installed beside potoroo before any other.
    const node = await run('npx', ['node', '--version'], { cwd: installed });
    const newest = readFileSync(join(installed, 'node_modules', 'node', 'package.json'), 'utf8');
    assert.equal(node.stdout.trim(), `v${JSON.parse(newest).version}`);
    const parameters = ['potoroo', 'localnet', '--validators', '1', '--blocks', '3', '--json'];
    const { stdout, stderr } = await run('npx', parameters, { cwd: installed });
    assert.match(stderr, /^\s*npx potoroo /m, 'commands to try are called as this one was');
    const { validators, height, state_hashes_equal } = JSON.parse(stdout);
    assert.deepEqual({ validators, state_hashes_equal }, { validators: 1, state_hashes_equal: true });
    assert.ok(height >= 3);
  });

  it('exports the light client to TypeScript and JavaScript', async () => {
    writeFileSync(join(installed, 'program.ts'), PROGRAM);
    writeFileSync(join(installed, 'tsconfig.json'), JSON.stringify(TYPESCRIPT));
    const tsc = join(ROOT, 'node_modules', 'typescript-native', 'bin', 'tsc');
    await run(process.execPath, [tsc, '-p', installed]).catch(({ stdout }) => assert.fail(stdout));
    const script = `import { count, refused } from './program.js';
import { readFileSync } from 'node:fs';
console.log(count(readFileSync('localnet/node-1/genesis.json', 'utf8')), refused({}));`;
    const { stdout } = await run(process.execPath, ['--input-type=module', '-e', script], { cwd: installed });
    assert.equal(stdout, '1 true\n');
  });
});

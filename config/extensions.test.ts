import assert from 'node:assert/strict';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { checkFiles } from '#cli/commands/config/files.ts';
import { redactedConfig } from '#cli/commands/config/settings.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { parseConfig, traceConfig } from './load.ts';

const home = temporaryDirectory();
const entry = { name: 'hook', module: 'hook.mjs' };

it('refuses a wrong extension, and the name of any actor of a node', () => {
  const pocket = new URL('../actors/pocket/', import.meta.url);
  const actors = readdirSync(pocket).filter((name) => existsSync(new URL(`${name}/index.ts`, pocket)));
  assert.ok(actors.includes('rpc'));
  const refuses = (extensions: object[], message: RegExp): void =>
    assert.throws(() => parseConfig(JSON.stringify({ extensions })), { code: 'CONFIG_INVALID', message });
  for (const name of [...actors, 'main', 'database', '', '../a', 'Hook']) refuses([{ ...entry, name }], /0\.name/);
  for (const module of ['', 'file:///a.mjs']) refuses([{ ...entry, module }], /0\.module/);
  refuses([entry, entry], /1\.name .* twice/);
  refuses([{ ...entry, config: 'secret' }], /0\.config is "\*\*\*"/);
  refuses(
    Array.from({ length: 17 }, (_, index) => ({ ...entry, name: `a${index}` })),
    /16/,
  );
});

it("finds an extension's module in the home, and hides its settings", () => {
  const extensions = [{ ...entry, config: { token: '', deep: [{ key: 'hunter2' }] } }];
  writeFileSync(join(home, 'config.json'), JSON.stringify({ extensions, signer: { key_file: 'token' } }));
  writeFileSync(join(home, 'token'), '00987654\n');
  const traced = traceConfig(home, { POTOROO_EXTENSIONS__0__CONFIG__TOKEN__FILE: join(home, 'token') });
  assert.equal(traced.config.extensions![0]!.config.token, '00987654');
  assert.doesNotMatch(JSON.stringify(redactedConfig(traced)), /hunter2|987654/);
  assert.throws(() => checkFiles(traced.config, true), /extensions\.0\.module/);
  writeFileSync(join(home, entry.module), '');
  checkFiles(traced.config, true);
});

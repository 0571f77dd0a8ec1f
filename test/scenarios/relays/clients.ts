/** The Ethereum node and its clients are a separate package in clients/, because no other test needs them. */
import assert from 'node:assert/strict';
import { execFileSync, type StdioOptions } from 'node:child_process';
import { copyFileSync, cpSync, existsSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join } from 'node:path';
import { callOf } from '#actors/pocket/gateway/testing/three-servicers.ts';
import { cached, digestOf } from '#test/support/cache.ts';
import { postJson } from '#test/support/http.ts';
import { ROOT } from '#test/support/pages.ts';
import { installPython } from '#test/support/python.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { RunningProcess } from '#test/support/running-command.ts';

const CLIENTS = join(ROOT, 'test/scenarios/relays/clients');

/** The path of the binary. Its npm wrapper is a script, and killing that would leave anvil running. */
export function anvil(): string {
  const { platform, arch } = process;
  const name = `@foundry-rs/anvil-${platform}-${arch === 'x64' ? 'amd64' : arch}`;
  return createRequire(join(installJavaScriptClients(), 'package.json')).resolve(`${name}/bin/anvil`);
}

/** Sends one JSON-RPC call that must succeed, and returns its result. */
export async function callEthereum(url: string, method: string, ...params: unknown[]) {
  const { result, error } = await (await postJson(url, callOf(method, params))).json();
  assert.equal(error, undefined, method);
  return result;
}

/** Returns the directory of the installed package. */
export function installJavaScriptClients(): string {
  return cached(`ethereum-clients-${digestOf(join(CLIENTS, 'package-lock.json'))}`, (directory) => {
    for (const name of ['package.json', 'package-lock.json']) copyFileSync(join(CLIENTS, name), join(directory, name));
    runIn(directory, 'npm', 'ci', '--no-audit', '--no-fund', '--loglevel=error');
  });
}

/** Returns the interpreter that has web3.py. */
export function installPythonClient(): string {
  return installPython('web3-py', join(CLIENTS, 'requirements.txt'));
}

/** Starts a program of that package. It runs until its standard input ends. */
export function startClient(
  fixture: Fixture,
  command: readonly string[],
  stdio: StdioOptions = ['pipe', 'pipe', 'inherit'],
): RunningProcess {
  const client = new RunningProcess(command, { cwd: copyPrograms(fixture), stdio });
  // A client that has failed no longer reads.
  client.child.stdin!.on('error', () => undefined);
  fixture.defer(() => client.end());
  return client;
}

/** Node.js looks for packages beside a program, so the programs run in a copy that links to the cache. */
function copyPrograms({ directory }: Fixture): string {
  const copy = join(directory, 'clients');
  if (existsSync(copy)) return copy;
  cpSync(CLIENTS, copy, { recursive: true, filter: (path) => basename(path) !== 'node_modules' });
  symlinkSync(join(installJavaScriptClients(), 'node_modules'), join(copy, 'node_modules'));
  return copy;
}

function runIn(cwd: string, program: string, ...parameters: string[]): void {
  execFileSync(program, parameters, { cwd, stdio: ['ignore', 2, 2] });
}

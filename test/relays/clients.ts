/** The Ethereum node and its clients are a separate package in clients/, because no other test needs them. */
import assert from 'node:assert/strict';
import { execFileSync, type StdioOptions } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { callOf } from '../../actors/pocket/gateway/testing/three-servicers.ts';
import { withExtraCertificates } from '../support/environment.ts';
import { postJson } from '../support/http.ts';
import type { Fixture } from '../support/relays/fixture.ts';
import { RunningProcess } from '../support/running-command.ts';

const CLIENTS = new URL('../../../test/relays/clients', import.meta.url).pathname;

/** The path of the binary. Its npm wrapper is a script, and killing that would leave anvil running. */
export function anvil(): string {
  const { platform, arch } = process;
  const name = `@foundry-rs/anvil-${platform}-${arch === 'x64' ? 'amd64' : arch}`;
  return createRequire(join(CLIENTS, 'package.json')).resolve(`${name}/bin/anvil`);
}

/** Sends one JSON-RPC call that must succeed, and returns its result. */
export async function callEthereum(url: string, method: string, ...params: unknown[]) {
  const { result, error } = await (await postJson(url, callOf(method, params))).json();
  assert.equal(error, undefined, method);
  return result;
}

export function installJavaScriptClients(): void {
  installOnce('package-lock.json', () => runInClients('npm', 'install', '--no-audit', '--no-fund', '--loglevel=error'));
}

export function installPythonClient(): void {
  installOnce('requirements.txt', () => {
    runInClients('python3', '-m', 'venv', 'node_modules/.python');
    runInClients('node_modules/.python/bin/pip', 'install', '--quiet', '--requirement', 'requirements.txt');
  });
}

/** Installs only if the list of packages has changed, because another scenario may be using them. */
function installOnce(list: string, install: () => void): void {
  const installed = join(CLIENTS, 'node_modules', `.installed-${list}`);
  const read = (): string => readFileSync(join(CLIENTS, list), 'utf8');
  if (existsSync(installed) && readFileSync(installed, 'utf8') === read()) return;
  install();
  writeFileSync(installed, read());
}

/** Starts a program of that package. It runs until its standard input ends. */
export function startClient(
  fixture: Fixture,
  command: readonly string[],
  stdio: StdioOptions = ['pipe', 'pipe', 'inherit'],
): RunningProcess {
  const client = new RunningProcess(command, { cwd: CLIENTS, stdio });
  // A client that has failed no longer reads.
  client.child.stdin!.on('error', () => undefined);
  fixture.defer(() => client.end());
  return client;
}

function runInClients(program: string, ...parameters: string[]): void {
  execFileSync(program, parameters, { cwd: CLIENTS, env: withExtraCertificates(), stdio: ['ignore', 2, 2] });
}

import { join } from 'node:path';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { PATH_WITH_POTOROO } from '#test/support/pages.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import { anvil } from '../clients.ts';
import { ManagedProcess } from '../managed-process.ts';

/** An Ethereum node, and the directory and port for `potoroo gateway local`. */
export interface LocalGateway {
  readonly node: ManagedProcess;
  readonly nodeUrl: string;
  readonly port: number;
  /** Runs a command line until it has printed the address to call. Only the first one is given the port. */
  start(line: string): Promise<{ command: RunningProcess; url: string }>;
}

export async function startAnvil(fixture: Fixture, name: string, ...options: string[]) {
  const [port] = await chooseAdditionalPorts([], 1);
  const url = `http://127.0.0.1:${port}`;
  const program = [anvil(), '--port', String(port), '--timestamp', '1700000000', ...options];
  const node = new ManagedProcess(fixture, program, { log: join(fixture.directory, `anvil-${name}.log`), url });
  await node.start();
  return { node, url };
}

export async function prepareLocalGateway(fixture: Fixture): Promise<LocalGateway> {
  const { directory, defer } = fixture;
  const { node, url: nodeUrl } = await startAnvil(fixture, 'own');
  const [port] = await chooseAdditionalPorts([], 1);
  let options = `--port ${port}`;
  const start = async (line: string) => {
    const env = { ...process.env, HOME: directory, PATH: PATH_WITH_POTOROO };
    const command = new RunningProcess(['sh', '-c', `exec ${line} ${options}`], { cwd: directory, env });
    options = '';
    defer(() => command.end());
    const [, url] = await command.waitForOutput(/^Call (\S+) .*\n/m);
    return { command, url: url! };
  };
  return { node, nodeUrl, port: port!, start };
}

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { findFreePort } from '#runtime/testing/free-port.ts';
import { until } from '#test/support/command.ts';
import { codeBlocks } from '#test/support/pages.ts';
import { RunningProcess } from '#test/support/running-command.ts';

const PROGRAM = '/usr/sbin/nginx';

/** The `skip` option of tests that need it. */
export const NO_NGINX = !existsSync(PROGRAM) && `${PROGRAM} is not installed`;

/** Runs the manual's recipe in front of a node until the test ends, without TLS. Returns its URL. */
export async function startNginx(context: TestContext, nodeUrl: string): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-nginx-'));
  const address = `127.0.0.1:${await findFreePort()}`;
  const recipe = codeBlocks('docs/operate/deploy.md', 'nginx')
    .get('Behind a proxy')!
    .replaceAll('127.0.0.1:50832', new URL(nodeUrl).host)
    .replace('server {', `$& listen ${address};`);
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  const main = 'daemon off; master_process off; pid pid; error_log stderr; events {}';
  writeFileSync(join(directory, 'conf'), `${main} http { access_log off; ${paths.join('')} ${recipe} }`);
  const nginx = new RunningProcess([PROGRAM, '-p', directory, '-c', 'conf']);
  context.after(() => nginx.end('SIGKILL').then(() => rmSync(directory, { recursive: true })));
  // It writes this file once it listens.
  await until('nginx', () => {
    nginx.assertRunning();
    return existsSync(join(directory, 'pid'));
  });
  return `http://${address}`;
}

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import * as http from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { hasCode } from '../../runtime/errors.ts';
import { NodeClient } from './node-client.ts';

const BIN = fileURLToPath(new URL('../../../bin/potoroo', import.meta.url));

/** For localhost, from 2020 to 2120, signed by itself; of no use elsewhere. */
const KEY = `-----BEGIN PRIVATE KEY-----
MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgM2Nqt9FIQtfibf3+
dcTy7iZE0YdR8f6vWBWmOQk3+yWhRANCAATzwLFZR2rUZOmmwZcgesmoFyEgw8fc
pxdjfb4dU7yYd3fshANLiDh90FPpkiQexqZSK9U5Y5l/jsa7jySiEZwh
-----END PRIVATE KEY-----`;
const CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIIBYTCCAQegAwIBAgIBATAKBggqhkjOPQQDAjAUMRIwEAYDVQQDDAlsb2NhbGhv
c3QwIBcNMjAwMTAxMDAwMDAwWhgPMjEyMDAxMDEwMDAwMDBaMBQxEjAQBgNVBAMM
CWxvY2FsaG9zdDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABPPAsVlHatRk6abB
lyB6yagXISDDx9ynF2N9vh1TvJh3d+yEA0uIOH3QU+mSJB7GplIr1TljmX+OxruP
JKIRnCGjSDBGMA8GA1UdEwEB/wQFMAMBAf8wFAYDVR0RBA0wC4IJbG9jYWxob3N0
MB0GA1UdDgQWBBTskrI2OSsYenkzmjVfecgO1n2fGTAKBggqhkjOPQQDAgNIADBF
AiEA8J9Rp77LeSJf2HFw9KvAMLap99RTaylD57qFLHZMhcACIGDkd29pEqTJpwIz
xvOoprQ3uV14V31qoETmQWyJfuYX
-----END CERTIFICATE-----`;

describe('a node behind a TLS proxy', () => {
  let server: Server;
  let url: string;
  let directory: string;

  before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'potoroo-tls-'));
    writeFileSync(join(directory, 'ca.pem'), CERTIFICATE);
    server = createServer({ key: KEY, cert: CERTIFICATE }, (request, response) => {
      response.end(request.url === '/node/v1/query/height' ? '{"height":7}' : '{}');
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    url = `https://localhost:${(server.address() as AddressInfo).port}/node/`;
  });
  after(() => {
    server.closeAllConnections();
    server.close();
    rmSync(directory, { recursive: true, force: true });
  });

  it('is rejected if its certificate is untrusted', async () => {
    const client = new NodeClient(url);
    await assert.rejects(
      client.get('/v1/query/height'),
      (error) => hasCode(error, 'NODE_UNREACHABLE') && /certificate/.test(String(error)),
    );
    client.close();
  });

  it('answers once the certificate is trusted', async () => {
    const env = { ...process.env, NODE_EXTRA_CA_CERTS: join(directory, 'ca.pem') };
    const answer = await new Promise<string>((resolve) => {
      execFile(process.execPath, [BIN, 'query', 'height', '--node', url], { env }, (error, stdout) =>
        resolve(error?.message ?? stdout),
      );
    });
    assert.match(answer, /^height +7\n$/);
  });
});

describe('a keep-alive connection', () => {
  it('is closed by the client when idle, so that no request races with the server closing it', {
    timeout: 30_000,
  }, async (t) => {
    // It announces a limit, but never closes a connection itself.
    const server = http.createServer({ keepAliveTimeout: 0 }, (_request, response) => {
      response.setHeader('keep-alive', 'timeout=2').end('7');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const client = new NodeClient(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    t.after(() => {
      client.close();
      server.close();
    });
    const closed = once(server, 'connection').then(([socket]) => once(socket, 'end'));
    assert.equal(await client.get('/'), '7');
    await closed;
    assert.equal(await client.get('/'), '7');
  });
});

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/** A self-signed certificate for 127.0.0.1 and backend.invalid. Its files are deleted after the test. */
export function createCertificate(t: TestContext): { certFile: string; keyFile: string } {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-certificate-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const [certFile, keyFile] = [join(directory, 'cert.pem'), join(directory, 'key.pem')];
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', keyFile];
  const names = ['-subj', '/CN=127.0.0.1', '-addext', 'subjectAltName=IP:127.0.0.1,DNS:backend.invalid'];
  execFileSync('openssl', ['req', '-x509', ...key, ...names, '-out', certFile], { stdio: 'ignore' });
  return { certFile, keyFile };
}

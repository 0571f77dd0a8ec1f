import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';

/** A self-signed certificate for 127.0.0.1 and backend.invalid. */
export function createCertificate(): { certFile: string; keyFile: string } {
  const directory = temporaryDirectory();
  const [certFile, keyFile] = [join(directory, 'cert.pem'), join(directory, 'key.pem')];
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', keyFile];
  const names = ['-subj', '/CN=127.0.0.1', '-addext', 'subjectAltName=IP:127.0.0.1,DNS:backend.invalid'];
  execFileSync('openssl', ['req', '-x509', ...key, ...names, '-out', certFile], { stdio: 'ignore' });
  return { certFile, keyFile };
}

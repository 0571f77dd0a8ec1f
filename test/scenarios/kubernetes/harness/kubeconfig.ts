import { writeFileSync } from 'node:fs';
import type { ApiAccess } from '#cli/commands/kubernetes/api.ts';

export function writeKubeconfig(path: string, { url, ca, token }: ApiAccess, namespace = 'default'): void {
  const name = 'test';
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { server: url, 'certificate-authority-data': Buffer.from(ca).toString('base64') } }],
    users: [{ name, user: { token } }],
    contexts: [{ name, context: { cluster: name, user: name, namespace } }],
    'current-context': name,
  };
  writeFileSync(path, JSON.stringify(config), { mode: 0o640 });
}

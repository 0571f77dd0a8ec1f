import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { KubernetesApi } from '#cli/commands/kubernetes/api.ts';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { until } from '#test/support/command.ts';
import { writeKubeconfig } from './kubeconfig.ts';
import { ProcessGroup } from './process-group.ts';

/** Fewer garbage collections trade memory for CPU time. */
export const GO_ENVIRONMENT = { PATH: process.env.PATH, GOGC: '300' };

/** An overloaded machine needs more than a minute. */
const START_MS = 240_000;
const CONTROLLERS = [
  'statefulset',
  'deployment',
  'replicaset',
  'job',
  'disruption',
  'garbagecollector',
  'serviceaccount',
  'namespace',
  'resourcequota',
  'pvc-protection',
  'root-ca-cert-publisher',
];

/** Starts etcd, kube-apiserver and kube-controller-manager on 127.0.0.1. Their logs are in `directory`. */
export async function startControlPlane(directory: string) {
  const at = (name: string): string => join(directory, name);
  const children = new Map<string, ProcessGroup>();
  const start = (program: string, flags: Readonly<Record<string, string | number | boolean>>): void => {
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    children.set(
      program,
      new ProcessGroup({ program, args, env: GO_ENVIRONMENT, cwd: directory }, at(`${program}.log`)),
    );
  };
  const waitFor = <T>(what: string, poll: () => T | false | Promise<T | false>): Promise<T> =>
    until(
      what,
      () => {
        const [ended] = [...children].find(([, child]) => child.hasExited) ?? [];
        if (ended !== undefined) throw new Error(`${ended} exited: see ${at(`${ended}.log`)}`);
        return poll();
      },
      START_MS,
    );

  const [clientPort, peerPort, apiPort] = await chooseAdditionalPorts([], 3);
  const etcd = `http://127.0.0.1:${clientPort}`;
  const etcdPeer = `http://127.0.0.1:${peerPort}`;
  const token = randomBytes(16).toString('hex');
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  writeFileSync(at('tokens.csv'), `${token},admin,1,system:masters\n`, { mode: 0o600 });
  writeFileSync(at('signing.key'), privateKey.export({ type: 'sec1', format: 'pem' }), { mode: 0o600 });
  start('etcd', {
    'data-dir': at('etcd'),
    'listen-client-urls': etcd,
    'advertise-client-urls': etcd,
    'listen-peer-urls': etcdPeer,
    'initial-advertise-peer-urls': etcdPeer,
    'initial-cluster': `default=${etcdPeer}`,
    'unsafe-no-fsync': true,
  });
  start('kube-apiserver', {
    'etcd-servers': etcd,
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'endpoint-reconciler-type': 'none',
    'secure-port': apiPort!,
    'cert-dir': at('certs'),
    'token-auth-file': at('tokens.csv'),
    'authorization-mode': 'RBAC',
    'service-account-issuer': 'test',
    'service-account-key-file': at('signing.key'),
    'service-account-signing-key-file': at('signing.key'),
    // Nothing connects to these addresses: names resolve straight to pods.
    'service-cluster-ip-range': '10.96.0.0/24',
  });

  // The key is written after the certificate.
  await waitFor("the API server's certificate", () => existsSync(at('certs/apiserver.key')));
  const certificate = at('certs/apiserver.crt');
  const access = { url: `https://127.0.0.1:${apiPort}`, ca: readFileSync(certificate, 'utf8'), token };
  const api = new KubernetesApi(access);
  const exists = (path: string): Promise<boolean> => api.get(path).then(Boolean, () => false);
  const kubeconfig = at('kubeconfig');
  writeKubeconfig(kubeconfig, access);
  await waitFor('the API server', () => exists('/api/v1/namespaces/default'));
  start('kube-controller-manager', {
    kubeconfig,
    'secure-port': 0,
    'leader-elect': false,
    'root-ca-file': certificate,
    controllers: CONTROLLERS.join(),
  });
  await waitFor('the controllers', () => exists('/api/v1/namespaces/default/serviceaccounts/default'));
  return {
    /** An administrator's access. */
    access,
    api,
    kubeconfig,
    async stop() {
      await api.close();
      await Promise.all([...children.values()].map((child) => child.stop(0)));
    },
  };
}

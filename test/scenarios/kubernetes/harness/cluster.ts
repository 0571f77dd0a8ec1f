import { join, resolve } from 'node:path';
import type { ApiAccess, KubernetesApi } from '#cli/commands/kubernetes/api.ts';
import { outputOf, until } from '#test/support/command.ts';
import { GO_ENVIRONMENT, startControlPlane } from './control-plane.ts';
import { Kubelet } from './kubelet.ts';
import { findPodUser, shareCheckout } from './pod-user.ts';

const DELETE_MS = 180_000;
/** For pods to start, or a chain to make some blocks. */
export const WAIT_MS = 240_000;
export const RPC_PORT = 50_832;

/** A real control plane, with a stand-in for its nodes. */
export interface Cluster {
  /** With an administrator's rights. */
  readonly api: KubernetesApi;
  readonly access: ApiAccess;
  readonly kubelet: Kubelet;
  readonly kubeconfig: string;
  /** For scratch files. It also has all logs. */
  readonly directory: string;
  /** A built checkout of release 0.5.0. */
  readonly released: string | undefined;
  /** Resolves with the standard output, or rejects with all output in the message. */
  kubectl(args: readonly string[], input?: string): Promise<string>;
  helm(args: readonly string[]): Promise<string>;
  /** The namespace enforces Pod Security `restricted`. */
  createNamespace(name: string): Promise<void>;
  /** Resolves when the processes of its pods have ended. */
  deleteNamespace(name: string): Promise<void>;
  stop(): Promise<void>;
}

/** @param checkout of release 0.5.0 */
export async function startCluster(directory: string, checkout: string | undefined): Promise<Cluster> {
  const podUser = findPodUser();
  const released = checkout && shareCheckout(resolve(checkout), join(directory, 'released'), podUser);
  const controlPlane = await startControlPlane(directory);
  const { api, access, kubeconfig } = controlPlane;
  const kubelet = new Kubelet({ api, access, directory, dnsFile: join(directory, 'dns.json'), podUser, released });
  // Nothing else is inherited, so that neither tool can reach the user's own cluster.
  const env = { ...GO_ENVIRONMENT, HOME: directory, KUBECONFIG: kubeconfig };
  return {
    api,
    access,
    kubelet,
    kubeconfig,
    directory,
    released,
    kubectl: (args, input) => outputOf(['kubectl', ...args], { env, input }),
    helm: (args) => outputOf(['helm', ...args], { env }),
    async createNamespace(name) {
      const labels = Object.fromEntries(
        ['enforce', 'warn'].map((mode) => [`pod-security.kubernetes.io/${mode}`, 'restricted']),
      );
      await api.request('POST', '/api/v1/namespaces', { metadata: { name, labels } });
      const account = `/api/v1/namespaces/${name}/serviceaccounts/default`;
      await until(`the service account of ${name}`, async () => (await api.get(account)) !== null);
    },
    async deleteNamespace(name) {
      await api.request('DELETE', `/api/v1/namespaces/${name}`);
      const isEmpty = () => kubelet.running(name).length === 0;
      await until(`the end of the pods in ${name}`, isEmpty, DELETE_MS);
    },
    async stop() {
      await kubelet.stop();
      await controlPlane.stop();
    },
  };
}

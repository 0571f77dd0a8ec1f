import { linux, programs } from '../requirements.ts';
import type { Scenario } from '../scenario.ts';
import { RELEASE_0_5 } from './common.ts';

export const KUBERNETES_SCENARIOS: readonly Scenario[] = [
  {
    name: 'kubernetes',
    summary: 'The Helm chart and the operator on a real control plane',
    when: [
      'cli/commands/kubernetes/',
      'deploy/',
      'operator/',
      'test/kubernetes/',
      'docs/operate/kubernetes.md',
      'docs/operate/operator.md',
    ],
    command: ['dist/test/kubernetes/main.js'],
    short: { seconds: 620, cpuSeconds: 1_100, args: ['--released', RELEASE_0_5] },
    needs: [linux, programs('etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl', 'helm')],
  },
];

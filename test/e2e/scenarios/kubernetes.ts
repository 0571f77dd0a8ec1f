import { linux, programs } from '../requirements.ts';
import type { Scenario } from '../scenario.ts';
import { RELEASE_0_5 } from './common.ts';

const KUBERNETES = ['cli/commands/kubernetes/', 'test/kubernetes/'];
const CONTROL_PLANE = [linux, programs('etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl', 'helm')];

export const KUBERNETES_SCENARIOS: readonly Scenario[] = [
  {
    name: 'kubernetes',
    summary: 'The Helm chart on a real control plane',
    when: [...KUBERNETES, 'deploy/', 'docs/operate/kubernetes.md'],
    command: ['dist/test/kubernetes/main.js', 'chart', 'sentries', 'released'],
    short: { seconds: 300, cpuSeconds: 480, args: ['--released', RELEASE_0_5] },
    needs: CONTROL_PLANE,
  },
  {
    name: 'operator',
    summary: 'The operator on a real control plane',
    when: [...KUBERNETES, 'operator/', 'docs/operate/operator.md'],
    command: ['dist/test/kubernetes/main.js', 'operator'],
    short: { seconds: 400, cpuSeconds: 640 },
    needs: CONTROL_PLANE,
  },
];

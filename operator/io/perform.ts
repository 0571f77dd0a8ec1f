import { newKeyFile } from '../../keys/key-format.ts';
import { renderGenesis } from '../core/genesis.ts';
import { podName, sharedName, validatorName } from '../core/names.ts';
import * as objects from '../core/objects.ts';
import { podTemplate } from '../core/pod-template.ts';
import type { Network } from '../core/resource.ts';
import type { Action } from '../core/step.ts';
import type { Cluster } from './cluster.ts';
import type { Snapshot } from './observe.ts';

/** Performs one action of the planner. */
export async function perform(cluster: Cluster, network: Network, snapshot: Snapshot, action: Action): Promise<void> {
  const { name } = network.metadata;
  switch (action.kind) {
    case 'createTreasury':
      return cluster.create(objects.keySecret(network, await newKeyFile()));
    case 'createKey':
      return cluster.create(objects.keySecret(network, await newKeyFile(), action.id));
    case 'createGenesis': {
      const { journal, objects: seen, treasury } = snapshot.observation;
      const publicKeys = new Map(journal.members.map(({ id }) => [id, seen.get(id)!.key!.publicKey]));
      return cluster.create(
        objects.genesisConfigMap(network, renderGenesis(network, treasury!, publicKeys), treasury!),
      );
    }
    case 'writeConfig': {
      const manifest = objects.nodeConfigMap(network);
      if (!snapshot.hasConfig) return cluster.create(manifest);
      return cluster.replaceFields('ConfigMap', manifest.metadata.name, { '/data': manifest.data });
    }
    case 'createRpcService':
      return cluster.create(objects.rpcService(network));
    case 'createDisruptionBudget':
      return cluster.create(objects.disruptionBudget(network));
    case 'updateDisruptionBudget':
      return cluster.replaceFields('PodDisruptionBudget', sharedName(name, 'validators'), {
        '/metadata/resourceVersion': action.resourceVersion,
        '/spec/maxUnavailable': action.allowsEviction ? 1 : 0,
      });
    case 'createVolume':
      return cluster.create(objects.volumeClaim(network, action.id));
    case 'createService':
      return cluster.create(objects.peerService(network, action.id));
    case 'createWorkload':
      return cluster.create(objects.workload(network, action.id));
    case 'updateWorkload':
      return cluster.replaceFields('StatefulSet', validatorName(name, action.id), {
        '/metadata/resourceVersion': action.resourceVersion,
        '/spec/template': podTemplate(network, action.id),
      });
    case 'resetReplicas':
      return cluster.replaceFields('StatefulSet', validatorName(name, action.id), { '/spec/replicas': 1 });
    case 'deleteWorkload':
      return cluster.delete('StatefulSet', validatorName(name, action.id));
    case 'deleteService':
      return cluster.delete('Service', validatorName(name, action.id));
    case 'deletePod':
      return cluster.delete('Pod', podName(name, action.id), action.uid);
    case 'deleteVolume':
      return cluster.delete('PersistentVolumeClaim', validatorName(name, action.id), action.uid);
    case 'submit':
      return snapshot.chain.submit(action.transaction);
  }
}

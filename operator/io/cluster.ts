import {
  ApiException,
  AppsV1Api,
  CoreV1Api,
  CustomObjectsApi,
  createConfiguration,
  KubeConfig,
  KubernetesObjectApi,
  PolicyV1Api,
  ServerConfiguration,
} from '@kubernetes/client-node';
import * as z from 'zod';
import { CodedError, hasCode, toErrorRecord } from '../../runtime/errors.ts';
import { attempt } from '../../runtime/util/attempt.ts';
import { NETWORK_LABEL } from '../core/names.ts';
import { API_VERSIONS, type Manifest, type ObjectKind } from '../core/objects.ts';
import { type KubernetesObject, objectSchema } from '../core/parse-objects.ts';
import { type ClusterEvent, eventSchema } from '../core/refusals.ts';
import { GROUP, KIND, type Network, networkSchema, PLURAL, VERSION } from '../core/resource.ts';

/** The client has no timeout of its own. */
const REQUEST_TIMEOUT_MS = 20_000;

const listedSchema = z.object({ items: z.array(z.object({ metadata: networkSchema.shape.metadata })) });

/** The Kubernetes API of one namespace. Reads bypass caches. Methods throw OPERATOR_CONFLICT, OPERATOR_API_FAILED. */
export class Cluster {
  readonly namespace: string;
  readonly #objects: KubernetesObjectApi;
  readonly #core: CoreV1Api;
  readonly #apps: AppsV1Api;
  readonly #policy: PolicyV1Api;
  readonly #networks: CustomObjectsApi;
  readonly #resource: { group: string; version: string; plural: string; namespace: string };

  /** Uses $KUBECONFIG, ~/.kube/config or the pod's service account. @param namespace by default the context's */
  constructor(namespace: string | undefined) {
    const config = new KubeConfig();
    config.loadFromDefault();
    const server = config.getCurrentCluster()?.server;
    if (server === undefined) {
      throw new CodedError('OPERATOR_API_FAILED', 'No cluster is selected. Run `kubectl config use-context NAME`');
    }
    const configuration = createConfiguration({
      baseServer: new ServerConfiguration(server, {}),
      authMethods: { default: config },
      promiseMiddleware: [
        {
          async pre(request) {
            request.setSignal(AbortSignal.timeout(REQUEST_TIMEOUT_MS));
            return request;
          },
          post: async (response) => response,
        },
      ],
    });
    this.namespace = namespace ?? config.getContextObject(config.currentContext)?.namespace ?? 'default';
    this.#objects = new KubernetesObjectApi(configuration);
    this.#core = new CoreV1Api(configuration);
    this.#apps = new AppsV1Api(configuration);
    this.#policy = new PolicyV1Api(configuration);
    this.#networks = new CustomObjectsApi(configuration);
    this.#resource = { group: GROUP, version: VERSION, plural: PLURAL, namespace: this.namespace };
  }

  /** The networks that are not being deleted. */
  async listNetworks(): Promise<Network['metadata'][]> {
    const list = await request(`list ${KIND}s`, this.#networks.listNamespacedCustomObject(this.#resource));
    const all = listedSchema.parse(list).items.map(({ metadata }) => metadata);
    return all.filter(({ deletionTimestamp }) => deletionTimestamp === undefined);
  }

  async readNetwork(name: string): Promise<{ network: Network; storedStatus: object }> {
    const read = this.#networks.getNamespacedCustomObject({ ...this.#resource, name });
    const json = await request(`read ${KIND} ${name}`, read);
    return { network: networkSchema.parse(json), storedStatus: json.status ?? {} };
  }

  /** Returns false if the resource has changed since it was read. That makes the journal safe for several processes. */
  async writeStatus({ metadata }: Network, status: object): Promise<boolean> {
    const { name, namespace, uid, resourceVersion } = metadata;
    const identity = { name, namespace, uid, resourceVersion };
    const body = { apiVersion: `${GROUP}/${VERSION}`, kind: KIND, metadata: identity, status };
    const write = this.#networks.replaceNamespacedCustomObjectStatus({ ...this.#resource, name, body });
    try {
      await request(`write the status of ${name}`, write);
      return true;
    } catch (error) {
      if (hasCode(error, 'OPERATOR_CONFLICT')) return false;
      throw error;
    }
  }

  /** The objects of one kind that are labelled with a network. */
  async list(kind: ObjectKind, network: string): Promise<KubernetesObject[]> {
    const [_, selector] = [undefined, `${NETWORK_LABEL}=${network}`];
    const list = this.#objects.list(API_VERSIONS[kind], kind, this.namespace, _, _, _, _, selector);
    return (await request(`list ${kind}s`, list)).items.map((item) => objectSchema.parse(item));
  }

  /** The events about objects of one kind. The API server keeps them for an hour by default. */
  async listEvents(kind: ObjectKind): Promise<ClusterEvent[]> {
    const list = this.#core.listNamespacedEvent({
      namespace: this.namespace,
      fieldSelector: `involvedObject.kind=${kind}`,
    });
    return (await request('list Events', list)).items.map((item) => eventSchema.parse(item));
  }

  async create(manifest: Manifest, dryRun?: 'All'): Promise<void> {
    await request(
      `create ${manifest.kind} ${manifest.metadata.name}`,
      this.#objects.create(manifest, undefined, dryRun),
    );
  }

  /** Replaces whole fields. @param fields by JSON pointer. `/metadata/resourceVersion` acts as a precondition. */
  async replaceFields(
    kind: 'StatefulSet' | 'ConfigMap' | 'PodDisruptionBudget',
    name: string,
    fields: Record<string, unknown>,
    dryRun?: 'All',
  ): Promise<void> {
    const body = Object.entries(fields).map(([path, value]) => ({ op: 'add', path, value }));
    const target = { namespace: this.namespace, name, body, dryRun };
    const patches = {
      StatefulSet: () => this.#apps.patchNamespacedStatefulSet(target),
      ConfigMap: () => this.#core.patchNamespacedConfigMap(target),
      PodDisruptionBudget: () => this.#policy.patchNamespacedPodDisruptionBudget(target),
    };
    await request<unknown>(`update ${kind} ${name}`, patches[kind]());
  }

  /** Lets a pod shut down gracefully. @param uid if given, another object with the same name is not deleted */
  async delete(kind: ObjectKind, name: string, uid?: string): Promise<void> {
    const _ = undefined;
    const target = { apiVersion: API_VERSIONS[kind], kind, metadata: { name, namespace: this.namespace } };
    const options = uid === undefined ? {} : { preconditions: { uid } };
    await request(`delete ${kind} ${name}`, this.#objects.delete(target, _, _, _, _, _, options));
  }
}

/** True if the API server has rejected a request, and would reject it again. A webhook that is down gives status 500. */
export function isRefusal(error: unknown): error is CodedError {
  if (!(error instanceof CodedError)) return false;
  return (
    [400, 403, 422].includes(Number(error.data.status)) || /(admission|failed calling) webhook/.test(error.message)
  );
}

const statusSchema = z.object({ message: z.string() });

async function request<T>(purpose: string, call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (error) {
    if (!(error instanceof ApiException)) {
      throw new CodedError('OPERATOR_API_FAILED', `Cannot ${purpose}: ${describeFailure(error)}`);
    }
    const { code: status, body } = error;
    const isConflict = status === 409 || (status === 404 && !purpose.startsWith('list'));
    const reason = describeRefusal(body) ?? `HTTP status ${status}`;
    // Quotas and policies also answer with 403.
    const lacksRight = status === 403 && /cannot \w+ resource/.test(reason);
    const fix = lacksRight || status === 404 ? '. Check that both files in operator/manifests are applied' : '';
    const message = `Cannot ${purpose}: ${reason}${isConflict ? '' : fix}`;
    throw new CodedError(isConflict ? 'OPERATOR_CONFLICT' : 'OPERATOR_API_FAILED', message, { status });
  }
}

/** `fetch` says only "fetch failed". The cause has the reason, or one reason for each address of the host. */
function describeFailure(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(describeFailure).join(', ');
  if (error instanceof TypeError && error.cause !== undefined) return describeFailure(error.cause);
  return toErrorRecord(error).message;
}

/** The client returns the body of an error as text or as parsed JSON, depending on the call. */
function describeRefusal(body: unknown): string | undefined {
  return attempt(() => statusSchema.parse(typeof body === 'string' ? JSON.parse(body) : body).message);
}

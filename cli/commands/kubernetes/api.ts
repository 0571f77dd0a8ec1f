import { join } from 'node:path';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { readText } from '#runtime/io/files/file.ts';
import { HttpClient } from '#runtime/io/http/client.ts';
import { attempt } from '#runtime/util/attempt.ts';

/** Where Kubernetes mounts the token, the certificate authority and the namespace of a pod. */
export const SERVICE_ACCOUNT_DIRECTORY = '/var/run/secrets/kubernetes.io/serviceaccount';

/** An object is at most 1.5 MB. This leaves room for lists. */
const MAX_RESPONSE_BYTES = 16 * 1024 * 1024;
const MAX_FILE_BYTES = 1024 * 1024;
/** The API server's own limit for a request. */
const TIMEOUT_MS = 60_000;
const CONNECTIONS = 4;

export interface ApiAccess {
  readonly url: string;
  /** PEM certificates that the server's certificate is verified against. */
  readonly ca: string;
  readonly token: string;
}

/** The access that Kubernetes gives this pod, and the pod's namespace. @throws KUBERNETES_NOT_IN_POD */
export function readPodAccess(directory: string, env: NodeJS.ProcessEnv): ApiAccess & { readonly namespace: string } {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = env;
  const code = 'KUBERNETES_NOT_IN_POD';
  const fix = 'Run this command in a pod that has a service account token';
  if (!host || !port) throw new CodedError(code, `KUBERNETES_SERVICE_HOST or _PORT is not set. ${fix}`);
  const read = (file: string): string => {
    const name = join(directory, file);
    try {
      return readText({ name, code, maxBytes: MAX_FILE_BYTES }).trim();
    } catch (error) {
      throw hasCode(error, 'ENOENT') ? new CodedError(code, `${name} does not exist. ${fix}`) : error;
    }
  };
  const url = `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
  return { url, token: read('token'), ca: read('ca.crt'), namespace: read('namespace') };
}

/** A minimal JSON client of the Kubernetes API. */
export class KubernetesApi {
  readonly #client: HttpClient;
  readonly #access: ApiAccess;

  constructor(access: ApiAccess) {
    this.#access = access;
    this.#client = new HttpClient(access.url, {
      connections: CONNECTIONS,
      maxBytes: MAX_RESPONSE_BYTES,
      ca: access.ca,
    });
  }

  /** Returns null if the object does not exist. @throws KUBERNETES_UNREACHABLE, KUBERNETES_REFUSED */
  async get<T>(path: string): Promise<T | null> {
    try {
      return await this.request<T>('GET', path);
    } catch (error) {
      if (error instanceof CodedError && error.data.status === 404) return null;
      throw error;
    }
  }

  /** @throws KUBERNETES_UNREACHABLE, and KUBERNETES_REFUSED with the HTTP status in `data.status` */
  async request<T>(method: string, path: string, body?: object, contentType = 'application/json'): Promise<T> {
    const { url, token } = this.#access;
    const response = await this.#client
      .call({
        method,
        path,
        headers: ['authorization', `Bearer ${token}`, 'accept', 'application/json', 'content-type', contentType],
        body: body === undefined ? null : Buffer.from(JSON.stringify(body)),
        timeoutMs: TIMEOUT_MS,
      })
      .catch((error: unknown) => {
        const message = `cannot reach the Kubernetes API at ${url}: ${toErrorRecord(error).message}`;
        throw new CodedError('KUBERNETES_UNREACHABLE', message, { url }, { cause: error });
      });
    const { status } = response;
    const json = parseObject(response.body);
    if (status < 300 && json !== null) return json as T;
    const reason = json?.message ?? 'the response is not a Kubernetes object';
    throw new CodedError('KUBERNETES_REFUSED', `${method} ${path} returned ${status}: ${reason}`, { status });
  }

  close(): Promise<void> {
    return this.#client.close();
  }
}

function parseObject(body: Uint8Array): { message?: string } | null {
  return attempt(() => JSON.parse(Buffer.from(body).toString())) ?? null;
}

import { devnetGenesis } from '#config/devnet.ts';
import { parseGenesisFile } from '#config/genesis-file.ts';
import { RECOMMENDED_STAKE } from '#config/network-params.ts';
import { newKeyFile, parseKeyFile } from '#keys/key-format.ts';
import { CodedError } from '#runtime/errors.ts';
import { hashGenesisText } from '../init/genesis.ts';
import type { KubernetesApi } from './api.ts';

/** The names of the entries and the ports are shared with the templates in deploy/helm/potoroo. */
const KEY_ENTRY = 'key.json';
const GENESIS_ENTRY = 'genesis.json';
const PORTS = { validator: 42_069, servicer: 8_900 } as const;
/** Argo CD deletes what has its application's label and is not in the rendered chart, unless it has this annotation. */
const SYNC_OPTIONS = 'argocd.argoproj.io/sync-options';
const KEPT = { [SYNC_OPTIONS]: 'Prune=false,Delete=false', 'argocd.argoproj.io/compare-options': 'IgnoreExtraneous' };

export interface DevnetOptions {
  readonly namespace: string;
  /** The prefix of every object's name. */
  readonly name: string;
  readonly chainId: string;
  readonly validators: number;
  /** The numbers of the validators that are hidden behind sentries. */
  readonly hidden?: readonly number[];
  readonly servicers: number;
  readonly services: readonly string[];
  /** Addresses to fund, besides the owner. */
  readonly funded: readonly string[];
  /** Genesis entries that override the defaults. */
  readonly entries: Readonly<Record<string, unknown>>;
  readonly labels: Readonly<Record<string, string>>;
}

export interface DevnetSummary {
  readonly network_id: string;
  readonly genesis_sha256: string;
  /** `in_genesis` is false for a validator or servicer that was added after the genesis. */
  readonly keys: readonly { secret: string; address: string; created: boolean; in_genesis: boolean }[];
}

interface StoredObject {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> };
  readonly data?: Readonly<Record<string, string>>;
}

interface Member {
  readonly secret: string;
  readonly address: string;
  readonly publicKey: string;
  /** Empty for the owner and the gateway. */
  readonly serviceUrl: string;
  /** The key file, if its Secret does not exist yet. */
  readonly unsaved: string | null;
}

type Api = Pick<KubernetesApi, 'get' | 'request'>;

/**
 * Creates the Secrets and ConfigMaps that do not exist yet. It never sends the data of one that does, so it cannot
 * overwrite a key. The genesis is stored last: a run that was interrupted is completed by the next one, with the same
 * keys.
 * @throws DEVNET_INCOMPLETE, KUBERNETES_*, KEY_FILE_INVALID, GENESIS_*
 */
export async function createDevnet(api: Api, options: DevnetOptions): Promise<DevnetSummary> {
  const { namespace, name, labels } = options;
  const hidden = new Set(options.hidden?.map((number) => `${name}-validator-${number}`));
  const base = `/api/v1/namespaces/${namespace}`;
  const load = (secret: string, serviceUrl = '') => loadMember(api, base, secret, serviceUrl);
  const loadRole = async (role: keyof typeof PORTS, count: number): Promise<Member[]> => {
    const members: Member[] = [];
    for (let number = 1; number <= count; number++) {
      const secret = `${name}-${role}-${number}`;
      // The genesis is public, so a hidden validator is staked with the address of its sentries.
      const service = hidden.has(secret) ? `${secret}-sentry` : secret;
      members.push(await load(secret, `${service}.${namespace}.svc:${PORTS[role]}`));
    }
    return members;
  };
  const owner = await load(`${name}-owner`);
  const gateway = await load(`${name}-gateway`);
  const validators = await loadRole('validator', options.validators);
  const servicers = await loadRole('servicer', options.servicers);
  const members = [owner, gateway, ...validators, ...servicers];

  const genesisName = `${name}-genesis`;
  const stored = await readAndProtect(api, `${base}/configmaps/${genesisName}`);
  const genesis =
    stored === null
      ? devnetGenesis({
          ...options,
          validators,
          validatorStake: RECOMMENDED_STAKE,
          owner: owner.address,
          relays: { services: options.services, application: gateway.publicKey, servicers },
        })
      : (stored.data?.[GENESIS_ENTRY] ?? '');
  const { networkId } = parseGenesisFile(genesis, `ConfigMap ${genesisName}`);
  for (const member of members) requireOriginalKey(member, genesis, genesisName);

  const create = (kind: string, objectName: string, data: Record<string, string>) =>
    api.request('POST', `${base}/${kind}`, {
      metadata: { name: objectName, labels, annotations: KEPT },
      immutable: true,
      data,
    });
  for (const { secret, unsaved } of members) {
    if (unsaved !== null) await create('secrets', secret, { [KEY_ENTRY]: Buffer.from(unsaved).toString('base64') });
  }
  // Sentries admit their validator by its address, and must not mount its Secret.
  for (const { secret, address } of validators.filter((one) => hidden.has(one.secret))) {
    const published = `${secret}-address`;
    if ((await readAndProtect(api, `${base}/configmaps/${published}`)) === null)
      await create('configmaps', published, { address });
  }
  if (stored === null) await create('configmaps', genesisName, { [GENESIS_ENTRY]: genesis });
  return {
    network_id: networkId,
    genesis_sha256: hashGenesisText(genesis),
    keys: members.map(({ secret, address, unsaved }) => ({
      secret,
      address,
      created: unsaved !== null,
      in_genesis: genesis.includes(address),
    })),
  };
}

/** Reads an object, and annotates one that release 0.5.0 created. That release's chart grants no right to do so. */
async function readAndProtect(api: Api, path: string): Promise<StoredObject | null> {
  const stored = await api.get<StoredObject>(path);
  if (stored === null || stored.metadata?.annotations?.[SYNC_OPTIONS] !== undefined) return stored;
  await api
    .request('PATCH', path, { metadata: { annotations: KEPT } }, 'application/merge-patch+json')
    .catch((error) => {
      if (!(error instanceof CodedError && error.data.status === 403)) throw error;
    });
  return stored;
}

/** The key in a Secret, or a new key if there is no such Secret. */
async function loadMember(api: Api, base: string, secret: string, serviceUrl: string): Promise<Member> {
  const stored = await readAndProtect(api, `${base}/secrets/${secret}`);
  const text = stored === null ? await newKeyFile() : Buffer.from(stored.data?.[KEY_ENTRY] ?? '', 'base64').toString();
  const { address, publicKey } = parseKeyFile(text, `${KEY_ENTRY} in Secret ${secret}`);
  return { secret, address, publicKey, serviceUrl, unsaved: stored === null ? text : null };
}

/** A new key cannot take the place of one that the genesis names. @throws DEVNET_INCOMPLETE */
function requireOriginalKey({ secret, address, serviceUrl, unsaved }: Member, genesis: string, name: string): void {
  // A validator may have been hidden or exposed since the genesis.
  const isFounder = serviceUrl === '' || [secret, `${secret}-sentry`].some((host) => genesis.includes(`"${host}.`));
  if (unsaved === null || !isFounder || genesis.includes(address)) return;
  throw new CodedError(
    'DEVNET_INCOMPLETE',
    `Secret ${secret} is missing, but ConfigMap ${name} was made with its key. Restore the Secret, or delete that ConfigMap and the network's volumes to start a new chain`,
    { secret },
  );
}

import { existsSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { writeMark } from '#actors/pocket/signer/io/unused-key-mark.ts';
import { fromBech32 } from '#chain/encoding/address-text.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { applyEnvironment, type Environment } from '#config/environment.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { checkConfig, parseConfigText, readConfigText } from '#config/load.ts';
import { type NodeConfigInput, nodeConfigSchema } from '#config/schema.ts';
import { holdNewRecord } from '#config/unrecorded-key.ts';
import { newKeyFile, parseKeyFile } from '#keys/key-format.ts';
import { listKeys } from '#keys/keystore.ts';
import { systemClock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { readText } from '#runtime/io/files/file.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { resolveNodeUrl } from '../../client/resolve-node.ts';
import { fetchGenesis, type LoadedGenesis, loadGenesisFile, requireHash, withGenesisClient } from '../init/genesis.ts';
import { installStateFile } from '../init/genesis-state.ts';
import { chooseDefaultRetention } from './default-retention.ts';
import { MOVED_VARIABLE, needsNewIdentity, removeIdentity, type VolumeUser, writeOwner } from './volume-owner.ts';
import { tryWrite, tryWriteWithReserve, writeIfChanged } from './volume-writes.ts';

/** A key file is about 500 bytes. */
const MAX_KEY_BYTES = 16 * 1024;
const STALE_WARNING =
  'The volume is full, so the earlier configuration stays. Run `potoroo db prune` in maintenance or enlarge the claim, then delete the pod';

/** The mounted files that a home is made from. */
export interface HomeSources {
  readonly config: string;
  readonly genesis?: string;
  /** The URL of a node, for a genesis file that is too large for a ConfigMap. */
  readonly genesisFrom?: string;
  readonly genesisHash?: string;
  readonly validatorKey?: string;
  /** The address that the validator key must have, because its sentries admit only that one. */
  readonly validatorAddress?: string;
  readonly servicerKey?: string;
  readonly gatewayKey?: string;
  /** The name of this pod, if its StatefulSet must have only one. */
  readonly pod?: string;
  /** The volume may be a clone of one that does not name its pod. */
  readonly cloned?: boolean;
}

export interface PreparedHome {
  readonly home: string;
  readonly network_id?: string;
  readonly genesis_sha256?: string;
  /** The history that a node keeps: `archive`, or a number of blocks. */
  readonly retention?: string | number;
  /** The addresses of the keys. */
  readonly validator?: string;
  readonly servicer?: string;
  readonly gateway?: string;
  /** The volume came from another full node, whose keys were replaced. */
  readonly new_identity?: true;
  readonly warning?: string;
}

interface MountedKey {
  readonly text: string;
  readonly address: string;
}

/**
 * Creates or updates a home. It runs before every start of a pod, and changes nothing unless all sources are valid.
 * @param environment that of the main container, because the configuration may be valid only with its variables
 * @throws POD_DUPLICATE, HOME_MISMATCH, DISK_FULL, CONFIG_*, GENESIS_*, KEY_FILE_*, and the errors of the node at `genesisFrom`
 */
export async function prepareHome(
  layout: HomeLayout,
  sources: HomeSources,
  environment: Environment = {},
): Promise<PreparedHome> {
  if (sources.pod !== undefined) requireFirstPod(sources.pod);
  const configText = readConfigText(sources.config);
  const parsed = parseConfigText(configText, sources.config);
  const settings = checkConfig(nodeConfigSchema, parsed, sources.config, applyEnvironment(parsed.value, environment));
  const [validator, servicer, gateway] = [sources.validatorKey, sources.servicerKey, sources.gatewayKey].map(readKey);
  if (sources.validatorAddress !== undefined) requireAddress(validator, sources.validatorAddress);
  const genesis = await loadGenesis(layout, sources);
  const hasValidatorKey = existsSync(layout.validatorKey);
  if (validator && hasValidatorKey) {
    requireSame(layout, 'validator key', readKey(layout.validatorKey)!.address, validator.address);
  }
  const [earlierServicer] = (await listKeys(layout.servicerKeys)).keys;
  if (servicer && earlierServicer) requireSame(layout, 'servicer key', earlierServicer.address, servicer.address);

  const user = describeUser(sources, environment);
  const isClone = genesis !== null && needsNewIdentity(layout, settings, user);
  const canStart = existsSync(layout.config) && !isClone;

  if (isClone) removeIdentity(layout, settings);
  let retention: number | undefined;
  const isWritten = await tryWriteWithReserve(layout.home, async () => {
    // Created before the key directory, whose mode 0700 it would get: the embedded database may run as another user.
    mkdirSync(layout.home, { recursive: true });
    if (genesis) {
      if (!existsSync(layout.genesis)) await installGenesis(layout, genesis, sources);
      mkdirSync(layout.signer, { recursive: true, mode: 0o700 });
      if (validator && !hasValidatorKey) {
        const owner = { address: fromHex(validator.address), networkId: genesis.genesis.networkId };
        if (isLaunch(genesis, validator, user)) markUnused(layout, validator.address);
        else holdNewRecord(resolve(layout.home, settings.signer.record_file), owner);
      }
      if (!validator && !existsSync(layout.validatorKey)) await createFullNodeKey(layout);
      retention = chooseDefaultRetention(layout, parsed.value as NodeConfigInput, isFirstValidator(genesis, validator));
    }
    if (validator) writeKey(validator.text, layout.keys, 'validator');
    if (servicer) writeKey(servicer.text, layout.servicerKeys, 'servicer');
    if (gateway) writeKey(gateway.text, layout.gatewayKeys, 'gateway');
    const config = withApplication(JSON.parse(configText), gateway);
    if (retention !== undefined) config.database = { ...config.database, retention };
    writeIfChanged(layout.config, `${JSON.stringify(config, null, 2)}\n`);
  });
  if (!isWritten && !canStart) {
    throw new CodedError(
      'DISK_FULL',
      `The volume at ${layout.home} is full. Enlarge its claim, or free space on its disk`,
    );
  }
  // This can wait for a later start, so it leaves the reserve to `db prune`.
  if (genesis) await tryWrite(() => writeOwner(layout, user));
  return {
    home: layout.home,
    ...(genesis && {
      network_id: genesis.genesis.networkId,
      genesis_sha256: genesis.hash,
      retention: retention ?? settings.database.retention,
    }),
    ...(validator && { validator: validator.address }),
    ...(servicer && { servicer: servicer.address }),
    ...(gateway && { gateway: gateway.address }),
    ...(isClone && hasValidatorKey && { new_identity: true }),
    ...(!isWritten && { warning: STALE_WARNING }),
  };
}

/**
 * The genesis validator whose service URL sorts first. Every network has exactly one, however many releases run its
 * nodes. On a DevNet and under the operator, it is validator 1.
 */
function isFirstValidator({ genesis }: LoadedGenesis, key: MountedKey | undefined): boolean {
  const first = genesis.validators.reduce((a, b) => (b.serviceUrl < a.serviceUrl ? b : a));
  return toHex(first.address) === key?.address;
}

/**
 * A key on a new volume may have signed on a lost one, except a founder's before the genesis time. A DevNet and the
 * operator's networks begin before their volumes exist. Their genesis files name each pod's own Service.
 */
function isLaunch({ genesis }: LoadedGenesis, key: MountedKey, { pod }: VolumeUser): boolean {
  const entry = genesis.validators.find(({ address }) => toHex(address) === key.address);
  if (entry === undefined) return false;
  const [, service, namespace] = /^([^.]+?)(?:-sentry)?\.([^.]+)\.svc:\d+$/.exec(entry.serviceUrl) ?? [];
  return pod === `${namespace}/${service}-0` || systemClock.now() < genesis.genesisTime_ms;
}

/** A full node also needs a key, which is never staked. */
async function createFullNodeKey(layout: HomeLayout): Promise<void> {
  const text = await newKeyFile();
  markUnused(layout, parseKeyFile(text, layout.validatorKey).address);
  writeKey(text, layout.keys, 'validator');
}

/** Call it before the key is written, because a start that finds the key does not repeat it. */
function markUnused({ keys, unusedKeyMark }: HomeLayout, address: string): void {
  mkdirSync(keys, { recursive: true, mode: 0o700 });
  writeMark(unusedKeyMark, address);
}

/** The pod's name comes from variables, which the images of earlier releases ignore. */
function describeUser({ pod, validatorKey, cloned = false }: HomeSources, environment: Environment): VolumeUser {
  return {
    pod: [environment.POD_NAMESPACE, environment.POD_NAME ?? pod].filter(Boolean).join('/'),
    isValidator: validatorKey !== undefined,
    expectsClone: cloned,
    movedFrom: environment[MOVED_VARIABLE],
  };
}

/** A further pod of a StatefulSet gets the same key and an empty volume, so no lock or safety record stops it. */
function requireFirstPod(pod: string): void {
  if (pod.endsWith('-0')) return;
  throw new CodedError(
    'POD_DUPLICATE',
    `pod ${pod} would sign with the same key as the first pod of its StatefulSet. Scale the StatefulSet to 1 replica`,
    { pod },
  );
}

/** @throws HOME_MISMATCH */
function requireAddress(key: MountedKey | undefined, wanted: string): void {
  // The genesis file, which has the prefix, may not be here yet. This only compares the key.
  if (key?.address === (fromBech32(wanted) ?? wanted.toLowerCase())) return;
  const found = key?.address ?? 'none';
  throw new CodedError(
    'HOME_MISMATCH',
    `the validator key has the address ${found}, not ${wanted}. Correct the address in the values, or mount the other key`,
    { found, wanted },
  );
}

/** Null for a servicer or gateway. The file is downloaded only once, so that a restart needs no other node. */
async function loadGenesis(layout: HomeLayout, sources: HomeSources): Promise<LoadedGenesis | null> {
  const { genesis: file, genesisFrom: url, genesisHash } = sources;
  if (file === undefined && url === undefined) return null;
  const kept = existsSync(layout.genesis) ? loadGenesisFile(layout.genesis) : null;
  const wanted = file === undefined ? (kept ?? (await downloadGenesis(url!))) : loadGenesisFile(file);
  if (genesisHash !== undefined) requireHash(wanted.hash, genesisHash);
  if (kept) requireSame(layout, 'genesis file with the SHA-256', kept.hash, wanted.hash);
  return wanted;
}

async function installGenesis(
  layout: HomeLayout,
  { genesis, text }: LoadedGenesis,
  sources: HomeSources,
): Promise<void> {
  const file = sources.genesis;
  await installStateFile(
    layout,
    genesis,
    file === undefined ? { url: resolveNodeUrl({ node: sources.genesisFrom! }) } : { file },
  );
  writeFileAtomically(layout.genesis, text);
}

function downloadGenesis(url: string): Promise<LoadedGenesis> {
  return withGenesisClient(resolveNodeUrl({ node: url }), fetchGenesis);
}

/** The mode is not checked: only the init container mounts a source, and it corrects the mode of the copy. */
function readKey(name: string | undefined): MountedKey | undefined {
  if (name === undefined) return undefined;
  const text = readText({ name, code: 'KEY_FILE_INVALID', maxBytes: MAX_KEY_BYTES });
  return { text, address: parseKeyFile(text, name).address };
}

function writeKey(text: string, directory: string, name: string): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  writeIfChanged(join(directory, `${name}.json`), text);
}

/** A gateway without configured applications pays with its own key, whose address a chart cannot know. */
function withApplication(config: NodeConfigInput, key: MountedKey | undefined): NodeConfigInput {
  if (key === undefined || config.gateway?.applications !== undefined) return config;
  return { ...config, gateway: { ...config.gateway, applications: [{ address: key.address }] } };
}

/** @throws HOME_MISMATCH */
function requireSame({ home }: HomeLayout, what: string, found: string, wanted: string): void {
  if (found === wanted) return;
  throw new CodedError(
    'HOME_MISMATCH',
    `${home} has the ${what} ${found}, not ${wanted}. Mount the original Secret or ConfigMap, or give this pod a new volume`,
    { home, found, wanted },
  );
}

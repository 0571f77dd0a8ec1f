import { loadConfig } from '#config/load.ts';
import { type KeyInfo, type LoadedKey, readKeyInfo } from '#keys/keystore.ts';
import { CodedError } from '#runtime/errors.ts';
import { openKey } from '../../client/find-key.ts';
import { resolveHome, type TargetFlags } from '../../client/resolve-node.ts';
import { hostAndPort, isLocalAddress } from '../init/peers.ts';

/** The validator key of this home, or of the default one. @throws HOME_MISSING, SIGNER_ELSEWHERE, KEY_FILE_* */
export async function readHomeValidatorKey(home: string | undefined): Promise<KeyInfo> {
  const { remote, key_file } = loadConfig(resolveHome({ home }).home).signer;
  if (remote === '') return readKeyInfo(key_file);
  throw new CodedError(
    'SIGNER_ELSEWHERE',
    `this node uses a remote signer at ${remote}, so its validator key is not here. Name the validator explicitly`,
    { remote },
  );
}

/** Opens that key with the signer's password file, if it has one. @throws as readHomeValidatorKey, KEY_PASSWORD_* */
export async function openHomeValidatorKey({ home, passwordFile }: TargetFlags): Promise<LoadedKey> {
  const { path } = await readHomeValidatorKey(home);
  const file = loadConfig(resolveHome({ home }).home).signer.password_file || passwordFile;
  return openKey(path, file === undefined ? {} : { passwordFile: file });
}

/**
 * The public P2P address of the home's node, as host:port. A hidden validator gives a sentry's.
 * @throws HOME_MISSING, SERVICE_URL_UNKNOWN
 */
export function readHomeServiceUrl(home: string | undefined): string {
  const layout = resolveHome({ home });
  const { listen, announce, peers, sentries } = loadConfig(layout.home).p2p;
  if (sentries.length > 0) return chooseSentryUrl(sentries, layout.config);
  const address = announce[0] ?? listen[0] ?? '';
  const endpoint = hostAndPort(address);
  const isLocal = peers.length > 0 && peers.every(isLocalAddress);
  if (endpoint !== null && (isLocal || !isLocalAddress(address))) return formatUrl(endpoint);
  const example = '"listen": ["/ip4/0.0.0.0/tcp/42069"], "announce": ["/dns/node.example.org/tcp/42069"]';
  throw new CodedError(
    'SERVICE_URL_UNKNOWN',
    `p2p.listen and p2p.announce in ${layout.config} contain no address that other machines can reach. Set for example ${example}, and restart the node`,
    { address },
  );
}

/** The service URL is public, so it must not be the validator's own address. @throws SERVICE_URL_UNKNOWN */
function chooseSentryUrl(sentries: readonly string[], configFile: string): string {
  const [first] = sentries.flatMap((address) => hostAndPort(address) ?? []);
  if (first !== undefined) return formatUrl(first);
  throw new CodedError(
    'SERVICE_URL_UNKNOWN',
    `no address in p2p.sentries of ${configFile} has a host and a port. Give the public host:port of a sentry as the service URL`,
    { address: sentries[0] },
  );
}

function formatUrl({ host, port }: { host: string; port: string }): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

import { type KeyInfo, readKeyInfo } from '../../../actors/pocket/keys/keystore.ts';
import { loadConfig } from '../../../config/load.ts';
import { CodedError } from '../../../runtime/errors.ts';
import { resolveHome } from '../../client/resolve-node.ts';
import { hostAndPort, isLocalAddress } from '../init/peers.ts';

/** The validator key of a home. @param home undefined for the default home. @throws HOME_MISSING, SIGNER_ELSEWHERE, KEY_FILE_* */
export function readHomeValidatorKey(home: string | undefined): Promise<KeyInfo> {
  const { remote, key_file } = loadConfig(resolveHome({ home }).home).signer;
  if (remote === '') return readKeyInfo(key_file);
  throw new CodedError(
    'SIGNER_ELSEWHERE',
    `this node uses a remote signer at ${remote}, so its validator key is not here. Name the validator explicitly`,
    { remote },
  );
}

/** The public P2P address of the home's node, as host:port. @throws HOME_MISSING, SERVICE_URL_UNKNOWN */
export function readHomeServiceUrl(home: string | undefined): string {
  const layout = resolveHome({ home });
  const { listen, announce, peers } = loadConfig(layout.home).p2p;
  const address = announce[0] ?? listen[0] ?? '';
  const place = hostAndPort(address);
  const isLocal = peers.length > 0 && peers.every(isLocalAddress);
  if (place !== null && (isLocal || !isLocalAddress(address))) {
    return `${place.host.includes(':') ? `[${place.host}]` : place.host}:${place.port}`;
  }
  const example = '"listen": ["/ip4/0.0.0.0/tcp/42069"], "announce": ["/dns/node.example.org/tcp/42069"]';
  throw new CodedError(
    'SERVICE_URL_UNKNOWN',
    `p2p.listen and p2p.announce in ${layout.config} contain no address that other machines can reach. Set for example ${example}, and restart the node`,
    { address },
  );
}

import { Registry } from 'prom-client';
import { refuseGuessablePeers } from '#actors/pocket/signer/core/guessable-peer.ts';
import { RemoteServer } from '#actors/pocket/signer/io/remote-server.ts';
import { signerMetrics, signerServerMetrics } from '#actors/pocket/signer/metrics.ts';
import { Signer } from '#actors/pocket/signer/signer.ts';
import { createMetricsServer } from '#actors/telemetry/io/server.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { genesisValidators } from '#chain/genesis/genesis.ts';
import { checkLaunch } from '#config/launch-check.ts';
import { holdUnlessUnused, type SignerHome } from '#config/unrecorded-key.ts';
import { readKeyInfo } from '#keys/keystore.ts';
import { systemClock } from '#runtime/clock.ts';
import { closeHttp, listenHttp } from '#runtime/io/http/listen.ts';
import { loadNodeKey } from '#runtime/io/libp2p/node-key.ts';
import { createLog, reopenLog } from '#runtime/logging/logging.ts';
import { systemRandom } from '#runtime/random.ts';
import { onHangup } from '../../process/hangup.ts';
import { watchInterrupt } from '../../process/signals.ts';
import { handOverHomes } from '../../terminal/home-owner.ts';
import { passwordsFromFile, promptPassword } from '../../terminal/password.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { recordOwner } from './home.ts';
import { warnOfHeldFounder } from './unrecorded-key.ts';

export interface ServeOptions {
  /** Multiaddr. */
  readonly listen: string;
  readonly allowed: ReadonlySet<string>;
  readonly passwordFile?: string;
  /** The address of /metrics and /health. */
  readonly metrics?: { readonly host: string; readonly port: number } | undefined;
  readonly json: boolean;
}

/**
 * Runs a home's signer as this process, until it is interrupted or fails.
 * @throws SIGNER_PEER_GUESSABLE, KEY_*, SIGNER_RECORD_*, NODE_KEY_*, PORT_BUSY, LISTEN_FAILED
 */
export async function serveSigner(home: SignerHome, options: ServeOptions): Promise<void> {
  refuseGuessablePeers(
    options.allowed,
    '--allow',
    "Remove it, under systemd from ALLOW in /etc/potoroo/signer.env. Allow only the IDs that `potoroo signer id` prints on your nodes' homes.",
  );
  const { signer: config, log: logConfig } = home.config;
  const { networkId } = home.genesis;
  const validators = genesisValidators(home.genesis).list;
  const { address } = await recordOwner(home);
  const launch = await checkLaunch(home.layout, home.config);
  if (launch.warning !== null) note(`warning: ${launch.warning}`);
  const passwords = await passwordsOf(config, options.passwordFile);
  await holdUnlessUnused(home);
  await warnOfHeldFounder(home);
  const log = createLog('signer', logConfig.file === '' ? { level: logConfig.level } : logConfig);
  const registry = new Registry();
  const signer = await Signer.open(
    { signer: config, networkId, validators, passwords, unusedKeyMark: home.layout.unusedKeyMark },
    { clock: systemClock, log, metrics: signerMetrics(registry) },
  );
  await launch.remember();
  let isListening = false;
  const probes = createMetricsServer({
    collect: () => registry.metrics(),
    isReady: async () => isListening,
    traces: undefined,
    log,
  });
  try {
    if (options.metrics) {
      const settings = { host: '--metrics', port: '--metrics' };
      const url = await listenHttp(probes, { ...options.metrics, section: 'signer', settings, address_file: '' });
      note(`metrics at ${url}/metrics`);
    }
    const { interrupted } = watchInterrupt(['SIGINT', 'SIGTERM']);
    // Called when the safety record has become unusable and needs an operator's attention.
    let fail!: (error: unknown) => void;
    const ended = new Promise((resolve, reject) => {
      void interrupted.then(resolve);
      fail = reject;
    });
    onHangup(() => reopenLog(log, logConfig.level));
    const server = await RemoteServer.listen({
      listen: options.listen,
      key: await loadNodeKey(config.remote_key_file, systemRandom, 'signer.remote_key_file'),
      allowed: options.allowed,
      networkId,
      answers: signer.answers(fail),
      clock: systemClock,
      log,
      metrics: signerServerMetrics(registry),
    });
    isListening = true;
    handOverHomes();
    const { addresses } = server;
    if (options.json) printJson({ validator: toHex(address), network: networkId, addresses });
    else print(addresses);
    note(
      `signer of validator ${toHex(address)} on ${networkId}; set the node's signer.remote to one of these addresses`,
    );
    log.info({ validator: toHex(address), addresses, allowed: [...options.allowed] }, 'signer is listening');
    await ended.finally(() => server.stop());
    log.info('stopped');
  } finally {
    await closeHttp(probes);
    signer.close();
  }
}

/**
 * Prompts for the password of an encrypted key, unless the options or the configuration name a password file.
 * @throws USAGE if there is no terminal
 */
async function passwordsOf(
  { key_file: keyFile, password_file }: SignerHome['config']['signer'],
  passwordFile: string | undefined,
): Promise<string[] | undefined> {
  if (passwordFile !== undefined) return passwordsFromFile(passwordFile);
  if (password_file !== '') return undefined;
  const { encrypted } = await readKeyInfo(keyFile);
  return encrypted ? [await promptPassword(`password of ${keyFile}: `)] : undefined;
}

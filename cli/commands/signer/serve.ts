import { Registry } from 'prom-client';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { genesisValidators } from '../../../actors/pocket/chain/genesis/genesis.ts';
import { readKeyInfo } from '../../../actors/pocket/keys/keystore.ts';
import { RemoteServer } from '../../../actors/pocket/signer/io/remote-server.ts';
import { signerMetrics } from '../../../actors/pocket/signer/metrics.ts';
import { Signer } from '../../../actors/pocket/signer/signer.ts';
import { createMetricsServer } from '../../../actors/telemetry/io/server.ts';
import { systemClock } from '../../../runtime/clock.ts';
import { closeHttp, listenHttp } from '../../../runtime/http/listen.ts';
import { loadNodeKey } from '../../../runtime/libp2p/node-key.ts';
import { createLog, reopenLog } from '../../../runtime/logging/logging.ts';
import { systemRandom } from '../../../runtime/random.ts';
import { onHangup } from '../../process/hangup.ts';
import { StopSignals } from '../../process/signals.ts';
import { passwordsFromFile, promptPassword } from '../../terminal/password.ts';
import { EXIT_FAILED, note, print, printJson } from '../../terminal/terminal.ts';
import { recordOwner, type SignerHome } from './home.ts';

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
 * @throws KEY_*, SIGNER_RECORD_*, NODE_KEY_*, PORT_BUSY, LISTEN_FAILED
 */
export async function serveSigner(home: SignerHome, options: ServeOptions): Promise<void> {
  const { signer: config, log: logConfig } = home.config;
  const { networkId } = home.genesis;
  const validators = genesisValidators(home.genesis).list;
  const { address } = await recordOwner(home);
  const passwords = await passwordsOf(config, options.passwordFile);
  const log = createLog('signer', logConfig.file === '' ? { level: logConfig.level } : logConfig);
  const registry = new Registry();
  const signer = await Signer.open(
    { signer: config, networkId, validators, ...(passwords === undefined ? {} : { passwords }) },
    { clock: systemClock, log, metrics: signerMetrics(registry) },
  );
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
    const ending = new Ending();
    onHangup(() => reopenLog(log, logConfig.level));
    const server = await RemoteServer.listen({
      listen: options.listen,
      key: await loadNodeKey(config.remote_key_file, systemRandom, 'signer.remote_key_file'),
      allowed: options.allowed,
      networkId,
      answers: signer.answers((error) => ending.fail(error)),
      clock: systemClock,
      log,
    });
    isListening = true;
    const { addresses } = server;
    if (options.json) printJson({ validator: toHex(address), network: networkId, addresses });
    else for (const one of addresses) print(one);
    note(
      `signer of validator ${toHex(address)} on ${networkId}; set the node's signer.remote to one of these addresses`,
    );
    log.info({ validator: toHex(address), addresses, allowed: [...options.allowed] }, 'signer is listening');
    try {
      await ending.end;
    } finally {
      await server.stop();
    }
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

/** Ends a running signer: gracefully on a signal, or with an error if its safety record fails. */
class Ending {
  readonly end: Promise<void>;
  /** Called when the record has become unusable and needs an operator's attention. */
  readonly fail: (error: unknown) => void;

  constructor() {
    let stop!: () => void;
    let fail!: (error: unknown) => void;
    this.end = new Promise((resolve, reject) => {
      stop = resolve;
      fail = reject;
    });
    this.fail = fail;
    new StopSignals({ stop, force: () => process.exit(EXIT_FAILED) }).attach(['SIGINT', 'SIGTERM']);
  }
}

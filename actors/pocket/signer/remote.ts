import type { Behaviour, Context } from '#runtime/actor/actor.ts';
import { loadNodeKey } from '#runtime/io/libp2p/node-key.ts';
import type { SignerStart } from './config.ts';
import { RemoteClient } from './io/remote-client.ts';
import { SignerIdentityCache } from './io/signer-identity-cache.ts';
import { remoteSignerMetrics } from './metrics.ts';
import type { SignerProtocol } from './protocol.ts';

/** The signer actor of a node with a remote signer. It forwards every request. */
export async function startRemote(context: Context<SignerProtocol, SignerStart>): Promise<Behaviour<SignerProtocol>> {
  const { clock, random, log } = context;
  const { signer, networkId } = context.config;
  const client = await RemoteClient.start({
    address: signer.remote,
    key: await loadNodeKey(signer.remote_key_file, random, 'signer.remote_key_file'),
    networkId,
    clock,
    random,
    log,
    metrics: remoteSignerMetrics(context.metrics),
    remembered: new SignerIdentityCache(`${signer.remote_key_file}.met`, signer.remote, log),
  });
  return {
    tell: {},
    ask: {
      identity: () => client.identity(),
      sign: (request) => client.ask('sign', request),
      prove: (draw) => client.ask('prove', draw),
      beacon: (draw) => client.ask('beacon', draw),
      report: (report) => client.report(report),
      record: () => client.ask('record', {}),
      witness: (body) => client.ask('witness', body),
      recognize: (body) => client.ask('recognize', body),
      trust: (body) => client.ask('trust', body),
      checkpoint: (body) => client.ask('checkpoint', body),
      voters: () => client.ask('voters', {}),
      certify: (body) => client.certify(body),
      certifySentry: (body) => client.ask('certify', body),
    },
    stop: () => client.stop(),
  };
}

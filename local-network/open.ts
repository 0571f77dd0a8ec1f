import { acquireLock } from '#runtime/io/files/file-lock.ts';
import { serveControl } from './control.ts';
import type { LocalnetLayout } from './files.ts';
import { Localnet, type LocalnetHost } from './localnet.ts';
import { type NetworkOptions, prepareNetwork } from './setup/network.ts';

/**
 * Locks a directory, opens or creates its network, and serves `localnet node` while `use` runs. `use` starts the nodes,
 * and they are stopped afterwards.
 * @throws HOME_IN_USE, and as prepareNetwork
 */
export async function withLocalnet<T>(
  layout: LocalnetLayout,
  options: NetworkOptions,
  host: LocalnetHost,
  use: (network: Localnet) => Promise<T>,
): Promise<T> {
  const release = acquireLock(layout.lock, `the local network in ${layout.directory}`);
  try {
    const network = new Localnet(layout, await prepareNetwork(layout, options, host.note), host);
    const control = await serveControl(layout, (command) => network.execute(command));
    // However this process exits, it leaves no node running.
    const lastResort = (): void => network.killNow();
    process.on('exit', lastResort);
    try {
      network.opened(control.path);
      return await use(network);
    } finally {
      control.close();
      await network.stop();
      process.off('exit', lastResort);
    }
  } finally {
    release();
  }
}

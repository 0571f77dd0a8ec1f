import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { NodeConfigInput } from '#config/schema.ts';
import type { NetworkView } from '../networks/network-view.ts';

/**
 * The home of a node that must refuse to start. It copies the keys and genesis of a running node, and by default uses
 * its own schema in that node's database, so that no server has to be created.
 */
export class BrokenHome {
  readonly home: string;

  constructor(network: NetworkView, name: string) {
    const { home: original, psql_url } = network.node(1);
    this.home = join(network.directory, 'broken', name);
    mkdirSync(join(this.home, 'signer'), { recursive: true, mode: 0o700 });
    for (const part of ['genesis.json', 'keys'])
      cpSync(join(original, part), join(this.home, part), { recursive: true });
    const config: NodeConfigInput = {
      database: { url: psql_url!.split('?')[0]!, schema: name },
      p2p: { listen: ['/ip4/127.0.0.1/tcp/0'] },
      rpc: { port: 0 },
      telemetry: { port: 0 },
    };
    this.write('config.json', JSON.stringify(config));
  }

  write(file: string, content: string | Uint8Array, mode = 0o600): this {
    const path = join(this.home, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
    chmodSync(path, mode);
    return this;
  }

  /** Replaces these sections of the configuration. */
  configure(sections: NodeConfigInput): this {
    return this.edit('config.json', (text) => JSON.stringify({ ...JSON.parse(text), ...sections }));
  }

  /** Replaces a file with the result of `change`. */
  edit(file: string, change: (text: string) => string): this {
    return this.write(file, change(readFileSync(join(this.home, file), 'utf8')));
  }

  has(file: string): boolean {
    return existsSync(join(this.home, file));
  }

  read(file: string): Buffer {
    return readFileSync(join(this.home, file));
  }
}

import dns, { type LookupAddress, type LookupOptions } from 'node:dns';
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { isIP, type ListenOptions, Server } from 'node:net';
import os from 'node:os';

/**
 * Preloaded into every thread of a pod's processes, in place of a network namespace and the cluster's DNS. The pod has
 * one loopback address, and names resolve only through the records that the kubelet stand-in writes.
 */

const { STAND_IN_POD_IP: podIp, STAND_IN_NAMESPACE: namespace, STAND_IN_DNS_FILE: dnsFile } = process.env;
const ANY_HOST = new Set([undefined, '0.0.0.0', '::']);
const SEARCH_DOMAINS = [`.${namespace}.svc.cluster.local`, '.svc.cluster.local', '.cluster.local', ''];

function resolve(name: string): LookupAddress[] {
  if (isIP(name) !== 0) return [{ address: name, family: isIP(name) }];
  if (name === 'localhost') return [{ address: '127.0.0.1', family: 4 }];
  const records: Record<string, string[]> = JSON.parse(readFileSync(dnsFile!, 'utf8'));
  const addresses = SEARCH_DOMAINS.map((domain) => records[name + domain]).find(Boolean);
  if (addresses !== undefined) return addresses.map((address) => ({ address, family: 4 }));
  throw Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND', hostname: name });
}

async function lookupAsync(name: string, options?: LookupOptions): Promise<LookupAddress | LookupAddress[]> {
  return options?.all ? resolve(name) : resolve(name)[0]!;
}

function lookup(name: string, ...rest: unknown[]): void {
  const callback = rest.pop() as (error: Error | null, ...result: unknown[]) => void;
  lookupAsync(name, rest[0] as LookupOptions).then(
    (found) => (Array.isArray(found) ? callback(null, found) : callback(null, found.address, found.family)),
    callback,
  );
}

/** The arguments of `listen`, with the pod's address instead of all interfaces. */
function onPodAddress([first, ...rest]: unknown[]): unknown[] {
  if (typeof first === 'number') {
    const host = typeof rest[0] === 'string' ? (rest.shift() as string) : undefined;
    return [first, ANY_HOST.has(host) ? podIp : host, ...rest];
  }
  const options = first as ListenOptions;
  return [options.port !== undefined && ANY_HOST.has(options.host) ? { ...options, host: podIp } : first, ...rest];
}

const { listen } = Server.prototype;
Server.prototype.listen = function (this: Server, ...args: unknown[]): Server {
  return Reflect.apply(listen, this, onPodAddress(args));
};
Object.assign(dns, { lookup });
Object.assign(dns.promises, { lookup: lookupAsync });
os.networkInterfaces = () => ({
  eth0: [{ address: podIp!, netmask: '255.0.0.0', family: 'IPv4', mac: '', internal: false, cidr: `${podIp}/8` }],
});
syncBuiltinESMExports();

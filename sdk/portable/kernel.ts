import { instantiateSync } from '@assemblyscript/loader';
import type { Build, KernelExports, KernelName } from '#wasm/kernel.ts';

/**
 * Replaces wasm/kernel.ts in the bundle of `potoroo/client`. The kernels are part of the script, so that a bundler has
 * no file to find and a page none to fetch. A client verifies little, so it needs only the builds that run everywhere.
 */

/** The plain builds in base64, by name. */
declare const KERNELS_JSON: string;

export const vectorBuild = (): Build => 'plain';
export const bestBuild = (): Build => 'plain';

export function instantiateKernel<Exports extends KernelExports>(name: KernelName): Exports {
  const kernels = JSON.parse(KERNELS_JSON) as Record<KernelName, string>;
  return instantiateSync<Exports>(new WebAssembly.Module(Buffer.from(kernels[name], 'base64')), {}).exports;
}

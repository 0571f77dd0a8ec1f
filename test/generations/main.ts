/** The scenario `generations`: see README.md. */
import { chmodSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { localnetLayout } from '../../local-network/files.ts';
import { step } from '../support/step.ts';
import { diagnose } from './diagnosis.ts';
import { Network } from './network.ts';
import { PrivacyWatch } from './privacy.ts';
import { runScenario } from './scenario.ts';
import { SIZES, type Size } from './sizes.ts';
import { Transactions } from './transactions.ts';

const USAGE = 'Usage: npm run test:e2e -- generations -- [--size short|full] [--released PATH]';

interface Options {
  readonly size: Size;
  readonly released: string | undefined;
}

/** @throws if the command line is wrong */
function parseOptions(): Options {
  const { values } = parseArgs({
    options: { size: { type: 'string', default: 'short' }, released: { type: 'string' } },
  });
  if (!Object.hasOwn(SIZES, values.size)) throw new Error(`There is no size "${values.size}".`);
  const size = SIZES[values.size]!;
  if (values.released === undefined) return { size, released: undefined };
  if (!existsSync(join(values.released, 'dist/threads/main.js'))) {
    throw new Error(`${values.released} is not a built checkout. Run npm ci and npm run build in it.`);
  }
  return { size, released: resolve(values.released, 'bin/potoroo') };
}

/** Returns the exit code. */
async function run({ size, released }: Options): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-generations-'));
  // Under root, the embedded databases run as another user.
  chmodSync(directory, 0o755);
  console.log(`Homes and logs are in ${directory}, which is removed if the scenario passes.`);
  const network = new Network(localnetLayout(directory), size);
  const transactions = new Transactions(network);
  const privacy = new PrivacyWatch(network);
  const interrupted = new Promise<never>((_, reject) => {
    for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => reject(new Error(`stopped by ${signal}`)));
  });
  try {
    await step('generations', () =>
      Promise.race([runScenario({ network, transactions, privacy, released }), interrupted]),
    );
  } catch (error) {
    console.error((await diagnose(network, transactions)).join('\n'));
    console.error(error);
    return 1;
  } finally {
    transactions.close();
    await privacy.stop();
    await network.stop();
  }
  rmSync(directory, { recursive: true });
  return 0;
}

let options: Options;
try {
  options = parseOptions();
} catch (error) {
  console.error(`${(error as Error).message}\n${USAGE}`);
  process.exit(2);
}
// After a failure, other steps may still be waiting.
process.exit(await run(options));

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

/** Runs Node.js in the root of the checkout, with this process's output. Returns whether it has succeeded. */
export async function runNode(parameters, env = process.env) {
  const options = { cwd: join(import.meta.dirname, '../..'), env, stdio: 'inherit' };
  const [code] = await once(spawn(process.execPath, parameters, options), 'exit');
  return code === 0;
}

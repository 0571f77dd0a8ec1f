import { suggestedOptions } from '#cli/testing/allowances.ts';
import { outputOf } from '#test/support/command.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';

const COMMAND_LIMIT_MS = 180_000;
/** The tests fund new keys and validators' keys, in hex. */
const ANY_RECIPIENT = ['--allow', 'ADDRESS_UNKNOWN,ADDRESS_OF_VALIDATOR'];

export function run(bin: string, ...parameters: string[]): Promise<string> {
  return outputOf([process.execPath, bin, ...parameters], { timeout: COMMAND_LIMIT_MS });
}

/** Resolves once every running node is past the transfer's block, because a node that lags refuses to spend it. */
export async function pay(network: TestNetwork, to: string, amount: number) {
  const result = await network.json(
    'account',
    'send',
    network.accounts[0]!,
    to,
    `${amount}upokt`,
    '--wait',
    ...ANY_RECIPIENT,
  );
  await network.reaches(await network.advanceTo(result.height + 1), network.running);
  return result;
}

/** The tests' periods are seconds long, which a real network could not afford. @param owner an address or a key file */
export function govern(network: TestNetwork, owner: string, command: string, ...rest: string[]) {
  const send = (...options: string[]) => network.json('governance', command, owner, ...rest, '--wait', ...options);
  return send().catch((error: Error) => {
    if (!error.message.includes('PARAM_RISK')) throw error;
    return send(...suggestedOptions(error.message).split(' '));
  });
}

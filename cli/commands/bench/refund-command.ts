import { formatTokens, setTokenName, withTokenName } from '#api/text/amounts.ts';
import { type CommonFlags, resolveNodeUrl } from '#cli/client/resolve-node.ts';
import { withDates } from '#cli/client/text/dates.ts';
import { Command } from '#cli/command.ts';
import { EXIT_FAILED, note, print, printJson, programName, shellPath } from '#cli/terminal/terminal.ts';
import { CONNECTIONS } from '#load/funds/fund.ts';
import { type FundsFile, type FundsState, withFundsFile } from '#load/funds/funds-file.ts';
import { refund } from '#load/funds/refund.ts';
import type { Funds } from '#load/record/run.ts';
import { CodedError } from '#runtime/errors.ts';
import { type NodeClient, withClient } from '#sdk/node/node-client.ts';

export function refundCommand(): Command {
  return new Command('refund')
    .description("Return a run's funds to its payer, after a crash or once its delegations have unbonded")
    .argument('<directory>', 'the --out directory of the run')
    .option('--node <url>', 'RPC URL of a node, or several separated by commas (default: those of the run)')
    .jsonOption()
    .notes(`
It needs no password, and is safe to repeat. With --node, it checks even accounts that were found empty.
The exit code is 0 only if all funds are back, so that the directory can be deleted.
`)
    .examples('potoroo bench refund runs/first')
    .action((directory: string, _flags: unknown, self: Command) => refundDirectory(directory, self.optsWithGlobals()));
}

async function refundDirectory(directory: string, flags: CommonFlags): Promise<void> {
  await withFundsFile(directory, null, async (file) => {
    const { state } = file;
    setTokenName(state.token);
    const urls = flags.node === undefined ? state.urls?.join() : resolveNodeUrl(flags);
    const options = { connections: CONNECTIONS, networkId: state.network_id };
    const { height, unreturned } = urls
      ? await withClient(urls, (client) => refundAndAdvise(client, file, directory), options)
      : { height: null, unreturned: null };
    if (flags.json) printJson({ ...fundsOf(state), refund_after_height: height });
    else
      print(
        `${state.payer} has paid ${formatTokens(state.fees)} in fees. Outstanding: ${formatTokens(state.outstanding)}`,
      );
    if (unreturned === null) return;
    note(`error ${unreturned.code}: ${unreturned.message}`);
    process.exitCode = EXIT_FAILED;
  });
}

/** As `refund`. If funds are left, `unreturned` says when to run it again. */
export async function refundAndAdvise(
  client: NodeClient,
  file: FundsFile,
  directory: string,
): Promise<{ height: number | null; unreturned: CodedError | null }> {
  const height = await refund(client, file);
  if (file.state.outstanding === 0n) return { height: null, unreturned: null };
  const when = height === null ? 'once transfers cost less' : await withDates(client, `after height ${height}`);
  const problem = `${formatTokens(file.state.outstanding)} cannot return yet`;
  return { height, unreturned: unreturnedError(problem, directory, when) };
}

export function unreturnedError(problem: string, directory: string, when: string): CodedError {
  const fix = `Keep ${shellPath(directory)}, which has the only keys, and run this ${when}: ${refundLine(directory)}`;
  return new CodedError('FUNDS_UNRETURNED', `${problem}. ${fix}`);
}

export function refundLine(directory: string): string {
  return `${programName()} bench refund ${shellPath(directory)}`;
}

export function fundsOf({ payer, max_cost, fees, outstanding }: FundsState): Funds {
  const denom = withTokenName('uPOKT');
  return { payer, denom, max_cost: String(max_cost), fees: String(fees), outstanding: String(outstanding) };
}

import { checkSetup } from '#actors/pocket/ibc-relayer/check/check.ts';
import { isProblem } from '#actors/pocket/ibc-relayer/check/finding.ts';
import { hasAllIds } from '#actors/pocket/ibc-relayer/config.ts';
import { CodedError } from '#runtime/errors.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';
import { withChains } from './link.ts';
import { type ConfigFlags, withConfig } from './options.ts';

export function checkCommand(): Command {
  return withConfig(new Command('check'))
    .description('Check the nodes, accounts and links of ibc.json, without sending a transaction')
    .argument('[chains...]', 'names of the chains to check (default: all)')
    .notes(`
The exit code is 1 if a check fails or a chain is unavailable. \`link\` and \`relay\` run the same checks first.
`)
    .examples('potoroo ibc check', 'potoroo ibc check hub --json')
    .action(async (chosen: string[], { config: file, json }: ConfigFlags) => {
      const findings = await withChains(file, async (chains, config) => {
        const names = chosen.length > 0 ? chosen : Object.keys(config.chains);
        await chains.unlock(names);
        return checkSetup(chains, names, config.links, config.links.some(hasAllIds) ? 'relay' : 'link');
      });
      const rows = findings.map(({ chain, subject, check, status, detail }) => [chain, subject, check, status, detail]);
      if (json) printJson(findings);
      else print(formatColumns([['chain', 'subject', 'check', 'status', 'detail'], ...rows]));
      const problems = findings.filter(isProblem).map(({ chain, check }) => `${check} on ${chain}`);
      if (problems.length > 0)
        throw new CodedError('IBC_CHECK_FAILED', `These checks did not pass: ${problems.join(', ')}.`);
    });
}

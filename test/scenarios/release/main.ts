/** The scenario `release`. See README.md. */

import { parseArgs } from 'node:util';
import { chooseParts, runScenario, type ScenarioContext } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { checkActorsPackage } from './actors-package.ts';
import { checkArchive } from './archive.ts';
import { checkBench } from './bench.ts';
import { checkBrowserPages } from './browser-pages.ts';
import { buildRelease } from './build.ts';
import { checkClientPackage } from './client-package.ts';
import { checkGit } from './git.ts';
import { checkDockerfile, checkImages } from './images.ts';
import { checkLaunch } from './launch/launch.ts';
import { type Network, startNetwork, stopNetwork } from './network.ts';
import { checkPackage } from './package.ts';
import { checkPrograms } from './programs.ts';
import { installProject, type Project } from './project.ts';
import { checkSystemd } from './systemd/guides.ts';

type Parts<Subject> = Readonly<Record<string, (subject: Subject, context: ScenarioContext) => Promise<void>>>;

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { images: { type: 'boolean' }, git: { type: 'boolean' } },
});
const hasImages = values.images === true;

const PROJECT_PARTS: Parts<Project> = {
  package: checkPackage,
  actors: checkActorsPackage,
  client: checkClientPackage,
  launch: ({ shellEnv }, context) => checkLaunch(shellEnv, context),
};
const NETWORK_PARTS: Parts<Network> = { programs: checkPrograms, browser: checkBrowserPages, bench: checkBench };
const STANDALONE_PARTS: Parts<ScenarioContext> = {
  archive: checkArchive,
  systemd: checkSystemd,
  images: checkImages,
  dockerfile: checkDockerfile,
  git: checkGit,
};
const ALL = [
  ...Object.keys({ ...PROJECT_PARTS, ...NETWORK_PARTS }),
  'archive',
  'systemd',
  ...(hasImages ? ['images', 'dockerfile'] : []),
  ...(values.git ? ['git'] : []),
];
const names = chooseParts(ALL, positionals);

const isAnyChosen = (parts: object): boolean => names.some((name) => name in parts);

async function runChosen<Subject>(parts: Parts<Subject>, subject: Subject, context: ScenarioContext): Promise<void> {
  for (const [name, run] of Object.entries(parts)) {
    if (names.includes(name)) await step(`part ${name}`, () => run(subject, context));
  }
}

await runScenario('release', async (context) => {
  await step('build the release, with a checksum for each file', () => buildRelease(hasImages));
  if (isAnyChosen({ ...PROJECT_PARTS, ...NETWORK_PARTS })) {
    const project = await step("pack, install, and compile the manual's programs", () =>
      installProject(context.directory),
    );
    await runChosen(PROJECT_PARTS, project, context);
    if (isAnyChosen(NETWORK_PARTS)) {
      const network = await step('npx starts a local network', () => startNetwork(project, context));
      await runChosen(NETWORK_PARTS, network, context);
      await step('Ctrl-C stops it, without a restart', () => stopNetwork(network));
    }
  }
  await runChosen(STANDALONE_PARTS, context, context);
});

/** Shortens the logs of failures to what fits at the end of CI's output. It needs no package, since the install may have failed. */
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';

export interface Log {
  readonly name: string;
  readonly text: string;
}

interface FailedTest {
  readonly title: string;
  readonly message: readonly string[];
  readonly frames: readonly string[];
}

const ROOT = new URL('../../', import.meta.url);
const MAX_COLUMNS = 240;
const MAX_FRAMES = 3;
/** A name, two lines of a message and a frame. */
const MIN_TEST_LINES = 4;
/** An entry under "failing tests" of the spec reporter: its place, its name, and its indented error. */
const FAILED_TEST = /^test at (.+)\n✖ (.+)\n((?:(?: .*)?\n)*)/gm;

/** The failed tests of each log, or its end if it lists none. Each log gets an equal share of the lines. */
export function formatExcerpts(logs: readonly Log[], maxLines: number): string {
  const share = Math.max(1, Math.floor(maxLines / logs.length) - 1);
  const lines = logs.flatMap(({ name, text }) => {
    const plain = stripVTControlCharacters(`${text}\n`).replaceAll(ROOT.href, '').replaceAll(fileURLToPath(ROOT), '');
    const tests = findFailedTests(plain);
    if (tests.length === 0) return [`--- ${name}: the end of its log`, ...linesOf(plain).slice(-share)];
    const shown = tests.slice(0, Math.max(1, Math.floor(share / MIN_TEST_LINES)));
    const excerpts = shown.flatMap((test) => formatTest(test, Math.floor(share / shown.length)));
    return [`--- ${name}: ${shown.length} of ${tests.length} errors`, ...excerpts];
  });
  return lines.map((line) => line.slice(0, MAX_COLUMNS)).join('\n');
}

/** One test for each error, because a hook that fails gives its error to many. */
function findFailedTests(log: string): FailedTest[] {
  const byError = new Map<string, FailedTest>();
  for (const [, place, name, error] of log.matchAll(FAILED_TEST)) {
    // That is all that the reporter says of a process that has crashed. The reason is in the output before it.
    const isCrash = error!.trim() === "'test failed'";
    const lines = linesOf(isCrash ? lastErrorIn(log.slice(0, log.indexOf(`✖ ${name}`))) : error!).map((one) =>
      one.trim(),
    );
    const firstFrame = lines.findIndex(isFrame);
    const message = firstFrame < 0 ? lines : lines.slice(0, firstFrame);
    const frames = lines.filter((line) => isFrame(line) && !/node:|node_modules/.test(line));
    byError.getOrInsert(lines.join('\n'), { title: `✖ ${name} at ${place}`, message, frames });
  }
  return [...byError.values()];
}

function lastErrorIn(output: string): string {
  return output.slice([...output.matchAll(/^(ℹ )?\w*Error\b/gm)].at(-1)?.index ?? output.length);
}

function formatTest({ title, message, frames }: FailedTest, maxLines: number): string[] {
  const shownFrames = frames.slice(0, Math.min(MAX_FRAMES, Math.floor(maxLines / 3)));
  const shownMessage = message.slice(0, maxLines - 1 - shownFrames.length);
  return [title, ...[...shownMessage, ...shownFrames].map((line) => `  ${line}`)];
}

function isFrame(line: string): boolean {
  return /^at .*:\d+:\d+\)?( \{)?$/.test(line);
}

function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line.trim() !== '');
}

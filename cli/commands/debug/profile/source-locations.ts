import { readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { CpuProfile } from '#runtime/supervision/threads/cpu-profile.ts';
import { attempt } from '#runtime/util/attempt.ts';

/** Replaces the positions in bundles with those in the source files, wherever a bundle has a source map beside it. */
export function withSourceLocations(profile: CpuProfile): CpuProfile {
  const urls = new Set(profile.nodes.map(({ callFrame }) => callFrame.url));
  const maps = new Map([...urls].map((url) => [url, attempt(() => readSourceMap(url))]));
  const nodes = profile.nodes.map((node) => {
    const { url, lineNumber, columnNumber } = node.callFrame;
    const entry = maps.get(url)?.findEntry(lineNumber, columnNumber);
    if (entry === undefined || !('originalSource' in entry)) return node;
    const location = {
      url: entry.originalSource.replace(/^(?:\.\.\/)+/, ''),
      lineNumber: entry.originalLine,
      columnNumber: entry.originalColumn,
    };
    // V8's counts for each line are of the bundle's lines.
    return { ...node, callFrame: { ...node.callFrame, ...location }, positionTicks: undefined };
  });
  return { ...profile, nodes };
}

function readSourceMap(url: string): SourceMap {
  return new SourceMap(JSON.parse(readFileSync(`${fileURLToPath(url)}.map`, 'utf8')));
}

import { vectorBuild } from '#wasm/kernel.ts';
import { checkEpochVectors, isEpochVectors } from './epoch-vectors.ts';
import { checkHolderVectors, isHolderVectors } from './holder-vectors.ts';
import { readVectors } from './read.ts';
import { checkRelayMiningVectors, isRelayMiningVectors } from './relay-mining-vectors.ts';
import { checkRelayVectors, isRelayVectors } from './relay-vectors.ts';
import { checkSessionVectors, isSessionVectors } from './session-vectors.ts';
import type { Tally } from './tally.ts';
import { checkTrieVectors, isTrieVectors } from './trie-vectors.ts';

/** Checks all vectors of a file on every build of the relevant kernel. */
export function checkFile(file: string | URL, tally: Tally): void {
  tally.check('file', String(file), () => {
    const content = readVectors(file);
    const builds = new Set(['plain', vectorBuild()] as const);
    if (isTrieVectors(content)) for (const build of builds) checkTrieVectors(content, build, tally);
    else if (isRelayMiningVectors(content)) for (const build of builds) checkRelayMiningVectors(content, build, tally);
    else if (isEpochVectors(content) && isHolderVectors(content)) {
      checkEpochVectors(content, tally);
      checkHolderVectors(content, tally);
    } else if (isRelayVectors(content) && isSessionVectors(content)) {
      checkRelayVectors(content, tally);
      checkSessionVectors(content, tally);
    } else throw new Error('neither vectors of tries nor of relays nor of relay mining nor of protocol version 5');
  });
}

/** The content of a `.cpuprofile` file, which Chrome DevTools, VS Code and speedscope open. Times are in microseconds. */
export interface CpuProfile {
  /** The call tree. The first node is its root. */
  readonly nodes: readonly {
    readonly id: number;
    /** Lines and columns count from 0. */
    readonly callFrame: {
      readonly functionName: string;
      readonly url: string;
      readonly lineNumber: number;
      readonly columnNumber: number;
    };
    readonly children?: readonly number[];
  }[];
  readonly startTime: number;
  readonly endTime: number;
  /** For each sample, the id of the node that was running. */
  readonly samples: readonly number[];
  /** For each sample, the time since the one before. */
  readonly timeDeltas: readonly number[];
}

/** This bounds the memory of a profile, which has a thousand samples a second. */
export const MAX_PROFILE_MS = 300_000;

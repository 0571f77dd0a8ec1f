/** The limits that Linux control groups put on this process. Containers and systemd services use them. */

const ROOT = '/sys/fs/cgroup';

export interface CgroupLimits {
  /** The CPU quota, which may be a fraction. Infinity stands for no limit. */
  readonly cores: number;
  readonly memoryBytes: number;
}

/**
 * The lowest limits of this process's group and all groups above it, in versions 1 and 2.
 * @param read returns the text of a file, or '' if it is missing
 */
export function cgroupLimits(read: (path: string) => string): CgroupLimits {
  const groups = read('/proc/self/cgroup');
  // `max`, -1 and a missing file all mean no limit.
  const lowest = (values: number[]): number => Math.min(...values.filter((value) => value > 0));
  const unified = directories(ROOT, /^0::(.*)/m.exec(groups)?.[1]);
  const cpu = directories(`${ROOT}/cpu`, /^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)/m.exec(groups)?.[1]);
  const memory = directories(`${ROOT}/memory`, /^\d+:memory:(.*)/m.exec(groups)?.[1]);
  const quotas = [
    ...unified.map((directory) => read(`${directory}/cpu.max`).split(' ')),
    ...cpu.map((directory) => [read(`${directory}/cpu.cfs_quota_us`), read(`${directory}/cpu.cfs_period_us`)]),
  ];
  const memoryFiles = [
    ...unified.map((directory) => `${directory}/memory.max`),
    ...memory.map((directory) => `${directory}/memory.limit_in_bytes`),
  ];
  return {
    cores: lowest(quotas.map(([quota, period]) => Number(quota) / Number(period))),
    memoryBytes: lowest(memoryFiles.map((file) => Number(read(file)))),
  };
}

/** The directories of a group and its ancestors. A container may see only the root, which then is its own group. */
function directories(root: string, group: string | undefined): string[] {
  if (group === undefined) return [];
  const names = group.split('/').filter((name) => name !== '');
  return Array.from({ length: names.length + 1 }, (_, depth) => [root, ...names.slice(0, depth)].join('/'));
}

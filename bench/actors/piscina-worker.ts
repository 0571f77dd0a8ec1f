export { work } from './pool-workloads.ts';
export { echo } from './workloads.ts';

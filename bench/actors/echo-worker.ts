export { echo } from './workloads.ts';

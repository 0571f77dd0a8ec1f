import { describeContract, describePoolContract } from './contract.ts';

describeContract('real threads', { values: 60, poisons: 1, schedules: 3, pools: 3, isThorough: true });
describeContract('one thread', { values: 20, poisons: 5, schedules: 8, pools: 30, isThorough: true });
describePoolContract();

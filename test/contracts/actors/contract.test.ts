// @built: it tests the library as users import it
import { describeContract } from './contract.ts';

describeContract('one thread', { values: 20, poisons: 1, schedules: 4, pools: 3, isThorough: false });

/** The entry point of the process that `pinGenesisApart` starts. Its argument is the file. */
import { refuseDebugSignal } from '#runtime/io/process/debugger.ts';
import { pinGenesis } from './genesis-file.ts';

refuseDebugSignal();
process.send!(pinGenesis(process.argv[2]!), () => process.disconnect!());

/** The entry point of the process that `pinGenesisApart` starts. Its argument is the file. */
import { pinGenesis } from './genesis-file.ts';

process.send!(pinGenesis(process.argv[2]!), () => process.disconnect());

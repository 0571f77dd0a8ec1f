/** Test files of other projects, which are not in this repository. See test/contracts/vectors/README.md. */
export interface PublicData {
  readonly directory: string;
  /** Why its tests are skipped. They run once the variable is set, so a wrong directory fails them. */
  readonly skip: string | false;
}

function locate(variable: string, tests: string, sources: string): PublicData {
  const directory = process.env[variable] ?? '';
  return { directory, skip: directory === '' && `${variable} is not set: ${tests} use files from ${sources}` };
}

export const PUBLIC_DATA = {
  byron: locate(
    'BYRON_FIXTURES',
    'test/contracts/vectors/byron* and peers-legacy',
    'github.com/sierkov/daedalus-turbo, github.com/txpipe/pallas and other Cardano projects',
  ),
  ibc: locate(
    'IBC_FIXTURES',
    'the tests in test/contracts/vectors/ibc*',
    'github.com/cosmos/ics23 and github.com/informalsystems/tendermint-rs',
  ),
  executionApis: locate(
    'EXECUTION_APIS_FIXTURES',
    'the tests in test/contracts/vectors/execution-apis*',
    'github.com/ethereum/execution-apis',
  ),
};

import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { getGovernance, listParamChanges } from '#api/routes/governance/governance.ts';
import { formatParam, formatPeriod, paramMeaning } from '#api/text/params.ts';
import { HEX_ADDRESS } from '#chain/encoding/address-text.ts';
import { renameToken } from '#chain/encoding/token-name.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { useQuery } from '../../data/api.ts';
import { summaryCount, token } from '../../data/live.ts';
import { formatAmount } from '../../data/network-text.ts';
import { formatNumber, UNKNOWN } from '../../text/format.ts';
import { Properties } from '../properties.tsx';
import { Address, ChainText } from '../values.tsx';

/** The block that has settled the messages below it. Undefined while they can still be executed. */
export const SettledHeight = createContext<number | undefined>(undefined);

interface ParameterProps {
  readonly name: string;
  readonly value: string;
  /** The chain's shortest time between blocks. */
  readonly intervalMs: number | undefined;
}

/** Empty for an unknown parameter. */
export function describeParameter(name: string): string {
  return renameToken(paramMeaning(name), token.value).replaceAll('`', '');
}

/** A value with its unit. Amounts and heights follow the user's locale, as everywhere on the page. */
export function ParameterValue({ name, value, intervalMs = 0 }: ParameterProps) {
  if (value === '') return <span class="soft">none</span>;
  const addresses = value.split(',');
  if (addresses.every((one) => HEX_ADDRESS.test(one)))
    return addresses.map((one, index) => <Address key={index} value={one} isWhole={addresses.length === 1} />);
  const unit = /^(?:0|[1-9]\d{0,38})$/.test(value) ? PARAM_SPECS.get(name)?.unit : undefined;
  if (unit === 'upokt') return formatAmount(value);
  if (unit !== 'blocks') return <ChainText value={formatParam(name, value)} />;
  const periodMs = Number(value) * intervalMs;
  return (
    <>
      {formatNumber(BigInt(value))} {value === '1' ? 'block' : 'blocks'}
      {periodMs >= 1_000 && <span class="soft"> (at least {formatPeriod(periodMs)})</span>}
    </>
  );
}

/** The value that a change replaces. It reads the parameter's history, which a pruned node keeps. */
function useOldValue(name: string): { old: string | undefined; intervalMs: number | undefined } {
  const settled = useContext(SettledHeight);
  const request = describeParameter(name) === '' ? null : { param_name: name };
  const history = useQuery(listParamChanges, request, `${settled} ${summaryCount.value}`);
  const isPeriod = PARAM_SPECS.get(name)?.unit === 'blocks';
  const intervalMs = useQuery(getGovernance, isPeriod ? {} : null).value?.block_interval_ms;
  const change = history.value?.changes.find(({ height }) => settled === undefined || height < settled);
  return { old: change?.parameter_value, intervalMs };
}

/** A change in one line: what the parameter is, its old value and its new one. */
export function ParameterEffect({ name, value }: { name: string; value: string }) {
  const { old, intervalMs } = useOldValue(name);
  const [subject] = describeParameter(name).split(/\.(?: |$)/);
  return (
    <>
      {subject || <ChainText value={name} />}:{' '}
      <span class="change">
        {old !== undefined && (
          <>
            <ParameterValue name={name} value={old} intervalMs={intervalMs} /> →{' '}
          </>
        )}
        <strong>
          <ParameterValue name={name} value={value} intervalMs={intervalMs} />
        </strong>
      </span>
    </>
  );
}

export function ParameterChange({
  parameter_name: name,
  parameter_value: value,
  signer,
}: Record<'parameter_name' | 'parameter_value' | 'signer', string>) {
  const settled = useContext(SettledHeight);
  const meaning = describeParameter(name);
  const { old, intervalMs } = useOldValue(name);
  return (
    <Properties
      entries={[
        ['Parameter', <ChainText key="name" value={name} />],
        meaning !== '' && ['Meaning', meaning],
        [
          settled === undefined ? 'Current value' : `Value before block ${formatNumber(settled)}`,
          old === undefined ? UNKNOWN : <ParameterValue key="old" intervalMs={intervalMs} name={name} value={old} />,
        ],
        ['New value', <ParameterValue key="new" intervalMs={intervalMs} name={name} value={value} />],
        ['Signer', <Address key="signer" value={signer} isWhole />],
      ]}
    />
  );
}

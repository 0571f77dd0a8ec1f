import { useEffect, useRef } from 'preact/hooks';
import { type Governance, getGovernance } from '../../actors/pocket/api/routes/governance/governance.ts';
import { Copy } from '../components/copy.tsx';
import { Deadline } from '../components/deadline.tsx';
import { Title } from '../components/frame/title.tsx';
import { describeParameter, ParameterValue } from '../components/governance/parameter.tsx';
import { type Entry, Properties } from '../components/properties.tsx';
import { QueryResult } from '../components/results/query-result.tsx';
import { Address, ChainText, Height } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { refreshCount, token } from '../data/live.ts';
import type { Route } from '../data/route.ts';
import { formatNumber } from '../text/format.ts';

/** @param id the name of the parameter to scroll to */
export function Parameters({ id }: Route) {
  const query = useQuery(getGovernance, {}, refreshCount.value);
  return (
    <>
      <Title>Parameters</Title>
      <QueryResult query={query} what="parameters">
        {(governance) => (
          <>
            <Protocol governance={governance} />
            <ParameterTable governance={governance} wanted={id} />
          </>
        )}
      </QueryResult>
    </>
  );
}

function Protocol({ governance }: { governance: Governance }) {
  const { protocol_version, upgrade, upgrade_needed, features, state_size: size } = governance;
  const onOff = (isOn: boolean): string => (isOn ? 'on' : 'off');
  return (
    <>
      {upgrade_needed !== null && (
        <p class="notice down">
          This node lacks <ChainText value={upgrade_needed.needs} /> and will stop before block{' '}
          <Deadline height={upgrade_needed.height || governance.height + 1} />. Install a release that has it.
        </p>
      )}
      <Properties
        entries={[
          ['Protocol version', protocol_version],
          [
            'Pending upgrade',
            upgrade === null ? (
              'None'
            ) : (
              <span key="upgrade">
                Version {upgrade.version} from block <Deadline height={upgrade.height} />
              </span>
            ),
          ],
          ...(size === undefined ? [] : stateProperties(size)),
          ...features.map(
            ({ name, enabled, switch_height: at }): Entry => [
              `Feature ${name}`,
              at === null ? (
                onOff(enabled)
              ) : (
                <span key={name}>
                  {onOff(enabled)}, {onOff(!enabled)} from block <Deadline height={at} />
                </span>
              ),
            ],
          ),
        ]}
      />
    </>
  );
}

function stateProperties({ bytes, max_bytes, byte_price }: NonNullable<Governance['state_size']>): [string, string][] {
  const price = byte_price === '0' ? 'Free' : `${formatNumber(Number(byte_price))} u${token.value} per byte`;
  return [
    ['State size', `${formatNumber(bytes)} of ${formatNumber(max_bytes)} bytes`],
    ['State growth', price],
  ];
}

function ParameterTable({ governance, wanted }: { governance: Governance; wanted: string }) {
  const { parameters, block_interval_ms } = governance;
  const row = useRef<HTMLTableRowElement>(null);
  useEffect(() => row.current?.scrollIntoView({ block: 'center' }), [wanted]);
  // An owner is shown beside its parameter, and has its own row only if it is requested.
  const shown = parameters.filter(({ name, type }) => type !== 'address' || name === 'acl_owner' || name === wanted);
  return (
    <section>
      {wanted !== '' && !shown.some(({ name }) => name === wanted) && (
        <p class="notice">The network has no parameter named {wanted}.</p>
      )}
      <p class="soft">{formatNumber(shown.length)} governance parameters.</p>
      <div class="scroll">
        <table class="cards">
          <thead>
            <tr>
              <th>Name</th>
              <th>Value</th>
              <th>Owner</th>
              <th class="end wide">Changed</th>
            </tr>
          </thead>
          <tbody>
            {shown.map(({ name, type, value, owner, height }) => (
              <tr key={name} ref={name === wanted ? row : undefined} class={name === wanted ? 'wanted' : undefined}>
                <td class="parameter">
                  <code>{name}</code>
                  <small class="soft">{describeParameter(name)}</small>
                </td>
                <td class="written">
                  <ParameterValue name={name} value={value} intervalMs={block_interval_ms} />{' '}
                  {type !== 'address' && <Copy value={value} what={name} />}
                </td>
                <td>{owner === null ? <span class="soft">Nobody</span> : <Address value={owner} />}</td>
                <td class="end wide">{height === 0 ? <span class="soft">Genesis</span> : <Height value={height} />}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

import { useEffect, useRef, useState } from 'preact/hooks';
import { type Governance, getGovernance } from '#api/routes/governance/governance.ts';
import type { ParamTopic } from '#chain/governance/param-spec.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { Copy } from '../../components/copy.tsx';
import { Deadline } from '../../components/deadline.tsx';
import { Title } from '../../components/frame/title.tsx';
import { describeParameter, ParameterValue } from '../../components/governance/parameter.tsx';
import { type Entry, Properties } from '../../components/properties.tsx';
import { QueryResult } from '../../components/results/query-result.tsx';
import { Address, ChainText, Height } from '../../components/values.tsx';
import { useQuery } from '../../data/api.ts';
import { sortRows } from '../../data/holders/ranking.ts';
import { refreshCount, token } from '../../data/live.ts';
import type { Route } from '../../data/route.ts';
import { type Feature, isUsed, usedFeatures } from '../../data/usage.ts';
import { formatNumber } from '../../text/format.ts';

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
            <Topics governance={governance} wanted={id} />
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

type Parameter = Governance['parameters'][number];

/** The topics in the order of the reference, each with the feature without which it has no effect. */
const TOPICS: Readonly<Record<ParamTopic, Feature | null>> = {
  Validators: null,
  'Delegation and referenda': null,
  'State size': null,
  'Sessions and claims': 'relays',
  'Relay stakes': 'relays',
  IBC: 'ibc',
  Fees: null,
  Unused: null,
};
const OWNERS = 'Owners';
const RELAY_FEE =
  /^(?:add|message)_(?:.*_(?:app|servicer|fisherman|gateway)|claim|proof|report|service|revenue_share|(?:un)?delegate)(?:_|$)/;
const ORDER = [...PARAM_SPECS.keys()];

const topicOf = ({ name }: Parameter): string => PARAM_SPECS.get(name)?.topic ?? OWNERS;

function hasEffect({ name }: Parameter): boolean {
  const spec = PARAM_SPECS.get(name);
  if (spec === undefined) return true;
  const feature = RELAY_FEE.test(name) ? 'relays' : TOPICS[spec.topic];
  return !spec.isUnused && (feature === null || isUsed(feature));
}

/** The owner of the most parameters. */
function findUsualOwner(parameters: readonly Parameter[]): string | null {
  const countOf = ({ owner }: Parameter): number => parameters.filter((one) => one.owner === owner).length;
  return sortRows(parameters, countOf, true)[0]?.owner ?? null;
}

function Owner({ address }: { address: string | null }) {
  return address === null ? 'nobody' : <Address value={address} />;
}

function Topics({ governance, wanted }: { governance: Governance; wanted: string }) {
  const [showsAll, setShowsAll] = useState(false);
  // An owner is shown with its parameter, and has its own row only if it is requested.
  const listed = governance.parameters
    .filter(({ name, type }) => type !== 'address' || name === 'acl_owner' || name === wanted)
    .sort((a, b) => ORDER.indexOf(a.name) - ORDER.indexOf(b.name));
  const shown = listed.filter((one) => showsAll || one.name === wanted || hasEffect(one));
  const owner = findUsualOwner(listed);
  return (
    <>
      {wanted !== '' && !shown.some(({ name }) => name === wanted) && (
        <p class="notice">The network has no parameter named {wanted}.</p>
      )}
      <p class="owner">
        Unless a row names another owner, a parameter can be changed by <Owner address={owner} />
      </p>
      {[...Object.keys(TOPICS), OWNERS].map((topic) => {
        const rows = shown.filter((one) => topicOf(one) === topic);
        return (
          rows.length > 0 && (
            <section key={topic} aria-label={topic}>
              <h2>{topic}</h2>
              <div class="scroll">
                <table class="cards parameters">
                  <tbody>
                    {rows.map((one) => (
                      <Row
                        key={one.name}
                        {...one}
                        usualOwner={owner}
                        isWanted={one.name === wanted}
                        intervalMs={governance.block_interval_ms}
                      />
                    ))}
                  </tbody>
                </table>
              </div>
            </section>
          )
        );
      })}
      {shown.length < listed.length && (
        <p>
          <button type="button" onClick={() => setShowsAll(true)}>
            Show {formatNumber(listed.length - shown.length)} more, of features that this chain does not use
          </button>
        </p>
      )}
    </>
  );
}

interface RowProps extends Parameter {
  readonly usualOwner: string | null;
  readonly isWanted: boolean;
  readonly intervalMs: number | undefined;
}

function Row({ name, type, value, owner, height, usualOwner, isWanted, intervalMs }: RowProps) {
  const row = useRef<HTMLTableRowElement>(null);
  // The rows of a feature appear above it once the node has said that it is used.
  useEffect(() => {
    if (isWanted) row.current!.scrollIntoView({ block: 'center' });
  }, [isWanted, usedFeatures.value?.length]);
  return (
    <tr ref={row} class={isWanted ? 'wanted' : undefined}>
      <th scope="row">
        <code>{name}</code>
        <small class="soft">{describeParameter(name)}</small>
      </th>
      <td class="written">
        <ParameterValue name={name} value={value} intervalMs={intervalMs} />{' '}
        {type !== 'address' && <Copy value={value} what={name} />}
        {height > 0 && (
          <small class="soft">
            Since block <Height value={height} />
          </small>
        )}
        {owner !== usualOwner && (
          <small class="soft owner">
            Owner <Owner address={owner} />
          </small>
        )}
      </td>
    </tr>
  );
}

import { getEpoch, listValidators, type StakedActor } from '#api/routes/actors.ts';
import { Figures } from '../components/charts/figures.tsx';
import { LatestBlock } from '../components/charts/latest-block.tsx';
import { ParticipationLegend, ParticipationStrip } from '../components/charts/participation.tsx';
import { Deadline } from '../components/deadline.tsx';
import { Title } from '../components/frame/title.tsx';
import { QueryResult } from '../components/results/query-result.tsx';
import { Address, Amount } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { getSignedShare } from '../data/blocks.ts';
import { rankValidators } from '../data/holders/ranking.ts';
import { powerShareOf } from '../data/labels.ts';
import { blocks, refreshCount } from '../data/live.ts';
import { type Route, toHref } from '../data/route.ts';
import { formatCount, formatNumber, formatPercent, formatShare, orUnknown, UNKNOWN } from '../text/format.ts';

/** Validators shown here. The full list is paginated. */
const SHOWN = 100;

export function Network({ params }: Route) {
  return (
    <>
      <Title isHidden>Network</Title>
      <LatestBlock />
      <Figures minutes={Number(params.minutes)} />
      <Validators />
    </>
  );
}

function Validators() {
  const query = useQuery(listValidators, { per_page: SHOWN, sort: 'asc' }, refreshCount.value);
  const recent = blocks.value;
  return (
    <section>
      <header class="title">
        <h2>Validators</h2>
        <ParticipationLegend />
      </header>
      <QueryResult query={query} what="validators">
        {({ validators, total_validators }) => (
          <>
            <div class="scroll">
              <table class="validators">
                <thead>
                  <tr>
                    <th>Validator</th>
                    <th class="wide end">Stake</th>
                    <th class="wide end">Voting power</th>
                    <th class="participation">Last {formatCount(recent.length, 'block')}</th>
                    <th class="end">Signed</th>
                    <th class="wide end">Proposed</th>
                  </tr>
                </thead>
                <tbody>
                  {rankValidators(validators).map((one) => (
                    <ValidatorRow key={one.address} validator={one} recent={recent} />
                  ))}
                </tbody>
              </table>
            </div>
            {validators[0]?.leader_weight !== undefined && <Epoch />}
            {total_validators > SHOWN && (
              <p>
                <a href={toHref('staked', 'validators')}>All {formatNumber(total_validators)} validators</a>
              </p>
            )}
          </>
        )}
      </QueryResult>
    </section>
  );
}

function Epoch() {
  const { value: epoch } = useQuery(getEpoch, {}, refreshCount.value);
  if (epoch === undefined) return null;
  return (
    <p class="soft">
      Epoch <span class="number">{formatNumber(epoch.number)}</span> ends at height{' '}
      <span class="number">
        <Deadline height={epoch.last_height} />
      </span>
      .
    </p>
  );
}

function ValidatorRow({ validator, recent }: { validator: StakedActor; recent: typeof blocks.value }) {
  const proposed = recent.filter(({ proposer }) => proposer === validator.address).length;
  const signed = getSignedShare(validator.address, recent);
  const state = validator.unstaking_height >= 0 ? 'unstaking' : validator.paused_height >= 0 ? 'paused' : '';
  return (
    <tr>
      <td>
        <Address value={validator.address} name={validator.name ?? ''} status="" />{' '}
        {state && <span class="tag warn">{state}</span>}
        {validator.leader_weight === '0' && validator.leads_from !== undefined && (
          <span class="tag">leads from {formatNumber(validator.leads_from)}</span>
        )}
      </td>
      <td class="wide end">
        <Amount value={validator.total_stake ?? validator.staked_amount} />
      </td>
      <td class="wide end">{orUnknown(powerShareOf(validator.address), formatShare)}</td>
      <td class="participation">
        <ParticipationStrip address={validator.address} />
      </td>
      <td class="end number signed-share">{signed === null ? UNKNOWN : formatPercent(signed)}</td>
      <td class="wide end number">{recent.length === 0 ? UNKNOWN : formatPercent(proposed / recent.length)}</td>
    </tr>
  );
}

import { getEpoch, type StakedActor } from '#api/routes/actors.ts';
import { Figures } from '../components/charts/figures.tsx';
import { LatestBlock } from '../components/charts/latest-block.tsx';
import { ParticipationLegend, ParticipationStrip } from '../components/charts/participation.tsx';
import { Deadline } from '../components/deadline.tsx';
import { Title } from '../components/frame/title.tsx';
import { List } from '../components/results/list.tsx';
import { QueryResult } from '../components/results/query-result.tsx';
import { Address, Amount } from '../components/values.tsx';
import { useLoaded, useQuery } from '../data/api.ts';
import { getSignedShare } from '../data/blocks.ts';
import { readValidators } from '../data/holders/validators.ts';
import { powerShareOf, validatorCount } from '../data/labels.ts';
import { listOf } from '../data/lists/use-list.ts';
import { blocks, isSilent, refreshCount, summaryCount } from '../data/live.ts';
import type { Route } from '../data/route.ts';
import { formatCount, formatNumber, formatPercent, formatShare, orUnknown, UNKNOWN } from '../text/format.ts';

/** Also the largest set that is read again with each block. */
const PER_PAGE = 100;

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
  const query = useLoaded(
    'validators',
    readValidators,
    validatorCount.value > PER_PAGE ? summaryCount.value : refreshCount.value,
  );
  const recent = blocks.value;
  return (
    <section>
      <header class="title">
        <h2>Validators</h2>
        <ParticipationLegend />
      </header>
      <QueryResult query={query} what="validators">
        {({ validators, isComplete }) => (
          <>
            {!isComplete && <p class="notice">Only {formatNumber(validators.length)} validators were read.</p>}
            <List list={listOf('validators', validators, ({ address }) => address, PER_PAGE)} what="validators">
              {(rows) => (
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
                      {rows.map((one) => (
                        <ValidatorRow key={one.address} validator={one} recent={recent} />
                      ))}
                    </tbody>
                  </table>
                </div>
              )}
            </List>
            {validators[0]?.leader_weight !== undefined && <Epoch />}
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
  const signed = isSilent(validator.address) ? null : getSignedShare(validator.address, recent);
  const state = validator.unstaking_height >= 0 ? 'unstaking' : validator.paused_height >= 0 ? 'paused' : '';
  return (
    <tr data-key={validator.address}>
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
      <td class="end number signed-share">{orUnknown(signed, formatPercent)}</td>
      <td class="wide end number">{recent.length === 0 ? UNKNOWN : formatPercent(proposed / recent.length)}</td>
    </tr>
  );
}

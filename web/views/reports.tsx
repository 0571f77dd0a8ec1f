import { Title } from '../components/frame/title.tsx';
import { OpenReports, ReportCards } from '../components/relays/reports.tsx';
import type { Route } from '../data/route.ts';

/** How fishermen have scored the servicers. */
export function Reports({ page }: Route) {
  return (
    <>
      <Title>Report cards</Title>
      <ReportCards page={page} />
      <section>
        <h2>Next reports to settle</h2>
        <OpenReports />
      </section>
    </>
  );
}

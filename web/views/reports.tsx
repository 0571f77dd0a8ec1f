import { Title } from '../components/frame/title.tsx';
import { OpenReports, ReportCards } from '../components/relays/reports.tsx';

/** How fishermen have scored the servicers. */
export function Reports() {
  return (
    <>
      <Title>Report cards</Title>
      <ReportCards />
      <section>
        <h2>Open reports</h2>
        <OpenReports />
      </section>
    </>
  );
}

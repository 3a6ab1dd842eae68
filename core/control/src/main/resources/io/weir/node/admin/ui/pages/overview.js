import { html } from '../vendor/preact.js';
import { Heading, Loaded, Stat } from '../lib/components.js';
import * as format from '../lib/format.js';
import { periodOf, PeriodPicker } from '../lib/period.js';
import { Problems } from '../lib/problems.js';
import { Regions } from '../lib/regions.js';
import { Rollout } from '../lib/rollout.js';
import { alarm, latency, Top, TrafficCharts, useSeries } from '../lib/traffic.js';

function Rates({ status: { lastMinute: now, members, revision, problems }, total, period }) {
  const up = members.filter((member) => member.reachable && member.status === 'up').length;
  // Lost nodes are no longer members.
  const nodes = new Set([...members, ...problems.filter(({ kind }) => kind === 'node')].map((node) => node.name || node.address)).size;
  const label = (text) => (now ? `${text}, last ${now.seconds} s` : text);
  const note = (text) => text && `${format.capital(period.label)}: ${text}`;
  return html`<div class="grid stats">
    <${Stat} label=${label('Requests')} value=${now && `${format.rate(now.requests / now.seconds)}/s`} note=${note(total && format.count(total.requests))} />
    <${Stat} label=${label('Errors')} value=${now && format.share(now.errors, now.requests)} tone=${now && alarm(now.errors, now.requests)} note=${note(total && format.count(total.errors))} />
    <${Stat} label=${label('p99')} value=${now && latency(now)} note=${note(total?.requests > 0 && latency(total))} />
    <${Stat} label="Nodes up" value="${up} of ${nodes}" tone=${up < nodes && 'bad'} note="Revision ${revision}" />
  </div>`;
}

function View({ status, query, user }) {
  const period = periodOf(query, '15m');
  const series = useSeries({}, period);
  return html`
    <${Heading} title="Overview" note=${status && `The whole cluster, as seen by ${status.node} (Weir ${status.version})`}><${PeriodPicker} period=${period} /><//>
    <${Loaded} result=${{ data: status }}>${() => html`
      <${Problems} status=${status} all=${query.problems === 'all'} />
      ${status.notes && html`<p class="card">${status.notes.join(' ')}</p>`}
      ${status.rollouts?.map((rollout) => html`<${Rollout} key=${rollout.route} rollout=${rollout} user=${user} />`)}
      <${Rates} ...${{ status, period }} total=${series.data?.total} />
      <${Regions} regions=${status.regions} />`}
    <//>
    <${Loaded} result=${series}>${(report) => html`<${TrafficCharts} step=${period.step} ...${{ report, status }} />`}<//>
    <div class="grid"><${Top} by="route" period=${period} /><${Top} by="consumer" period=${period} /></div>`;
}

export default { path: 'overview', title: 'Overview', icon: 'M3 12h4l3-8 4 16 3-8h4', View };

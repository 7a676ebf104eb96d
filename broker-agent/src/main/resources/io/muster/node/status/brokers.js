// @ts-check
// The table of brokers; those with a problem come first.
import {html} from './lit-html.js';
import {ask} from './cluster.js';
import {brokerProblems} from './observed.js';
import {PAGE_ROWS, age, badge, brokerLink, brokerState, card, choices, field, number, pageRequest, paged, table, tags} from './parts.js';

/** @typedef {Record<string, any>} Message A message of status.proto, as JSON. */

const OVERVIEW_ROWS = 10;
const TONES = ['bad', 'warn', 'good'];
const HEADINGS = ['Id', 'State', 'For', 'Address', 'Rack', 'Leads', 'Replicas', 'Version', 'Reason'];

/** @param {Message} cluster */
const sorted = cluster => cluster.brokers.map(broker => ({broker, problems: brokerProblems(broker), ...brokerState(broker)}))
  .sort((a, b) => TONES.indexOf(a.tone) - TONES.indexOf(b.tone) || b.problems.length - a.problems.length);

/** @param {Message} broker */
const versions = ({applicationVersion, version}) => applicationVersion
  ? html`<span class="name">${applicationVersion}</span> <span class="quiet">(Muster ${version || 'unknown'})</span>` : version || 'unknown';

/** The running brokers of each application version, while there are several. @param {Message} cluster */
function rollout(cluster) {
  const running = cluster.brokers.filter(broker => broker.state === 'UNFENCED').map(broker => broker.applicationVersion || 'no version');
  const names = [...new Set(running)];
  return names.length < 2 ? '' : names.map(name => `${running.filter(other => other === name).length} on ${name}`).join(', ');
}

/** @param {Message} entry a broker with its state */
const row = ({broker, problems, tone, word, sinceMs, why, by}) => [
  brokerLink(broker.id), [badge(tone, word + (broker.operation ? ` (operation ${broker.operation})` : '')), problems], age(sinceMs),
  html`<span class="name">${broker.endpoint}</span>`, broker.rack || '–', number(broker.leaders), number(broker.replicas), versions(broker),
  why || by ? html`${why} <span class="quiet">${by && `(by ${by})`}</span>` : ''];

/** @param {Message} cluster */
export function brokersCard(cluster) {
  const all = sorted(cluster);
  const totals = [...new Map(all.map(broker => [broker.word, broker.tone]))]
    .map(([word, tone]) => badge(tone, `${all.filter(broker => broker.word === word).length} ${word}`));
  return card('brokers', 'Brokers', 'full', table(HEADINGS, all.slice(0, OVERVIEW_ROWS).map(row)),
    html`<span>${totals} ${rollout(cluster)} <a href="#/brokers">All ${all.length}</a></span>`);
}

/** @param {Message} cluster */
const refused = ({refusedBrokers}) => refusedBrokers.length === 0 ? ''
  : card('refused', 'Registrations rejected in the last minute', 'full', table(['Id', 'Reason'], refusedBrokers.map(({id, reason}) => [id, reason])));

/** @param {Message} cluster */
export function brokersPage(cluster) {
  // The status stream omits tags, to stay small.
  const tagsOf = new Map(ask('ListBrokers', {}).reply?.brokers.map(broker => [broker.id, tags(broker.tags)]));
  const wanted = choices().get('find') ?? '';
  const {skip} = pageRequest();
  const page = sorted(cluster).filter(({word, broker: {id, endpoint, rack, applicationVersion}}) =>
    [id, word, endpoint, rack, applicationVersion, tagsOf.get(id)].join(' ').toLowerCase().includes(wanted.toLowerCase()))
    .slice(skip, skip + PAGE_ROWS + 1);
  return [refused(cluster), card('brokers', `Brokers (${cluster.brokers.length})`, 'full',
    paged({reply: page}, [...HEADINGS, 'Tags'], entries => entries.map(entry => [...row(entry), tagsOf.get(entry.broker.id) ?? 'unknown'])), field('find', 'Filter', 'search'))];
}

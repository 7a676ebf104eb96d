// @ts-check
// The periodic jobs. The controller filters and pages the list.
import {html} from './lit-html.js';
import {addressed, ask, live} from './cluster.js';
import {age, badge, brokerLink, card, choices, choose, duration, facts, field, nameAndNumber, pageRequest, paged, partitionLink, words} from './parts.js';

/** @typedef {Record<string, any>} Message A message of admin.proto, as JSON. */

/** The clocks of the controller and of the owner may differ. */
const OVERDUE_AFTER_MS = 60_000;
const TONES = {IDLE: '', UNSERVED: 'bad', PAUSED: 'warn', DORMANT: ''};

/** @param {Message} job */
function activity({activity: name, state}) {
  if (name === 'RUNNING') return html`${badge('', 'running')} for ${age(state.runningSinceMs)}`;
  const isOverdue = name === 'IDLE' && +state.nextRunMs && live.report.cluster.nowMs - state.nextRunMs > OVERDUE_AFTER_MS;
  return isOverdue ? badge('warn', 'overdue') : badge(TONES[name] ?? '', words(name));
}

/** @param {Message} state */
function outcome(state) {
  if (+state.cutShortRuns) return badge('warn', +state.cutShortRuns > 1 ? `cut short ${state.cutShortRuns} times` : 'cut short');
  if (state.outcome === 'SUCCEEDED') return badge('good', 'succeeded');
  if (state.outcome !== 'FAILED') return +state.lastStartMs ? 'unknown' : '';
  return html`${badge('bad', +state.failures > 1 ? `failed ${state.failures} times` : 'failed')} <span class="error">${state.error}</span>`;
}

/** @param {Message} state */
const lastRun = ({lastStartMs, lastDurationMs}) => +lastStartMs
  ? html`${age(lastStartMs)} ago, took ${+lastDurationMs < 10_000 ? `${lastDurationMs} ms` : duration(+lastDurationMs)}` : 'none';

/**
 * During a scheduled run, the next one is not planned yet.
 * @param {Message} state
 */
function nextRun({ended, nextRunMs, runningSinceMs, isDueOnMove}) {
  if (ended) return 'never';
  if (+nextRunMs <= +runningSinceMs) return '';
  const leftMs = nextRunMs - live.report.cluster.nowMs;
  return leftMs < 0 ? html`due for ${age(nextRunMs)}`
    : html`in <time title=${new Date(+nextRunMs).toISOString()}>${duration(leftMs)}</time>${isDueOnMove ? ', or when it moves' : ''}`;
}

/** @type {Record<string, (job: Message) => unknown>} */
const COLUMNS = {
  'Schedule': ({state}) => state.schedule ? state.schedule + (state.zone && ` (${state.zone})`) : 'unknown',
  'Node': job => job.owner < 0 ? 'none' : brokerLink(job.owner),
  'State': activity,
  'Last run': job => job.isLastRunLost ? 'unknown' : lastRun(job.state),
  'Outcome': job => job.isLastRunLost ? 'unknown' : outcome(job.state),
  'Next run': job => nextRun(job.state)};

/** @param {string} name */
const howToRun = name => html`<p class="quiet"><code>${addressed(`muster jobs run ${name}`)}</code> runs a job now.</p>`;

/** For the page of its partition. @param {Message} job */
export const jobCard = job => card('job', 'Job', 'full', [
  facts(Object.fromEntries(Object.entries(COLUMNS).map(([heading, cell]) => [heading, cell(job) || '–']))), howToRun(`${job.resource}/${job.partition}`)]);

export function jobsPage() {
  const {resource = '', failing} = Object.fromEntries(choices());
  const {name, partition} = nameAndNumber(resource);
  const result = ask('ListJobs', {nameContains: name, partition, failing: Boolean(failing), ...pageRequest()});
  return card('jobs', 'Jobs', 'full', [
    paged(result, ['Job', ...Object.keys(COLUMNS)], reply => reply.jobs.map(job => [partitionLink(job), ...Object.values(COLUMNS).map(cell => cell(job))])),
    howToRun('NAME')], html`
    <span class="fields">${field('resource', 'Name contains', 'search')}
      <label><input type="checkbox" .checked=${Boolean(failing)} @change=${event => choose('failing', event.target.checked && 'true')}> Only failing</label></span>`);
}

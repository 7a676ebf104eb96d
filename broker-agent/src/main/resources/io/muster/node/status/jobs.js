// @ts-check
// The periodic jobs. The controller filters and pages the list.
import {html} from './lit-html.js';
import {addressed, ask, live} from './cluster.js';
import {age, answered, badge, brokerLink, card, choices, choose, duration, field, pageRequest, paged, partitionLink, words} from './parts.js';

/** @typedef {Record<string, any>} Message A message of admin.proto, as JSON. */

/** The clocks of the controller and of the owner may differ. */
const OVERDUE_AFTER_MS = 60_000;
const TONES = {IDLE: '', UNSERVED: 'bad', PAUSED: 'warn', DORMANT: 'warn'};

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
function nextRun({ended, nextRunMs, runningSinceMs}) {
  if (ended) return 'never';
  if (+nextRunMs <= +runningSinceMs) return '';
  const leftMs = nextRunMs - live.report.cluster.nowMs;
  return leftMs < 0 ? html`due for ${age(nextRunMs)}` : html`in <time title=${new Date(+nextRunMs).toISOString()}>${duration(leftMs)}</time>`;
}

export function jobsPage() {
  const {resource = '', failing} = Object.fromEntries(choices());
  const result = ask('ListJobs', {resource, failing: Boolean(failing), ...pageRequest()});
  return card('jobs', 'Jobs', 'full', answered(result, reply => html`
    ${paged(['Job', 'Schedule', 'Node', 'State', 'Last run', 'Outcome', 'Next run'], reply.jobs.map(job => [
      partitionLink(job), job.state.schedule + (job.state.zone && ` (${job.state.zone})`), job.owner < 0 ? 'none' : brokerLink(job.owner),
      activity(job), lastRun(job.state), outcome(job.state), nextRun(job.state)]))}
    <p class="quiet"><code>${addressed('muster jobs run NAME')}</code> runs a job now.</p>`), html`
    <span class="fields">${field('resource', 'Resource', 'search')}
      <label><input type="checkbox" .checked=${Boolean(failing)} @change=${event => choose('failing', event.target.checked && 'true')}> Only failing</label></span>`);
}

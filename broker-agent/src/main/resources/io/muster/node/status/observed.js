// @ts-check
// Shows the controller's observed status. 
import {html} from './lit-html.js';
import {age, badge, brokerLink, count, number, table, words} from './parts.js';

/** @typedef {Record<string, any>} Message A message of admin.proto or observed.proto, as JSON. */

const TONES = {SERVED: 'good', SERVING: 'good', STANDBY: 'good', DORMANT: '', UNSERVED: 'bad', SUSPENDED: 'bad', FAILING: 'bad', STUCK: 'bad'};

/** @param {string} state of a partition or a replica */
const stateBadge = state => badge(TONES[state] ?? 'warn', words(state));

/** @param {Message} partition */
export const service = ({observed, dormant}) =>
  [stateBadge(dormant ? 'DORMANT' : observed?.service ?? 'UNKNOWN'), observed?.underReplicated ? badge('warn', 'under-replicated') : ''];

/** @param {Message} replica */
const progress = ({preparedPercent, lag}) =>
  [preparedPercent !== undefined && `${preparedPercent} %`, lag !== undefined && `lag ${number(lag)}`].filter(Boolean).join(', ');

/** @param {Message} partition */
export const replicaProblems = ({observed}) => observed?.replicas.filter(({state}) => TONES[state] !== 'good').map(replica => html`
  <div>${stateBadge(replica.state)} on ${brokerLink(replica.brokerId)}${progress(replica) && ` (${progress(replica)})`}${replica.error && `: ${replica.error}`}</div>`);

/** @param {Message} partition */
export const replicaTable = ({observed}) => observed
  ? table(['Broker', 'State', 'For', 'Progress', 'Detail'], observed.replicas.map(replica =>
    [brokerLink(replica.brokerId), stateBadge(replica.state), +replica.sinceMs ? age(replica.sinceMs) : '', progress(replica), replica.error]))
  : html`<p class="quiet">The controller's version does not report the state of replicas.</p>`;

const GATES = {WAITING: 'closed', FAILED: 'closed by a failure', FAILED_AGAIN: 'closed by a failure', PROVISIONAL: 'open provisionally', PASSED: 'passed'};

/** The last report of a broker that is not up may be of an ended process. @param {Message | undefined} observed */
export const gateOf = observed => observed?.up ? observed.vitals?.rollout : undefined;

/** @param {Message} broker */
export function brokerProblems({id, observed}) {
  const {failingReplicas, stuckReplicas, vitals} = observed ?? {};
  const replicas = (n, state) => n && html`<a class="badge bad" href="#/partitions?show=failing&broker=${id}">${number(n)} ${state}</a>`;
  const events = (n, noun) => n && badge('warn', count(n, noun));
  return [replicas(failingReplicas, 'failing'), replicas(stuckReplicas, 'stuck'), events(vitals?.recentLapses, 'lapse'),
    events(vitals?.recentOverlaps, 'overlap'), gateOf(observed)?.state.startsWith('FAILED') && badge('warn', 'gate closed')].filter(Boolean);
}

/** @param {Message} broker */
export function brokerVitals({observed}) {
  const {recentLapses = 'unknown', recentOverlaps = 'unknown', dataFreeBytes, dataTotalBytes} = observed?.vitals ?? {};
  return {
    'Rollout gate': GATES[gateOf(observed)?.state] ?? 'unknown',
    'Lapses in 5 min': recentLapses,
    'Overlaps in 24 h': recentOverlaps,
    'Free data space': +dataTotalBytes ? `${(dataFreeBytes / 1e9).toFixed(1)} of ${(dataTotalBytes / 1e9).toFixed(1)} GB` : 'unknown'};
}

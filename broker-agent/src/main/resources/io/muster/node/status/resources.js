// @ts-check
// The list of resources, and one resource with its partitions. The controller filters and pages both.
import {html} from './lit-html.js';
import {ask} from './cluster.js';
import {answered, badge, brokerLink, card, choices, choose, duration, facts, field, number, pageRequest, paged, partitionLink, replicas,
  resourceLink, tags, words} from './parts.js';

/** @typedef {Record<string, any>} Message A message of admin.proto, as JSON. */

const FILTERS = {'': 'All', leaderless: 'No leader', parked: 'Parked', underReplicated: 'Under-replicated'};

/** @param {string} name an enum constant, such as STATE_DURABLE */
const mode = name => words(name.replace(/^(STATE|OWNERSHIP|PROOF_OF_DEATH|PROOF)_/, ''));

/** @param {Message} resource */
function health(resource) {
  if (resource.paused) return badge('warn', 'paused');
  if (resource.plannedPartitions !== undefined) return badge('warn', resource.plannedPartitions ? 'resizing' : 'deleting');
  const problems = [['bad', resource.leaderless, 'without a leader'], ['bad', resource.belowMinReady, 'below minimum'],
    ['warn', resource.underReplicated, 'under-replicated']].filter(([, partitions]) => partitions);
  return problems.length ? problems.map(([tone, partitions, text]) => badge(tone, `${number(partitions)} ${text}`)) : badge('good', 'healthy');
}

/** @param {Message} cluster */
export function resourcesPage(cluster) {
  const result = ask('ListResources', {nameContains: choices().get('name') ?? '', ...pageRequest()});
  return card('resources', `Resources (${number(cluster.resourceCount)})`, 'full', cluster.resourceCount === 0
    ? html`<p>There are no resources. <code>muster resources create</code> creates one.</p>`
    : answered(result, reply => paged(['Name', 'Health', 'Partitions', 'Replicas', 'State', 'Ownership', 'Weight'], reply.resources.map(resource => [
      resourceLink(resource.name), health(resource), number(resource.partitions), resource.replicas, mode(resource.stateKind),
      mode(resource.ownership), resource.weight]))), field('name', 'Name contains', 'search'));
}

/** @param {Message} resource */
function policy({failures = {}, ...resource}) {
  const time = (/** @type {string | undefined} */ ms) => ms === undefined ? 'cluster default' : +ms < 10_000 ? `${ms} ms` : duration(+ms);
  return facts({
    'Health': health(resource),
    'Partitions': number(resource.partitions),
    'Replicas': resource.replicas,
    'Minimum ready': failures.minReady ?? 'default',
    'State': mode(resource.stateKind) + (failures.replicated ? ', replicated' : ''),
    'Ownership': mode(resource.ownership) + (failures.serveWithoutQuorum ? ', served without a quorum' : ''),
    'Proof of death': mode(resource.proofOfDeath).replace('unspecified', 'cluster default'),
    'Unclean election': failures.uncleanElection ? 'on' : 'off',
    'Replacement delay': time(failures.replacementDelayMs),
    'Release timeout': time(failures.releaseTimeoutMs),
    'Weight': resource.weight,
    'Required tags': tags(resource.requiredTags),
    ...resource.colocatedWith && {'Colocated with': resourceLink(resource.colocatedWith)},
    ...resource.apartFrom && {'Apart from': resourceLink(resource.apartFrom)}});
}

/** @param {string} resource */
function partitions(resource) {
  const {broker, show = ''} = Object.fromEntries(choices());
  const result = ask('ListPartitions', {resource, broker, ...show && Object.hasOwn(FILTERS, show) ? {[show]: true} : {}, ...pageRequest()});
  return card('partition-list', 'Partitions', 'full', answered(result, reply =>
    paged(['Partition', 'Phase', 'Leader', 'Replicas', 'Leader epoch', 'Load'], reply.partitions.map(p => [
      partitionLink(p), badge({STEADY: 'good', LEADERLESS: 'bad', PARKED: 'bad'}[p.phase] ?? 'warn', words(p.phase) + (p.pinned ? ', pinned' : '')),
      p.leader < 0 ? 'none' : brokerLink(p.leader), replicas(p), p.leaderEpoch, p.load]))), html`
    <span class="fields">${field('broker', 'Broker', 'number')}
      <label>Show <select @change=${event => choose('show', event.target.value)}>
        ${Object.entries(FILTERS).map(([key, label]) => html`<option value=${key} .selected=${key === show}>${label}</option>`)}
      </select></label></span>`);
}

/** @param {string} name */
export function resourcePage(name) {
  const result = ask('ListResources', {name});
  const resource = result.reply?.resources.find(other => other.name === name);
  if (!resource) return card('resource', `Resource ${name}`, 'full', answered(result, () => html`<p class="error">There is no such resource.</p>`));
  return [
    card('resource', `Resource ${name}`, 'full', policy(resource), html`<a href="#/history?resource=${encodeURIComponent(name)}">Its history</a>`),
    card('properties', 'Properties', 'full', Object.keys(resource.properties).length ? facts(resource.properties) : html`<p class="quiet">None.</p>`),
    partitions(name)];
}

// @ts-check
// The list of resources, one resource, and lists of partitions. The controller filters and pages the lists.
import {html} from './lit-html.js';
import {addressed, ask} from './cluster.js';
import {replicaProblems, service} from './observed.js';
import {answered, badBroker, badge, brokerLink, card, choices, choose, duration, facts, field, isNode, number, pageRequest, paged, partitionLink, replicas,
  resourceLink, tags, words} from './parts.js';

/** @typedef {Record<string, any>} Message A message of admin.proto, as JSON. */

const FILTERS = {'': 'All', unserved: 'Unserved', failing: 'Failing or stuck', leaderless: 'No leader', parked: 'Parked', underReplicated: 'Under-replicated'};

/** @param {string} name an enum constant, such as STATE_DURABLE */
const mode = name => words(name.replace(/^(STATE|OWNERSHIP|PROOF_OF_DEATH|PROOF)_/, ''));

/** @param {Message} resource */
function health(resource) {
  if (resource.plannedPartitions === 0) return badge('warn', 'deleting');
  const {unserved, unknown, failing, stuck} = resource.observed ?? {};
  const problem = (tone, partitions, text, show) =>
    partitions && html`<a class="badge ${tone}" href="#/resources/${encodeURIComponent(resource.name)}?show=${show}">${number(partitions)} ${text}</a>`;
  const badges = [
    resource.paused && badge('warn', 'paused'), resource.dormant && badge('', 'dormant'), resource.plannedPartitions && badge('warn', 'resizing'),
    problem('bad', unserved, 'unserved', 'unserved'),
    !resource.paused && !resource.dormant && problem('bad', resource.leaderless, 'without a leader', 'leaderless'),
    problem('bad', failing, 'failing', 'failing'), problem('bad', stuck, 'stuck', 'failing'),
    resource.observed?.failingJobs && html`<a class="badge warn" href="#/jobs?resource=${encodeURIComponent(resource.name)}">job failing</a>`,
    problem('bad', resource.belowMinReady, 'below minimum', 'underReplicated'),
    problem('warn', resource.underReplicated, 'under-replicated', 'underReplicated'), problem('warn', unknown, 'unknown', '')].filter(Boolean);
  return badges.length ? badges : resource.observed ? badge('good', 'healthy') : badge('', 'assigned');
}

/** @param {Message} cluster */
export function resourcesPage(cluster) {
  const wanted = choices().get('name') ?? '';
  const result = ask('ListResources', {nameContains: wanted, ...pageRequest()});
  return card('resources', `Resources (${number(cluster.resourceCount)})`, 'full', cluster.resourceCount === 0
    ? html`<p>There are no resources. <code>${addressed('muster resources create NAME --partitions 12 --replicas 1')}</code> creates one.</p>`
    : paged(result, ['Name', 'Health', 'Partitions', 'Replicas', 'State', 'Ownership', 'Weight'], reply => reply.resources.map(resource => [
      resourceLink(resource.name), health(resource), number(resource.partitions), resource.replicas, mode(resource.stateKind),
      mode(resource.ownership), resource.weight])), html`
    <span class="fields">${isNode(wanted) ? html`<a href="#/brokers/${wanted}">Show broker ${wanted}</a>` : ''} ${field('name', 'Name contains', 'search')}</span>`);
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
    'Lead timeout': time(failures.leadTimeoutMs),
    'Prepare timeout': time(failures.prepareTimeoutMs),
    'Weight': resource.weight,
    'Required tags': tags(resource.requiredTags),
    ...resource.candidates?.length && {'Candidates': resource.candidates.map(id => id === resource.elected ? `${id} (owner)` : id).join(', ')},
    ...resource.colocatedWith && {'Colocated with': resourceLink(resource.colocatedWith)},
    ...resource.apartFrom && {'Apart from': resourceLink(resource.apartFrom)}});
}

/** @param {Message} partition */
const detail = partition => [replicaProblems(partition), partition.phase === 'PARKED' ? partition.reason : ''];

/** @param {string} resource empty for all resources */
export function partitionList(resource) {
  const {broker, show = ''} = Object.fromEntries(choices());
  const result = badBroker(broker) ?? ask('ListPartitions', {resource, broker: broker || undefined, ...show && Object.hasOwn(FILTERS, show) ? {[show]: true} : {}, ...pageRequest()});
  return card('partition-list', 'Partitions', 'full', paged(result,
    ['Partition', 'Service', 'Assignment', 'Leader', 'Replicas', 'Leader epoch', 'Load', 'Detail'], reply => reply.partitions.map(p => [
      partitionLink(p), service(p), words(p.phase) + (p.pinned ? ', pinned' : ''),
      p.leader < 0 ? 'none' : brokerLink(p.leader), replicas(p), p.leaderEpoch, p.load, detail(p)])), html`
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
    partitionList(name)];
}

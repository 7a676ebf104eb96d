// The frame of every view: header, verdict, and the view that the address names.
import {html, render} from './lit-html.js';
import {addressed, follow, forgetAnswers, live, otherPages, readEmbeddedStatus} from './cluster.js';
import {dialog} from './actions.js';
import {brokersPage} from './brokers.js';
import './charts.js';
import {brokerPage, historyPage, partitionPage} from './details.js';
import {jobsPage} from './jobs.js';
import {charts, overview} from './overview.js';
import {card, clock, count, firstPaint, isId, joined, table} from './parts.js';
import {partitionList, resourcePage, resourcesPage} from './resources.js';
import {runbookPage} from './runbook.js';
import {search} from './search.js';

const HEALTH = {HEALTHY: ['good', 'Healthy'], WARNING: ['warn', 'Needs attention'], CRITICAL: ['bad', 'Critical']};
const SECTIONS = {'': 'Overview', brokers: 'Brokers', resources: 'Resources', partitions: 'Partitions', jobs: 'Jobs', history: 'History', runbooks: 'Runbooks'};
const pathOf = address => new URL(address).hash.split('?')[0].slice(2);

let isFirstFrame = true;

function view(report) {
  const [page, name, number = ''] = pathOf(location.href).split('/');
  if (page === 'runbooks') return runbookPage(name || 'README');
  if (!report?.cluster) return report && [page ? unavailable() : '', charts()];
  if (page === 'partitions' && !name) return partitionList('');
  switch (page) {
    case 'brokers': return isId(name) ? brokerPage(report, +name) : brokersPage(report.cluster);
    case 'partitions':
    case 'resources': return !name ? resourcesPage(report.cluster) : isId(number) ? partitionPage(name, +number) : resourcePage(name);
    case 'jobs': return jobsPage();
    case 'history': return historyPage(report);
    default: return overview(report, isFirstFrame);
  }
}

const unavailable = () => card('unavailable', 'This view needs a controller', 'full',
  html`<p>No controller has answered since this page was opened. The view appears as soon as one does.</p>`);

const elsewhere = () => otherPages.size === 0 ? 'Try the page of another node.'
  : html`The same page on ${joined([...otherPages].slice(0, 5).map(([id, page]) => html`<a href=${page + location.hash}>node ${id}</a>`))}.`;

/** Without a controller, only the nodes themselves can say something new. */
const nodes = report => card('nodes', 'Nodes', 'full', table(['Id', 'Listener', 'Roles', 'Status'], report.nodes.map(node =>
    [node.id < 0 ? '?' : node.id, node.listener, node.roles.join(', '), node.failure || node.problems.join('; ') || 'ready'])));

function verdict(report) {
  if (live.isLost) {
    return ['bad', 'Not connected', html`<p>The node that serves this page does not respond. Retrying…</p><p>${elsewhere()}</p>`];
  }
  if (!report && live.hasNoController) return ['warn', 'No controller', html`<p>Node ${live.node} has no contact with a controller. Querying the other nodes…</p>`];
  if (!report) return ['', 'Connecting…', ''];
  if (report.health === 'HEALTHY' && !report.pending && report.nodes.length === 0) {
    return ['', 'Checking…', report.findings.length === 0 ? html`<p>The controller reports no problem. Querying the nodes…</p>` : report.findings.map(finding)];
  }
  const pending = report.pending && html`<p>${report.pending}</p>`;
  if (report.health === 'HEALTHY' && pending) return ['', 'Checking…', [pending, report.findings.map(finding)]];
  const mayBeCutOff = report.stale && report.nodes.some(node => node.failure);
  return [...HEALTH[report.health], report.findings.length === 0
    ? html`<p>No problems. ${count(report.cluster.brokers.length, 'broker')}, ${count(report.cluster.partitions, 'partition')}.</p>`
    : [pending, report.findings.map(finding), mayBeCutOff ? html`<p><b>Node ${live.node} may be cut off from a working majority, so check the others first.</b> ${elsewhere()}</p>` : '']];
}

/** A link to the view that shows the same as a command, if there is one. */
function viewOf(command) {
  const [, noun, verb, argument = '', value] = command.split(' ');
  switch (`${noun} ${verb}`) {
    case 'history --broker': return html`<a href="#/history?broker=${argument}">Show where its partitions went</a>`;
    case 'history --since': return html`<a href="#/history?minutes=60">Show history</a>`;
    case 'resources describe': return html`<a href="#/resources/${argument}">Show resource</a>`;
    case 'partitions list': return argument === '--resource' ? html`<a href="#/resources/${value}">Show resource</a>` : html`<a href="#/partitions?show=${argument.slice(2).replace(/-(.)/g, (_, letter) => letter.toUpperCase())}">Show partitions</a>`;
    case 'partitions describe': return html`<a href="#/partitions/${argument}">Show partition</a>`;
    case 'brokers list': return html`<a href="#/brokers">Show brokers</a>`;
    case 'brokers describe': return html`<a href="#/brokers/${argument}">Show broker</a>`;
    case 'jobs list': return html`<a href="#/jobs?failing=true">Show jobs</a>`;
    case 'resources list': return html`<a href="#/resources">Show resources</a>`;
    default: return '';
  }
}

const finding = ({sentence, command, runbook}) => html`
  <p>${sentence} ${viewOf(command)} <code>${addressed(command)}</code>
    ${runbook && html`<a href="#/runbooks/${runbook}" aria-label="Runbook ${runbook}">Runbook</a>`}</p>`;

function draw() {
  const {report} = live;
  const cluster = report?.cluster;
  const [section] = pathOf(location.href).split('/');
  const isRunbook = section === 'runbooks';
  const isOld = cluster && !isRunbook && (live.isLost || report.stale);
  const [tone, title, details] = verdict(report);
  document.title = [title, report?.clusterName, 'Muster'].filter(Boolean).join(' · ');
  render(html`
    <header>
      <h1><a href="#/">Muster</a></h1>
      <nav>${Object.entries(SECTIONS).map(([path, name]) => html`<a href="#/${path}" aria-current=${path === section ? 'page' : 'false'}>${name}</a> `)}</nav>
      <form role="search" @submit=${search}><input name="name" required aria-label="Go to a broker, resource or partition" placeholder="3, orders or orders/3"></form>
      <span class="quiet where">${cluster && `Cluster ${report.clusterName || cluster.quorum.clusterId.slice(0, 8)}, seen from node ${live.node} at ${clock(live.isLost || report.stale ? Date.now() : cluster.nowMs)}`}</span>
    </header>
    <main tabindex="-1">
      <section id="verdict" class="full ${tone}" aria-label="Health"><h2 role="status">${title}</h2><div>${details}</div></section>
      ${report?.stale && !live.isLost && !isRunbook ? nodes(report) : ''}
      ${isOld ? html`<p class="full big error">Out of date: the cards below show the state at ${clock(cluster.nowMs)}.</p>` : ''}
      <div class="cards ${isOld ? 'old' : ''}">${view(report)}</div>
    </main>
    ${dialog()}`, document.body);
  if ((report || live.hasNoController) && performance.getEntriesByName('first-view').length === 0) performance.mark('first-view');
}

addEventListener('redraw', draw);
// A browser may stop the scripts of a hidden tab, and the last verdict must not stay in its title.
document.addEventListener('freeze', () => document.title = 'Muster');
addEventListener('hashchange', ({oldURL, newURL}) => {
  if (pathOf(oldURL) !== pathOf(newURL)) {
    forgetAnswers();
    document.querySelector('main')?.focus({preventScroll: true});
    scrollTo(0, 0);
  }
  draw();
});

readEmbeddedStatus();
draw();
isFirstFrame = false;
if (live.report) await firstPaint;
follow();
draw();

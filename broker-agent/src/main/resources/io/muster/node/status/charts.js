// @ts-check
// Charts of the last hour. The library and the samples load after the first view.
import {call} from './cluster.js';
import {clock, firstPaint, number} from './parts.js';

/** @typedef {Record<string, number>} Sample A TimelineSample of status.proto. */

const INTERVAL_MS = 10_000;
const SPAN_MS_MIN = 120_000;
const HEIGHT = 110;
const CHARTS = {
  brokersUp: 'Brokers up', unserved: 'Unserved', moving: 'Moving', commitMs: 'Commit latency (ms)', renewalMs: 'Renewal latency (ms)'};
// These hold the maximum of their interval, so they must not read like the current count.
const PEAKS = ['unserved', 'moving'];

/**
 * @param {Sample} sample
 * @param {string} key
 */
const valueOf = (sample, key) => sample[key] === undefined ? '–' : number(Math.round(sample[key] * 10) / 10);

/**
 * The sample under the cursor, or else the latest one. The broker count can be 20 s older than that of the cards, so it has its time.
 * @param {Sample[]} samples
 * @param {string} key
 * @param {number | null | undefined} index
 */
function sampled(samples, key, index) {
  const sample = samples.at(index ?? -1);
  return sample?.[key] === undefined ? '–' : valueOf(sample, key) + (key === 'brokersUp' ? ` near ${clock(sample.timeMs)}` : '');
}

/**
 * The peak under the cursor, or else the highest one.
 * @param {Sample[]} samples
 * @param {string} key
 * @param {number | null | undefined} index
 */
function peak(samples, key, index) {
  const sample = typeof index === 'number' ? samples[index] : samples.filter(other => other[key]).sort((a, b) => a[key] - b[key]).at(-1);
  return sample ? `peak ${valueOf(sample, key)} near ${clock(sample.timeMs)}` : 'none seen';
}

/** @param {string} name a CSS variable */
const colour = name => () => getComputedStyle(document.documentElement).getPropertyValue(name);

/** @type {Promise<unknown> | undefined} */
let library;

const loadLibrary = () => library ??= new Promise(resolve => document.head.append(
  Object.assign(document.createElement('link'), {rel: 'stylesheet', href: 'status/uPlot.min.css'}),
  Object.assign(document.createElement('script'), {src: 'status/uPlot.iife.min.js', onload: resolve, onerror: () => resolve(library = undefined)})));

/**
 * One sample for every interval, so that a missing one is drawn as a gap.
 * @param {Sample[]} samples
 * @returns {Sample[]}
 */
function withGaps(samples) {
  const byTime = new Map(samples.map(sample => [+sample.timeMs, sample]));
  const lastMs = +(samples.at(-1)?.timeMs ?? Date.now());
  const firstMs = Math.min(lastMs - SPAN_MS_MIN, ...byTime.keys());
  return Array.from({length: (lastMs - firstMs) / INTERVAL_MS + 1}, (_, i) => firstMs + i * INTERVAL_MS).map(timeMs => ({...byTime.get(timeMs), timeMs}));
}

customElements.define('timeline-charts', class extends HTMLElement {
  /** @type {Sample[]} */
  samples = [];
  /** @type {Map<string, uPlot>} */
  plots = new Map();
  summary = Object.assign(document.createElement('p'), {className: 'full quiet', textContent: 'Loading…'});
  resizes = new ResizeObserver(() => this.plots.forEach(plot => plot.setSize({width: plot.root.parentElement?.clientWidth ?? 0, height: HEIGHT})));
  scheme = matchMedia('(prefers-color-scheme: dark)');
  timer = 0;

  connectedCallback() {
    this.replaceChildren(this.summary);
    this.scheme.onchange = () => this.plots.forEach(plot => plot.redraw());
    firstPaint.then(() => this.isConnected ? this.refresh() : undefined);
  }

  disconnectedCallback() {
    clearTimeout(this.timer);
    this.resizes.disconnect();
    this.scheme.onchange = null;
    this.plots.forEach(plot => plot.destroy());
    this.plots.clear();
  }

  async refresh() {
    this.timer = setTimeout(() => this.refresh(), INTERVAL_MS);
    if (document.hidden) return;
    const [{reply, error}] = await Promise.all([call('ReadTimeline', {}), loadLibrary()]);
    if (!reply || !library || !this.isConnected) {
      this.summary.textContent = `The charts could not be updated. ${error ?? ''}`;
      return;
    }
    this.samples = withGaps(reply.samples);
    // No totals: two voters can record one event in adjacent intervals.
    const last = (/** @type {string} */ key) => this.samples.filter(sample => sample[key]).map(({timeMs}) => `last near ${clock(timeMs)}`).at(-1) ?? 'none';
    this.summary.textContent = `Dashed lines: elections (${last('elections')}). Solid lines: fencings (${last('fencings')}).
      A gap means no quorum or no data.`;
    for (const key of Object.keys(CHARTS)) {
      (this.plots.get(key) ?? this.addPlot(key)).setData([this.samples.map(sample => sample.timeMs), this.samples.map(sample => sample[key] ?? null)]);
    }
  }

  /** @param {string} key */
  addPlot(key) {
    const figure = this.insertBefore(document.createElement('figure'), this.summary);
    const caption = figure.appendChild(document.createElement('figcaption'));
    const describe = (/** @type {uPlot} */ {cursor}) => {
      caption.textContent = `${CHARTS[key]}: ${(PEAKS.includes(key) ? peak : sampled)(this.samples, key, cursor.idx)}`;
    };
    const axis = {stroke: colour('--quiet'), grid: {stroke: colour('--rule'), width: 1}, ticks: {show: false}};
    const plot = new uPlot({
      width: figure.clientWidth, height: HEIGHT, ms: 1, padding: [8, 18, 0, 0], legend: {show: false},
      cursor: {y: false, drag: {x: false}, sync: {key: 'timeline'}},
      scales: {y: {range: (_plot, _min, max) => [0, Math.ceil(1.1 * (max || 1))]}},
      axes: [{...axis, size: 22, incrs: [1, 2, 5, 10, 15, 30, 60].map(n => n * 60_000), values: (_, times) => times.map(ms => clock(ms).slice(0, 5))},
        {...axis, size: 36, space: 20, values: (_, ticks) => ticks.map(n => n % 1 ? '' : n >= 1000 ? `${n / 1000}k` : n)}],
      series: [{}, {stroke: colour('--link'), width: 2, points: {size: 3}}],
      hooks: {drawAxes: [drawn => this.markEvents(drawn)], setData: [describe], setCursor: [describe]}}, [[], []], figure);
    this.resizes.observe(figure);
    this.plots.set(key, plot);
    return plot;
  }

  /** @param {uPlot} plot */
  markEvents(plot) {
    const {ctx, bbox} = plot;
    ctx.save();
    // An election often coincides with a fencing, so their lines are drawn side by side.
    for (const {key, tone, dash, shift} of [{key: 'elections', tone: '--text', dash: [4, 4], shift: -3}, {key: 'fencings', tone: '--bad', dash: [], shift: 0}]) {
      Object.assign(ctx, {strokeStyle: colour(tone)(), lineWidth: devicePixelRatio});
      ctx.setLineDash(dash);
      for (const {timeMs} of this.samples.filter(sample => sample[key])) {
        ctx.stroke(new Path2D(`M${plot.valToPos(timeMs, 'x', true) + shift} ${bbox.top} v${bbox.height}`));
      }
    }
    ctx.restore();
  }
});

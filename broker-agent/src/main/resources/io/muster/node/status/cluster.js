// What the page knows of the cluster, and how it asks. Messages are those of status.proto and admin.proto; 64-bit numbers are strings.

const SILENCE_MS_MAX = 8000;
const RECONNECT_MS = 1000;
const HIDDEN_PAUSE_MS = 5000;
// The replies to all other questions include the observed status, which changes without a new offset.
const FROM_THE_LOG = ['ReadHistory', 'Forecast'];

/** Restores the report that EmbeddedReport.java has written. */
function unpack({rest, brokers, replicas}) {
  if (rest.cluster) {
    delete rest.cluster.changes;
    rest.cluster.brokers = brokers.id.map(() => ({}));
    for (const name in brokers) brokers[name].forEach((value, i) => rest.cluster.brokers[i][name] = value);
    replicas.forEach((counts, i) => rest.cluster.resources[i].replicas = counts);
  }
  return rest;
}

/**
 * The node's last event, and whether the stream is lost.
 * @type {{isLost: boolean, node?: number, options?: string, hasActions?: boolean, hasNoController?: boolean, report?: any}}
 */
export const live = {isLost: false};

/** A command with the options that lead it to this cluster. */
export const addressed = command => `${command} ${live.options}`;

export function readEmbeddedStatus() {
  const {embedded, ...initial} = JSON.parse(document.getElementById('initial')?.textContent ?? '{}');
  Object.assign(live, initial, {report: embedded && unpack(embedded)});
}

/** The addresses of this page on other nodes, by id. They are kept, because they are needed when those nodes cannot be asked. */
export const otherPages = new Map();

const answers = new Map();

export const redraw = () => dispatchEvent(new Event('redraw'));

/** A node that has not responded since this tab was opened probably uses the same HTTP port, unless it shares this node's host. */
function guessOtherPages() {
  const hostOf = node => node.listener.replace(/:\d+$/, '');
  const own = live.report.nodes.find(({id, page}) => id === live.node && /^https?:/.test(page));
  live.report.nodes.filter(node => own && node.failure && node.id >= 0 && !otherPages.has(node.id) && hostOf(node) !== hostOf(own))
    .forEach(node => otherPages.set(node.id, Object.assign(new URL(own.page), {hostname: hostOf(node)}).href));
}

/** A browser allows only six connections to a host, so a hidden tab keeps none: it takes one report at a time, for its title. */
export function follow() {
  let events, timer;
  const close = () => {
    events?.close();
    clearTimeout(timer);
  };
  const lose = () => {
    close();
    live.isLost = true;
    timer = setTimeout(open, RECONNECT_MS);
    redraw();
  };
  const open = () => {
    close();
    timer = setTimeout(lose, SILENCE_MS_MAX);
    events = new EventSource('status/events');
    events.onerror = lose;
    events.onmessage = event => {
      clearTimeout(timer);
      timer = setTimeout(lose, SILENCE_MS_MAX);
      Object.assign(live, JSON.parse(event.data), {isLost: false});
      live.report.nodes.filter(({id, page}) => id !== live.node && /^https?:/.test(page)).forEach(({id, page}) => otherPages.set(id, page));
      guessOtherPages();
      if (document.hidden && live.report.nodes.length > 0) {
        close();
        timer = setTimeout(open, HIDDEN_PAUSE_MS);
      }
      redraw();
    };
  };
  document.addEventListener('visibilitychange', () => document.hidden || open());
  open();
}

/** Asks a question, or with a token makes a change. Resolves to {reply} or {error}. */
export async function call(method, request, token) {
  // A header cannot hold every character, and fetch reports that like a network failure.
  const [foreign] = token?.match(/[^!-~]/u) ?? [];
  if (foreign) {
    const code = foreign.codePointAt(0).toString(16).toUpperCase().padStart(4, '0');
    return {error: `The token contains ${foreign} (U+${code}), but a token is one word of ASCII characters. Copy it again, without quotes.`};
  }
  try {
    const response = await fetch(`status/api/${method}?request=${encodeURIComponent(JSON.stringify(request))}`,
      token === undefined ? {} : {method: 'POST', headers: {Authorization: `Bearer ${token}`}});
    return response.ok ? {reply: await response.json()}
      : {error: await response.text() || `The request failed with HTTP status ${response.status}.`, isUnavailable: response.status >= 500};
  } catch (failure) {
    return {error: failure instanceof SyntaxError ? 'The reply is not JSON. If a proxy needs a login, reload the page.' : `Node ${live.node} did not respond.`,
      isUnavailable: !(failure instanceof SyntaxError)};
  }
}

/**
 * The last answer to a question: {reply}, {error}, or {} before the first. It is asked again when it may have changed, but what takes
 * the controller long is asked seldom. Without a controller the last reply stays, and the page marks it as out of date.
 */
export function ask(method, request) {
  const key = method + JSON.stringify(request);
  const known = answers.get(key) ?? {answer: {}, dueMs: 0};
  const {quorum, silentVoters} = live.report.cluster;
  const state = [quorum.metadataOffset, quorum.leaderEpoch, silentVoters].join();
  answers.set(key, known);
  if (!document.hidden && (!FROM_THE_LOG.includes(method) || known.state !== state || known.answer.error) && performance.now() >= known.dueMs) {
    const beganMs = performance.now();
    Object.assign(known, {state, dueMs: Infinity});
    call(method, request).then(answer => {
      const pauseMs = Math.min(30_000, Math.max(2000, 10 * (performance.now() - beganMs)));
      // A failure takes a whole timeout, which says nothing about the cost of the question.
      Object.assign(known, {answer, failedInOutage: live.isLost || live.report.stale, dueMs: performance.now() + (answer.isUnavailable ? 2000 : pauseMs)});
      redraw();
    });
  }
  const isOutage = live.isLost || live.report.stale;
  if (known.answer.reply) known.lastAnswer = known.answer;
  return known.answer.isUnavailable && known.lastAnswer && (isOutage || known.failedInOutage) ? known.lastAnswer : known.answer;
}

export const forgetAnswers = () => answers.clear();

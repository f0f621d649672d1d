// Fetches explanations from the node that served the page, one at a time, and shows their age.

import {update} from './dom.js';
import * as views from './views.js';

const PAUSE_MILLIS = 2000;
const STALE_MILLIS = 10000;
const TIMEOUT_MILLIS = 15000;
const PAGE_ROWS = 25;
const TOKEN = 'raft-actors-token';

const byId = id => document.getElementById(id);
const partition = () => /^#p(\d+)$/.exec(location.hash)?.[1];

let data;
let receivedAt = 0;
let problem = '';
let paused = false;
let page = 0;
let request;
let timer;
const searches = {};

// A link can bring a token as "#token=...", which no browser sends to the server. It must not stay in the address.
function takeToken() {
  const token = /^#token=([!-~]+)$/.exec(location.hash)?.[1];
  if (token) {
    sessionStorage.setItem(TOKEN, token);
    history.replaceState(null, '', location.pathname + location.search);
  }
}

function stop() {
  clearTimeout(timer);
  request?.abort();
  request = undefined;
}

// Thousands of partitions take the nodes seconds to explain: an open page must not keep them at it.
function extraPause() {
  return 2 * (data?.partitions.length ?? 0);
}

async function load(path, controller) {
  const token = sessionStorage.getItem(TOKEN);
  const timeout = setTimeout(() => controller.abort(), TIMEOUT_MILLIS);
  try {
    const headers = token ? {Authorization: `Bearer ${token}`} : {};
    const response = await fetch(path, {headers, signal: controller.signal});
    return {status: response.status, body: await response.json().catch(() => undefined)};
  } catch {
    return {};
  } finally {
    clearTimeout(timeout);
  }
}

async function refresh() {
  stop();
  const own = request = new AbortController();
  const {status, body} = await load(partition() ? `raft/partitions/${partition()}/explain` : 'cluster/explain', own);
  if (request !== own) {
    return;
  }
  if (status === 401 || status === 403) {
    askForToken(status);
    return;
  }
  byId('login').hidden = true;
  if (status === 200 && body?.findings) {
    data = body;
    receivedAt = Date.now();
    problem = '';
  } else if (status) {
    problem = `The node answers ${status}: ${body?.message ?? 'no explanation'}.`;
  } else {
    problem = 'This node does not answer. Try the page of another one.';
  }
  if (!paused && !document.hidden) {
    timer = setTimeout(refresh, PAUSE_MILLIS + extraPause());
  }
  show();
}

function hideRows() {
  for (const part of ['rows', 'history']) {
    searches[part]?.abort();
    delete searches[part];
    byId(part).replaceChildren();
  }
}

// The key stays out of the page's address, and so out of the browser's history.
async function showKey(part, asked, page = '') {
  const own = searches[part] = new AbortController();
  const query = new URLSearchParams({...asked, page, ...partition() && {partition: partition()}});
  const {status, body} = await load(`raft/${part}?${query}`, own);
  if (searches[part] !== own) {
    return;
  } else if (status === 401 || status === 403) {
    askForToken(status, 'Rows and history need a token with the role admin.');
  } else {
    byId(part).replaceChildren(...views[part](status, body, () => showKey(part, asked, body.next)));
  }
}

function askForToken(status, tooLow = 'That token may not see the cluster.') {
  stop();
  hideRows();
  const refusal = status === 403 ? tooLow : 'That token was not accepted.';
  byId('login-problem').textContent = sessionStorage.getItem(TOKEN) ? refusal : 'It is kept until this tab is closed.';
  sessionStorage.removeItem(TOKEN);
  data = undefined;
  problem = '';
  byId('login').hidden = false;
  byId('token').focus();
  show();
}

function show() {
  document.querySelector('main').hidden = !data;
  showFreshness();
  if (!data) {
    return;
  }
  byId('source').textContent = `at ${data.node}`;
  update(byId('verdict'), views.verdict(data, partition()));
  update(byId('replicas'), partition() ? views.replicas(data.partitions[0]) : []);
  for (const section of ['findings', 'load', 'nodes', 'calls', 'ranges', 'plans', 'events']) {
    update(byId(section), views[section](data));
  }
  showPartitions();
}

function showPartitions() {
  const rows = views.partitionRows(data, byId('filter').value, byId('order').value);
  const lastPage = Math.max(0, Math.ceil(rows.length / PAGE_ROWS) - 1);
  page = Math.min(page, lastPage);
  const first = page * PAGE_ROWS;
  const shown = rows.slice(first, first + PAGE_ROWS);
  update(byId('partition-table'), views.partitions(shown));
  byId('partitions').hidden = partition() !== undefined;
  byId('pager').hidden = lastPage === 0;
  byId('range').textContent = `${first + 1} to ${first + shown.length} of ${rows.length}`;
  byId('previous').disabled = page === 0;
  byId('next').disabled = page === lastPage;
}

function freshness() {
  if (!data) {
    return [byId('login').hidden && !problem ? 'Loading' : 'No data', ''];
  } else if (paused) {
    return ['Paused', 'warning'];
  }
  return problem || Date.now() - receivedAt > STALE_MILLIS + extraPause() ? ['Stale', 'critical'] : ['Live', 'ok'];
}

function showFreshness() {
  const [word, style] = freshness();
  const age = data && word !== 'Live' ? `The data below is from ${new Date(receivedAt).toLocaleString()}.` : '';
  const notice = `${problem} ${age}`.trim();
  Object.assign(byId('freshness'), {textContent: word, className: `tag ${style}`});
  update(byId('notice'), [new Text(notice)]);
  byId('notice').hidden = !notice;
  document.body.classList.toggle('stale', word === 'Stale');
  document.title = data ? `${age ? word : views.verdictWords(data)} · ${data.node} · Raft Actors` : 'Raft Actors';
}

function turnTo(wanted) {
  page = wanted;
  showPartitions();
}

byId('filter').addEventListener('input', () => turnTo(0));
byId('order').addEventListener('change', () => turnTo(0));
byId('previous').addEventListener('click', () => turnTo(page - 1));
byId('next').addEventListener('click', () => turnTo(page + 1));

byId('pause').addEventListener('click', () => {
  paused = !paused;
  byId('pause').textContent = paused ? 'Resume' : 'Pause';
  if (paused && data) {
    stop();
  } else {
    refresh();
  }
  showFreshness();
});

byId('login').addEventListener('submit', event => {
  event.preventDefault();
  sessionStorage.setItem(TOKEN, byId('token').value.trim());
  byId('token').value = '';
  refresh();
});

byId('search').addEventListener('input', hideRows);
byId('search').addEventListener('submit', event => {
  event.preventDefault();
  const [key, id] = [byId('key').value, byId('request-id').value];
  showKey('rows', {key});
  showKey('history', {key, ...id && {id}});
});

window.addEventListener('hashchange', () => {
  takeToken();
  hideRows();
  data = undefined;
  problem = '';
  show();
  refresh();
});

document.addEventListener('visibilitychange', () => {
  if (!document.hidden && !paused && byId('login').hidden) {
    showFreshness();
    refresh();
  }
});

setInterval(showFreshness, 1000);
takeToken();
refresh();

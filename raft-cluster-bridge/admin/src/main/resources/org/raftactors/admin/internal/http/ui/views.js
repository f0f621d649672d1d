// Turns the parts of an explanation into elements. Keeps no state.

import {element, table} from './dom.js';

const SEVERITIES = ['critical', 'warning', 'info', 'ok'];
const VERDICTS = {critical: 'Needs action now', warning: 'Needs attention', ok: 'Healthy'};
const CONDITIONS = {ready: 'ok', running: '', unreachable: 'critical', stopped: 'critical'};
const ROLES = {leader: 'leader', follower: '', deferred: '', learner: 'info', failed: 'critical', unknown: 'critical'};
const MOST_LINKS = 4;
const MOST_SEGMENTS = 100;
const UNKNOWN = '–';

const number = value => value?.toLocaleString('en') ?? UNKNOWN;
const tag = (style, ...content) => element('span', {class: `tag ${style}`}, ...content);
const link = id => element('a', {href: `#p${Number(id)}`}, `p${id}`);
const heading = text => element('h2', {}, text);
const withCommands = text => text.split('`').map((part, i) => i % 2 ? element('code', {}, part) : part);
const millis = micros => micros === undefined ? UNKNOWN : `${(micros / 1000).toFixed(1)} ms`;

function size(bytes) {
  if (bytes === undefined) {
    return UNKNOWN;
  } else if (bytes < 2 ** 20) {
    return `${Math.ceil(bytes / 2 ** 10)} KiB`;
  }
  return bytes < 2 ** 30 ? `${Math.round(bytes / 2 ** 20)} MiB` : `${(bytes / 2 ** 30).toFixed(1)} GiB`;
}

// The readiness of a node is missing if it has not answered in time.
const condition = node => node.condition !== 'running' || node.ready === undefined ? node.condition : node.ready ? 'ready' : 'not ready';
const worst = data => data.findings.find(finding => finding.severity !== 'info')?.severity
  ?? (data.nodes.some(node => node.ready === false) ? 'warning' : 'ok');

export const verdictWords = data => VERDICTS[worst(data)];

export function verdict(data, partition) {
  const single = partition !== undefined;
  return [element('div', {class: `verdict ${worst(data)}`},
    single && element('a', {href: '#'}, '← Whole cluster'),
    element('h1', {}, single && `p${partition}: `, verdictWords(data)),
    element('p', {}, data.summary),
    single ? shape(data.partitions[0]) : restorePoint(data))];
}

function restorePoint({restorePoint: point, time}) {
  const seconds = Math.max(0, Math.round((Date.parse(time) - Date.parse(point)) / 1000));
  return point && element('p', {class: 'muted'}, `The newest restore point is ${point}, ${number(seconds)} s ago.`);
}

function shape(partition) {
  const {first, name, generation, replicationFactor} = partition;
  return generation && element('p', {class: 'muted'},
    first ? `Holds ${bounds(partition)}, ${percent(partition)} of all keys.` : `Has the name ${name}.`,
    ` Generation ${generation}, replication factor ${replicationFactor}, size ${size(partition.bytes)}.`);
}

export function findings(data) {
  return data.findings.filter(finding => !finding.repeated).map(finding => element('article', {class: `card finding ${finding.severity}`},
    element('div', {class: 'bar'},
      tag(finding.severity, finding.severity),
      element('code', {}, finding.code),
      finding.partitions.slice(0, MOST_LINKS).map(link),
      finding.partitions.length > MOST_LINKS && `+${number(finding.partitions.length - MOST_LINKS)}`),
    element('p', {}, finding.text, finding.alsoOn && ` The same holds on ${finding.alsoOn.join(', ')}.`),
    element('p', {class: 'muted'}, element('strong', {}, 'To do: '), withCommands(finding.remedy))));
}

// One bar for each period of ten seconds, the newest at the right.
function chart(title, tone, values, words) {
  const most = Math.max(...values.map(value => value ?? 0));
  const bar = value => element('span', {title: words(value), style: {height: value ? `max(1px, ${100 * value / most}%)` : 0}});
  return element('div', {class: `card ${tone}`},
    element('div', {class: 'bar'}, title, element('strong', {}, words(values[0]))),
    element('div', {class: 'chart'}, values.map(bar)),
    element('small', {class: 'bar muted'}, 'Whole cluster, 5 minutes', element('span', {}, `peak ${words(most)}`)));
}

export function load({load = []}) {
  const rate = value => number(Number(value.toFixed(value < 10 ? 1 : 0)));
  return load.length === 0 ? [] : [
    chart('Requests a second', 'info', load.map(each => each.requestsPerSecond), rate),
    chart('Failures a second', 'critical', load.map(each => each.failuresPerSecond), rate),
    chart('Duration, p99', 'info', load.map(each => each.p99Micros), millis)];
}

export function nodes(data) {
  const state = node => [
    tag(CONDITIONS[condition(node)] ?? 'warning', condition(node)),
    node.state !== 'up' && tag('info', node.state),
    node.drained && tag('info', 'drained'),
    node.zone && element('div', {class: 'narrow muted wraps'}, node.zone),
  ];
  return [heading('Nodes'), table([
    ['Node', node => element('strong', {}, node.id)],
    ['State', state],
    ...data.nodes.some(node => node.zone) ? [['Zone', node => node.zone ?? UNKNOWN, 'wraps wide']] : [],
    ['Version', node => node.appVersion ?? UNKNOWN, 'wraps'],
    ['Address', node => node.address, 'wide'],
    ['Replicas', node => number(node.replicas), 'number wide'],
    ['Leads', node => number(node.leaders), 'number'],
    ['Sync', node => millis(node.syncMicros), 'number wide'],
    ['Free disk', node => size(node.freeBytes), 'number'],
  ], data.nodes)];
}

function age(millis) {
  const seconds = Math.floor(millis / 1000);
  return seconds < 120 ? `${seconds} s` : seconds < 7200 ? `${Math.floor(seconds / 60)} min` : `${number(Math.floor(seconds / 3600))} h`;
}

// The cause is that of the oldest call.
export function calls({calls = []}) {
  const state = ({paused, cause = 'none'}) => paused ? tag('warning', 'paused')
    : cause === 'none' ? tag('ok', 'ok') : tag(cause === 'rate-limited' ? 'info' : 'warning', cause);
  return calls.length === 0 ? [] : [heading('Calls'), table([
    ['Kind', ({kind}) => element('strong', {}, kind), 'wraps'],
    ['State', state],
    ['Waiting', ({waiting}) => number(waiting), 'number'],
    ['Running', ({running}) => number(running), 'number wide'],
    ['Oldest', ({oldestMillis}) => oldestMillis === undefined ? UNKNOWN : age(oldestMillis), 'number'],
  ], calls)];
}

function replicaTag({node, role, lag}) {
  const usual = role === 'leader' || role === 'follower';
  return tag(ROLES[role] ?? 'warning', node, !usual && ` ${role}`, lag > 0 && ` −${number(lag)}`);
}

// Part of the key space that a range holds, from 0 to 1.
const share = ({first, last}) => Number(BigInt(`0x${last}`) - BigInt(`0x${first}`) + 1n) / 2 ** 64;
const percent = range => share(range) < 0.00005 ? '<0.01%' : `${Number((100 * share(range)).toFixed(2))}%`;
const bounds = ({first, last}) => `${first}..${last}`;

// Positions have equal lengths, so they sort as texts. Partitions without a range come last.
const byRange = ({first: one = 'z'}, {first: other = 'z'}) => (one > other) - (one < other);

// The key space as a bar, if its ranges can be told apart.
export function ranges(data) {
  const all = partitionRows(data, '', 'range').filter(row => row.first);
  const segment = row => element('a', {
    href: `#p${Number(row.id)}`,
    class: row.finding?.severity ?? (row.plan ? 'info' : 'ok'),
    title: `p${row.id}: ${bounds(row)}, ${percent(row)}`,
    style: {flexGrow: 1000 * share(row)},
  }, element('span', {}, `p${row.id}`));
  return all.length < 2 || all.length > MOST_SEGMENTS ? [] : [heading('Key space'), element('div', {class: 'ranges'}, all.map(segment))];
}

// Both partitions of a split or merge carry its plan.
export function plans(data) {
  const open = new Map(data.partitions.filter(each => each.plan || each.move).map(each => [each.plan?.id ?? `p${each.id}`, each]));
  return open.size === 0 ? [] : [heading('Open plans'), table([
    ['Plan', ({plan}) => plan?.id ?? UNKNOWN],
    ['Partition', ({id, plan}) => link(plan?.partition ?? id)],
    ['Stage', ({plan}) => tag(plan?.failure ? 'warning' : 'info', plan?.stage ?? 'copying')],
    ['Change', ({plan, move}) => move ? `move a replica ${move}` : [plan.text, plan.failure && `; ${plan.failure}`], 'wraps'],
    ['Replicas', ({replicas}) => replicas.map(replicaTag), 'wide'],
  ], [...open.values()])];
}

function keys(row) {
  return row.first === undefined ? row.quotedName ?? row.name ?? UNKNOWN : element('span', {title: bounds(row)},
    element('span', {class: 'position wide'}, `${row.first.slice(0, 6)}..${row.last.slice(0, 6)} `), percent(row));
}

// The partitions that match a filter, each with its most urgent finding and its largest lag.
export function partitionRows(data, filter, order) {
  const found = new Map();
  for (const finding of data.findings) {
    finding.partitions.filter(id => !found.has(id)).forEach(id => found.set(id, finding));
  }
  const rank = {
    severity: row => SEVERITIES.indexOf(row.finding?.severity ?? 'ok'),
    lag: row => -row.lag,
    id: row => row.id,
  }[order];
  const wanted = filter.trim().toLowerCase();
  return data.partitions
    .filter(({id, name = '', leader = 'none'}) => [`${id}`, `p${id}`, name, leader].some(word => word.toLowerCase().startsWith(wanted)))
    .map(each => ({...each, finding: found.get(each.id), lag: Math.max(0, ...each.replicas.map(one => one.lag ?? 0))}))
    .sort(order === 'range' ? byRange : (one, other) => rank(one) - rank(other));
}

export function partitions(rows) {
  return rows.length === 0 ? [element('p', {class: 'muted'}, 'No partition matches.')] : [table([
    ['Partition', row => [link(row.id), row.id === 0 && element('span', {class: 'muted'}, ' system')]],
    ['Keys', keys, 'wraps'],
    ['State', row => tag(row.finding?.severity ?? 'ok', row.finding?.code ?? 'ok')],
    ['Leader', row => row.leader ?? 'none'],
    ['Replicas', row => row.replicas.map(replicaTag), 'wide'],
    ['Size', row => size(row.bytes), 'number wide'],
    ['Term', row => number(row.term), 'number wide'],
    ['Commit', row => number(row.commitIndex), 'number wide'],
    ['Lag', row => number(row.lag), 'number'],
  ], rows)];
}

export function replicas(partition) {
  return [heading('Replicas'), table([
    ['Node', replica => element('strong', {}, replica.node)],
    ['Role', replica => tag(ROLES[replica.role] ?? 'warning', replica.role)],
    ['Term', replica => number(replica.term), 'number'],
    ['Last', replica => number(replica.lastIndex), 'number wide'],
    ['Commit', replica => number(replica.commitIndex), 'number wide'],
    ['Applied', replica => number(replica.appliedIndex), 'number'],
    ['Snapshot', replica => number(replica.snapshotIndex), 'number wide'],
    ['Lag', replica => number(replica.lag), 'number'],
  ], partition.replicas)];
}

export function rows(status, page, turn) {
  if (!page?.items) {
    return [heading('Rows'), element('p', {role: 'alert'}, `The key cannot be shown: ${page?.message ?? `status ${status ?? 'unknown'}`}`)];
  }
  const rest = page.marks ? 'only the marks of its past messages' : 'nothing';
  const owner = element('p', {}, 'This key belongs to ', link(page.partition), page.items.length ? '.' : `, and holds ${rest}.`);
  return page.items.length === 0 ? [heading('Rows'), owner] : [heading('Rows'), owner, table([
    ['Kind', item => [item.kind, item.number && ` ${item.number}`, item.callKind && ` ${item.callKind}`, element('div', {class: 'muted'}, item.time)]],
    ['Name or target', item => element('code', {}, item.quotedName ?? item.name)],
    ['Value', item => element('code', {}, item.value)],
  ], page.items), Object.assign(element('button', {}, 'Next page'), {hidden: !page.next, onclick: turn})];
}

const OUTCOMES = {applied: 'ok', failed: 'critical', undone: 'warning', dropped: 'warning'};

export function history(status, page, turn) {
  if (!page?.events) {
    return [heading('History'), element('p', {role: 'alert'}, `The history cannot be shown: ${page?.message ?? `status ${status ?? 'unknown'}`}`)];
  }
  const line = (label, text) => element('div', {class: 'line'}, element('span', {class: 'muted'}, label), element('code', {}, text));
  const effect = item => line([item.kind, item.callKind].filter(Boolean).join(' '), [
    {message: 'to', 'rows-deleted': 'from'}[item.kind], item.quotedName, item.before && `until before ${item.before}`,
    item.time && `at ${item.time}`, item.value && `= ${item.value}`].filter(Boolean).join(' '));
  const item = event => element('li', {},
    element('div', {}, element('time', {class: 'muted'}, event.time), ' ', tag(OUTCOMES[event.outcome] ?? 'info', event.outcome)),
    element('div', {}, event.summary),
    ['command', 'result'].filter(part => event[part]).map(part => line(part, event[part].value)),
    event.effects.map(effect),
    event.omittedEffects > 0 && line('not shown', `${event.omittedEffects} more`));
  const period = page.until ? `This page covers the time from ${page.from} to ${page.until}` : 'This page covers no entry of the log';
  return [heading('History'),
    element('p', {}, period, page.events.length ? '. ' : ', and nothing was found. ', page.endNote, page.idHash && ` If you gave a request's id, and not its hash, the logs name it as id-hash ${page.idHash}.`),
    ...page.warnings.map(text => element('p', {role: 'alert'}, text)),
    element('ol', {class: 'card scrolls', tabindex: 0, ...!page.events.length && {hidden: ''}}, page.events.map(item)),
    Object.assign(element('button', {}, 'Earlier commands'), {hidden: !page.next, onclick: turn})];
}

export function events(data) {
  const item = event => element('li', {},
    element('time', {class: 'muted'}, event.time.slice(0, 19).replace('T', ' ')),
    element('strong', {}, event.node),
    element('span', {}, event.text));
  return [heading('Last events (UTC)'), data.events.length === 0
    ? element('p', {class: 'muted'}, 'None since the nodes started.')
    : element('ol', {class: 'card scrolls', tabindex: 0}, data.events.map(item))];
}

// Turns the parts of an explanation into elements. Keeps no state.

import {element, table} from './dom.js';

const SEVERITIES = ['critical', 'warning', 'info', 'ok'];
const VERDICTS = {critical: 'Needs action now', warning: 'Needs attention', ok: 'Healthy'};
const CONDITIONS = {running: 'ok', 'older-release': 'info', unreachable: 'critical', stopped: 'critical'};
const ROLES = {leader: 'leader', follower: '', deferred: '', learner: 'info', failed: 'critical', unknown: 'critical'};
const MOST_LINKS = 4;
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
  }
  return bytes < 2 ** 30 ? `${Math.round(bytes / 2 ** 20)} MiB` : `${(bytes / 2 ** 30).toFixed(1)} GiB`;
}

const worst = data => data.findings.find(finding => finding.severity !== 'info')?.severity ?? 'ok';

export const verdictWords = data => VERDICTS[worst(data)];

export function verdict(data, partition) {
  const single = partition !== undefined;
  return [element('div', {class: `verdict ${worst(data)}`},
    single && element('a', {href: '#'}, '← Whole cluster'),
    element('h1', {}, single && `p${partition}: `, verdictWords(data)),
    element('p', {}, data.summary))];
}

export function findings(data) {
  return data.findings.map(finding => element('article', {class: `card finding ${finding.severity}`},
    element('div', {class: 'bar'},
      tag(finding.severity, finding.severity),
      element('code', {}, finding.code),
      finding.partitions.slice(0, MOST_LINKS).map(link),
      finding.partitions.length > MOST_LINKS && `+${number(finding.partitions.length - MOST_LINKS)}`),
    element('p', {}, finding.text),
    element('p', {class: 'muted'}, element('strong', {}, 'To do: '), withCommands(finding.remedy))));
}

export function nodes(data) {
  const state = node => [
    tag(CONDITIONS[node.condition] ?? 'warning', node.condition),
    node.state !== 'up' && tag('info', node.state),
    node.drained && tag('info', 'drained'),
  ];
  return [heading('Nodes'), table([
    ['Node', node => element('strong', {}, node.id)],
    ['State', state],
    ['Address', node => node.address, 'wide'],
    ['Replicas', node => number(node.replicas), 'number wide'],
    ['Leads', node => number(node.leaders), 'number'],
    ['Sync', node => millis(node.syncMicros), 'number'],
    ['Free disk', node => size(node.freeBytes), 'number'],
  ], data.nodes)];
}

function replicaTag({node, role, lag}) {
  const usual = role === 'leader' || role === 'follower';
  return tag(ROLES[role] ?? 'warning', node, !usual && ` ${role}`, lag > 0 && ` −${number(lag)}`);
}

export function moves(data) {
  const moving = data.partitions.filter(partition => partition.move);
  return moving.length === 0 ? [] : [heading('Moves'), table([
    ['Partition', partition => link(partition.id)],
    ['A replica moves', partition => partition.move],
    ['Replicas', partition => partition.replicas.map(replicaTag)],
  ], moving)];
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
    .filter(({id, leader = 'none'}) => [`${id}`, `p${id}`, leader].some(name => name.toLowerCase().startsWith(wanted)))
    .map(each => ({...each, finding: found.get(each.id), lag: Math.max(0, ...each.replicas.map(one => one.lag ?? 0))}))
    .sort((one, other) => rank(one) - rank(other));
}

export function partitions(rows) {
  return rows.length === 0 ? [element('p', {class: 'muted'}, 'No partition matches.')] : [table([
    ['Partition', row => [link(row.id), row.id === 0 && element('span', {class: 'muted'}, ' system')]],
    ['State', row => tag(row.finding?.severity ?? 'ok', row.finding?.code ?? 'ok')],
    ['Leader', row => row.leader ?? 'none'],
    ['Replicas', row => row.replicas.map(replicaTag), 'wide'],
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

export function events(data) {
  const item = event => element('li', {},
    element('time', {class: 'muted'}, event.time.slice(0, 19).replace('T', ' ')),
    element('strong', {}, event.node),
    element('span', {}, event.text));
  return [heading('Last events (UTC)'), data.events.length === 0
    ? element('p', {class: 'muted'}, 'None since the nodes started.')
    : element('ol', {class: 'card scrolls', tabindex: 0}, data.events.map(item))];
}

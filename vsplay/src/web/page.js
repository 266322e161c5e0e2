// Shows /api/status and /api/history, and sends the controls.
const $ = (id) => document.getElementById(id);
const clock = (ms) => `${Math.floor(ms / 3_600_000)}:${new Date(ms).toISOString().slice(14, 19)}`;
const CHART_SECONDS = 120;
const SPEEDS = [0.125, 0.25, 0.5, 0.75, 1, 1.25, 1.5, 2, 3, 4];
// nothing is replaced under a finger
let isPressed = false;

async function api(path, options) {
  const answer = await (await fetch(`api/${path}`, options)).json();
  if (answer.error) throw new Error(answer.error);
  return answer;
}

function control(action, values) {
  $('error').textContent = '';
  api('control', { method: 'POST', body: JSON.stringify({ action, ...values }) })
    .then(show, (error) => { $('error').textContent = error.message; });
}

function table(id, rows) {
  $(id).replaceChildren();
  for (const cells of rows) {
    const row = $(id).insertRow();
    for (const cell of cells) row.insertCell().append(cell);
  }
}

function select(id, { choices, labels = choices, chosen }) {
  const offered = [...$(id).options].map((option) => option.value);
  if (`${offered}` !== `${choices}`) $(id).replaceChildren(...choices.map((choice, at) => new Option(labels[at], choice)));
  if ($(id).value !== `${chosen}`) $(id).value = chosen;
}

function chart(key, samples) {
  const values = samples.slice(-CHART_SECONDS).map((sample) => sample[key]).reverse();
  const top = Math.max(1, ...values);
  $(key).setAttribute('d', `M${CHART_SECONDS} 1${values.map((value) => `V${1 - value / top}h-1`).join('')}V1z`);
}

function nodeRow(node) {
  const action = node.excluded_by_user ? 'include' : 'exclude';
  const button = document.createElement('button');
  Object.assign(button, { textContent: action, onclick: () => control(action, { node: node.id }) });
  return [node.id, node.zone, node.excluded ? 'excluded' : node.state, node.score.toFixed(2), `${node.latency_ms.toFixed(1)} ms`,
    `${node.bandwidth_mbps.toFixed(1)} Mbit/s`, node.reliability.toFixed(3), node.in_flight, node.chunks, button];
}

function show(status) {
  const { consensus, consensus_age_ms: age } = status;
  const isPaused = status.state === 'paused';
  const texts = {
    title: status.title,
    pause: isPaused ? 'Play' : 'Pause',
    state: `${status.state} ${clock(status.position_ms)} / ${clock(status.duration_ms)}`,
    buffer: `${(status.buffer_ms / 1000).toFixed(1)} s of ${status.target_buffer_ms / 1000} s · stalls ${status.rebuffer_count}`,
    throughput: `${status.throughput_mbps.toFixed(1)} Mbit/s`,
    counts: `failovers ${status.failovers} · hedges ${status.hedges} · switches ${status.switches}`,
    term: consensus ? `term ${consensus.term}${age > 2500 ? `, as of ${Math.round(age / 1000)} s ago` : ''}` : 'waiting',
    log: status.log.slice(-12).map((line) => `${clock(line.at_ms)}  ${line.text}`).join('\n'),
  };
  for (const [id, text] of Object.entries(texts)) $(id).textContent = text;
  $('pause').onclick = () => control(isPaused ? 'resume' : 'pause');
  Object.assign($('position'), { max: Math.floor(status.duration_ms / 1000), value: status.position_ms / 1000 });
  select('speed', { choices: [...new Set([...SPEEDS, status.speed])].sort(), chosen: status.speed });
  for (const id of ['quality', 'audio', 'subs']) select(id, status[id]);
  table('nodes', status.nodes.sort((a, b) => a.id.slice(1) - b.id.slice(1)).map(nodeRow));
  table('downloads', status.downloads.slice(0, 6).map((one) =>
    [one.track, one.segment, one.chunk, one.node, `${Math.round(100 * one.received_bytes / one.total_bytes)} %`,
      `${one.elapsed_ms} ms`]));
  table('members', (consensus?.members ?? []).map((member) =>
    [member.id, member.state, member.match ?? member.commit, member.lag]));
}

for (const type of ['pointerdown', 'pointerup', 'pointercancel']) {
  addEventListener(type, ({ target }) => { isPressed = type === 'pointerdown' && target.matches('input, button'); });
}
$('position').onchange = ({ target }) => control('seek', { position_ms: target.value * 1000 });
$('speed').onchange = ({ target }) => control('speed', { speed: Number(target.value) });
for (const id of ['quality', 'audio', 'subs']) $(id).onchange = ({ target }) => control(id, { track: target.value });

async function poll() {
  try {
    const [status, history] = await Promise.all([api('status'), api('history')]);
    if (!isPressed) show(status);
    for (const key of ['buffer_ms', 'fetched_bytes']) chart(key, history.items);
  } catch {
    $('state').textContent = 'the player does not answer';
  }
  setTimeout(poll, 500);
}
poll();

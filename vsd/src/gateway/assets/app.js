// The player, resumable uploads and live figures. Text reaches a page only as `textContent`.
'use strict';

const $ = (selector, parent = document) => parent.querySelector(selector);
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const RETRY_MS = 2000;

function startPlayer(video) {
  const { base, gateways, storyboard } = video.dataset;
  const trouble = (text) => Object.assign($('#trouble'), { textContent: text, hidden: !text });
  video.addEventListener('playing', () => fetch(`${base}/views`, { method: 'POST' }).catch(() => {}), { once: true });
  video.onerror = () => video.error && trouble('This browser cannot play the video. Try mpv or VLC.');
  if (storyboard) startPreview(video, storyboard);
  // otherwise the browser plays `src` by itself
  if (!Hls.isSupported()) return;

  const origins = [location.origin, ...gateways.split(' ').filter(Boolean)];
  let current = 0;
  const hls = (video.hls = new Hls({
    enableWorker: false,
    backBufferLength: 60,
    xhrSetup(request, url) {
      const used = current;
      const leave = () => { if (current === used) current = (used + 1) % origins.length; };
      // before hls.js gives the request up
      const silence = setTimeout(() => request.readyState === XMLHttpRequest.OPENED && leave(), 8000);
      request.addEventListener('loadend', () => { clearTimeout(silence); if (request.status >= 500) leave(); });
      request.addEventListener('error', leave);
      request.open('GET', origins[used] + new URL(url, location).pathname);
    },
  }));
  hls.subtitleDisplay = false;
  hls.on(Hls.Events.FRAG_BUFFERED, () => video.error || trouble(''));
  hls.on(Hls.Events.ERROR, (_, { fatal, type, details, response }) => {
    if (!fatal) return;
    if (type !== Hls.ErrorTypes.NETWORK_ERROR) return trouble(`This browser cannot play the video (${details}).`);
    if (response?.code === 404) return trouble('The video has changed. Load the page again.');
    trouble('The library does not answer. Trying again…');
    setTimeout(() => (hls.levels.length ? hls.startLoad(video.currentTime) : hls.loadSource(hls.url)), RETRY_MS);
  });
  hls.once(Hls.Events.MANIFEST_PARSED, (_, { levels, audioTracks, subtitleTracks }) => {
    const quality = (level) => `${level.width}×${level.height}, ${(level.averageBitrate / 1e6).toFixed(1)} Mbit/s`;
    if (levels.length > 1) addChoice('Quality', ['Automatic', ...levels.map(quality)], (at) => (hls.nextLevel = at - 1));
    addChoice('Sound', audioTracks.map((track) => track.name), (at) => (hls.audioTrack = at));
    addChoice('Subtitles', ['Off', ...subtitleTracks.map((track) => track.name)], (at) => {
      Object.assign(hls, { subtitleDisplay: at > 0, subtitleTrack: at - 1 });
    });
  });
  hls.loadSource(video.src);
  hls.attachMedia(video);
}

function addChoice(name, options, choose) {
  if (options.length < 2) return;
  const [label, select] = ['label', 'select'].map((tag) => document.createElement(tag));
  select.append(...options.map((text) => new Option(text)));
  select.onchange = () => choose(select.selectedIndex);
  label.append(name, select);
  $('#choices').append(label);
}

// A slider that shows the storyboard, since the one of the browser cannot.
async function startPreview(video, url) {
  const cues = (await (await fetch(url)).text()).matchAll(/--> (\d+):(\d+):(\S+)\n(.+)#xywh=(\d+),0,(\d+),(\d+)/g);
  const tiles = [...cues].map(([, h, m, s, file, x, width, height]) => ({ end: h * 3600 + m * 60 + +s, file, x, width, height }));
  if (tiles.length < 2) return;
  const [slider, canvas, strips] = [$('#seek input'), $('#preview canvas'), {}];
  let tile;
  const draw = () => strips[tile.file].naturalWidth && canvas.getContext('2d').drawImage(strips[tile.file], -tile.x, 0);
  Object.assign(canvas, { width: tiles[0].width, height: tiles[0].height });
  slider.max = tiles[tiles.length - 1].end;
  slider.onpointermove = ({ offsetX }) => {
    const time = Math.min(1, Math.max(0, offsetX / slider.clientWidth)) * slider.max;
    tile = tiles.find(({ end }) => time <= end);
    strips[tile.file] ??= Object.assign(new Image(), { onload: draw, src: url.replace('storyboard.vtt', tile.file) });
    draw();
    $('#preview').style.left = `clamp(82px, ${offsetX}px, 100% - 82px)`;
    $('#preview span').textContent = new Date(time * 1000).toISOString().slice(time < 3600 ? 14 : 11, 19);
  };
  slider.onchange = () => (video.currentTime = slider.value);
  video.ontimeupdate = () => slider.matches(':active') || (slider.value = video.currentTime);
  $('#seek').hidden = false;
}

// `localStorage` has the URL of each unfinished upload. A page cannot open a file by itself, so it asks for it again.
function startUploads(form) {
  const rows = new Map();
  const rowOf = (key) => rows.get(key) ?? rows.set(key, new Transfer(key, () => rows.delete(key))).get(key);
  let queue = Promise.resolve();
  Object.keys(localStorage).filter((key) => key.startsWith('upload/')).forEach((key) => rowOf(key).run());
  form.elements.file.multiple = true;
  form.onsubmit = (event) => {
    event.preventDefault();
    const { file: _, ...fields } = Object.fromEntries(new FormData(form));
    for (const file of form.elements.file.files) {
      const row = rowOf(`upload/${file.size}/${file.lastModified}/${file.name}`);
      queue = queue.then(() => row.run(file, { ...fields, filename: file.name }));
    }
    form.reset();
  };
}

class Transfer {
  constructor(key, onEnd) {
    const [, size, , name] = key.split('/');
    Object.assign(this, { key, onEnd, size: +size, url: localStorage.getItem(key), stop: new AbortController() });
    this.row = $('template').content.firstChild.cloneNode(true);
    $('a', this.row).textContent = name;
    $('button', this.row).onclick = async () => {
      this.end('Cancelled');
      const answer = this.url && (await fetch(this.url, { method: 'DELETE', headers: { 'Tus-Resumable': '1.0.0' } }));
      if (answer?.status === 409) this.show('It is in the library already');
    };
    $('#transfers').prepend(this.row);
    this.show('Waiting', 0);
  }

  show(text, bytes) {
    $('p', this.row).textContent = text;
    if (bytes !== undefined) $('progress', this.row).value = bytes / (this.size || 1);
  }

  end(text) {
    this.stop.abort();
    localStorage.removeItem(this.key);
    $('button', this.row).hidden = true;
    this.row.dataset.outcome = text === 'Ready' ? 'ready' : 'failed';
    this.show(text);
    this.onEnd();
  }

  async call(method, headers, body) {
    headers = { 'Tus-Resumable': '1.0.0', ...headers };
    const answer = await fetch(this.url ?? '/uploads', { method, headers, body, signal: this.stop.signal });
    if (!answer.ok) throw await answer.json();
    return answer;
  }

  // Goes on where the server is, after every failure that may pass.
  async run(file, fields) {
    while (!this.stop.signal.aborted) {
      try {
        if (!this.url) await this.create(fields);
        const { state, durable_bytes: offset, video_id: video, error } = await (await this.call('GET')).json();
        if (video) $('a', this.row).href = `/watch/${video}`;
        if (state === 'receiving') {
          if (!file) return this.show(`${this.amount(offset)}. Upload the same file to go on.`, offset);
          await this.send(file, offset);
        } else {
          this.show(error ?? 'Preparing the video…', this.size);
          if (['ready', 'failed', 'rejected', 'aborted'].includes(state)) return this.end(error ?? (video ? 'Ready' : 'Cancelled'));
          await sleep(500);
        }
      } catch (problem) {
        if (this.stop.signal.aborted) return;
        const text = [problem.title ?? problem.message, problem.detail].filter(Boolean).join(': ');
        if (problem.name === 'NotReadableError' || (problem.status < 500 && !problem.retryable)) return this.end(text);
        this.show(`${problem.title ? text : 'The library does not answer'}. Trying again…`);
        await sleep(RETRY_MS);
      }
    }
  }

  async create(fields) {
    const base64 = (text) => btoa(String.fromCharCode(...new TextEncoder().encode(text)));
    const metadata = Object.entries(fields).map(([name, value]) => `${name} ${base64(value)}`).join();
    this.url = (await this.call('POST', { 'Upload-Length': this.size, 'Upload-Metadata': metadata })).headers.get('Location');
    localStorage.setItem(this.key, this.url);
  }

  // In pieces of about a second.
  async send(file, offset) {
    // fails if the file has changed
    await file.slice(0, 1).arrayBuffer();
    let bytes = 1 << 20;
    do {
      this.show(this.amount(offset), offset);
      const [began, headers] = [Date.now(), { 'Content-Type': 'application/offset+octet-stream', 'Upload-Offset': offset }];
      offset = +(await this.call('PATCH', headers, file.slice(offset, offset + bytes))).headers.get('Upload-Offset');
      bytes = Date.now() - began < 1000 ? Math.min(bytes * 2, 1 << 26) : Math.max(bytes / 2, 1 << 18);
    } while (offset < file.size);
  }

  amount(bytes) {
    return `${(bytes / 2 ** 20).toFixed(1)} of ${(this.size / 2 ** 20).toFixed(1)} MiB`;
  }
}

// Replaces only the parts that have changed, so that tables stay scrolled.
async function keepLive(live) {
  for (;;) {
    await sleep(1000);
    if (document.hidden) continue;
    const text = await fetch(location, { signal: AbortSignal.timeout(5000) }).then((answer) => answer.text()).catch(() => '');
    const fresh = $('#live', new DOMParser().parseFromString(text, 'text/html'));
    $('#trouble').hidden = !!fresh;
    [...(fresh?.children ?? [])].forEach((part, at) => {
      if (!part.isEqualNode(live.children[at])) live.children[at].replaceChildren(...part.childNodes);
    });
  }
}

if ($('video')) startPlayer($('video'));
if ($('#upload')) startUploads($('#upload'));
if ($('#live')) keepLive($('#live'));
if ($('[data-reload]')) setInterval(() => $('details[open]') || location.reload(), RETRY_MS);

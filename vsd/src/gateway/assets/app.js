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
  if ($('#chapters')) followChapters(video, $('#chapters'));
  // otherwise the browser plays `src` by itself
  if (!Hls.isSupported()) return;

  const playlist = video.src;
  const origins = [location.origin, ...gateways.split(' ').filter(Boolean)];
  /** @type {Choices} */
  const choices = { audio: undefined, qualityAt: -1, subtitlesAt: -1, hasChosenSubtitles: false };

  const load = (startPosition) => {
    video.hls?.destroy();
    const hls = (video.hls = createHls(origins, startPosition, video, trouble));
    applyChoices(hls, choices);
    hls.loadSource(playlist);
    hls.attachMedia(video);
  };
  const reload = () => {
    if (!video.paused) video.addEventListener('canplay', () => video.play(), { once: true });
    load(video.currentTime);
  };

  load(-1);
  video.hls.once(Hls.Events.MANIFEST_PARSED, (_, parsed) => offerChoices(video, parsed, choices, reload));
}

/**
 * A player that goes on at another gateway when one does not answer.
 *
 * @param {string[]} origins
 * @param {number} startPosition In seconds, or -1 for the beginning.
 * @param {HTMLVideoElement} video
 * @param {(text: string) => void} trouble Shows a message, or hides it.
 */
function createHls(origins, startPosition, video, trouble) {
  let current = 0;
  const hls = new Hls({
    enableWorker: false,
    backBufferLength: 60,
    startPosition,
    xhrSetup(request, url) {
      const used = current;
      const leave = () => { if (current === used) current = (used + 1) % origins.length; };
      // before hls.js gives the request up
      const silence = setTimeout(() => request.readyState === XMLHttpRequest.OPENED && leave(), 8000);
      request.addEventListener('loadend', () => { clearTimeout(silence); if (request.status >= 500) leave(); });
      request.addEventListener('error', leave);
      request.open('GET', origins[used] + new URL(url, location).pathname);
    },
  });

  hls.on(Hls.Events.FRAG_BUFFERED, () => video.error || trouble(''));
  hls.on(Hls.Events.ERROR, (_, { fatal, type, details, response }) => {
    if (!fatal) return;
    if (type !== Hls.ErrorTypes.NETWORK_ERROR) return trouble(`This browser cannot play the video (${details}).`);
    if (response?.code === 404) return trouble('The video has changed. Load the page again.');
    trouble('The library does not answer. Trying again…');
    setTimeout(() => (hls.levels.length ? hls.startLoad(video.currentTime) : hls.loadSource(hls.url)), RETRY_MS);
  });
  return hls;
}

/**
 * What the viewer has chosen. It outlasts the player, which is replaced when the audio codec changes.
 *
 * @typedef {object} Choices
 * @property {MediaTrack | undefined} audio
 * @property {number} qualityAt -1 is automatic.
 * @property {number} subtitlesAt -1 is off.
 * @property {boolean} hasChosenSubtitles Until then, forced subtitles follow the audio.
 */

/**
 * An audio or subtitle track, as hls.js describes it.
 *
 * @typedef {{name: string, groupId: string, lang?: string, forced: boolean}} MediaTrack
 */

/**
 * The playlist has an audio group for each codec, and lists each quality once for every group. hls.js does not change
 * between such groups while it plays, so a player gets the qualities of one group only.
 *
 * @param {Hls} hls
 * @param {Choices} choices
 */
function applyChoices(hls, choices) {
  hls.subtitleDisplay = choices.subtitlesAt >= 0;
  if (choices.audio) hls.setAudioOption({ name: choices.audio.name });

  hls.on(Hls.Events.MANIFEST_PARSED, (_, { audioTracks }) => {
    choices.audio ??= audioTracks[0];
    const ofOtherGroups = hls.levels.filter((level) => choices.audio && !level.hasAudioGroup(choices.audio.groupId));
    for (const level of ofOtherGroups) hls.removeLevel(hls.levels.indexOf(level));
    if (choices.qualityAt >= 0) hls.loadLevel = choices.qualityAt;
  });
  hls.on(Hls.Events.SUBTITLE_TRACKS_UPDATED, () => {
    // Right after this event hls.js selects a track itself, so ours has to come later.
    if (choices.subtitlesAt >= 0) queueMicrotask(() => (hls.subtitleTrack = choices.subtitlesAt));
  });
}

/**
 * Adds the menus for quality, audio and subtitles.
 *
 * @param {HTMLVideoElement & {hls: Hls}} video
 * @param {{audioTracks: MediaTrack[], subtitleTracks: MediaTrack[]}} tracks
 * @param {Choices} choices
 * @param {() => void} reload Goes on with a new player.
 */
function offerChoices(video, { audioTracks, subtitleTracks }, choices, reload) {
  const quality = (level) => `${level.width}×${level.height}, ${(level.averageBitrate / 1e6).toFixed(1)} Mbit/s`;
  if (video.hls.levels.length > 1) {
    addChoice('Quality', ['Automatic', ...video.hls.levels.map(quality)], (at) => {
      choices.qualityAt = at - 1;
      video.hls.nextLevel = choices.qualityAt;
    });
  }

  // A player empties its lists when it is destroyed.
  const audio = [...audioTracks];
  const subtitles = [...subtitleTracks];

  /** @param {number} at */
  const showSubtitles = (at) => {
    choices.subtitlesAt = at;
    Object.assign(video.hls, { subtitleDisplay: at >= 0, subtitleTrack: at });
    if (subtitleMenu) subtitleMenu.selectedIndex = at + 1;
  };

  addChoice('Audio', audio.map((track) => track.name), (at) => {
    const isSameCodec = audio[at].groupId === choices.audio.groupId;
    choices.audio = audio[at];
    if (!choices.hasChosenSubtitles) showSubtitles(forcedSubtitles(subtitles, choices.audio));
    if (isSameCodec) video.hls.setAudioOption({ name: choices.audio.name });
    else reload();
  });

  const subtitleMenu = addChoice('Subtitles', ['Off', ...subtitles.map((track) => track.name)], (at) => {
    choices.hasChosenSubtitles = true;
    showSubtitles(at - 1);
  });
  const forcedAt = forcedSubtitles(subtitles, choices.audio);
  if (forcedAt >= 0) showSubtitles(forcedAt);
}

/**
 * The position of the forced subtitles for this audio, or -1. A language that is not known fits any other.
 *
 * @param {MediaTrack[]} subtitles
 * @param {MediaTrack | undefined} audio
 */
function forcedSubtitles(subtitles, audio) {
  /** @param {MediaTrack | undefined} track */
  const languageOf = (track) => (track?.lang ?? 'und').split('-')[0];
  const spoken = languageOf(audio);

  const same = subtitles.findIndex((track) => track.forced && languageOf(track) === spoken);
  if (same >= 0) return same;
  return subtitles.findIndex((track) => track.forced && [spoken, languageOf(track)].includes('und'));
}

/**
 * Adds a menu below the player, unless there is nothing to choose.
 *
 * @param {string} name
 * @param {string[]} options
 * @param {(at: number) => void} choose
 * @returns {HTMLSelectElement | undefined}
 */
function addChoice(name, options, choose) {
  if (options.length < 2) return undefined;
  const label = document.createElement('label');
  const select = document.createElement('select');
  select.append(...options.map((text) => new Option(text)));
  select.onchange = () => choose(select.selectedIndex);
  label.append(name, select);
  $('#choices').append(label);
  return select;
}

/**
 * Seeks to the chapter that is chosen, and shows the one that is playing.
 *
 * @param {HTMLVideoElement} video
 * @param {HTMLSelectElement} menu The values of its options are their starts in milliseconds.
 */
function followChapters(video, menu) {
  const starts = [...menu.options].map((option) => Number(option.value) / 1000);
  menu.onchange = () => (video.currentTime = starts[menu.selectedIndex]);
  video.addEventListener('timeupdate', () => {
    // A seek may end on the frame before the start.
    const playing = starts.findLastIndex((start) => start <= video.currentTime + 0.1);
    if (playing !== menu.selectedIndex) menu.selectedIndex = playing;
  });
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

  /**
   * @param {string} text
   * @param {string[]} remarks What the user has to know beside the outcome.
   */
  end(text, remarks = []) {
    this.stop.abort();
    localStorage.removeItem(this.key);
    $('button', this.row).hidden = true;
    this.row.dataset.outcome = text === 'Ready' ? 'ready' : 'failed';
    this.show([text, ...remarks].join('; '));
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
        const { state, durable_bytes: offset, video_id: video, error, stored, warnings, notices } = await (await this.call('GET')).json();
        if (video) $('a', this.row).href = `/watch/${video}`;
        if (state === 'receiving') {
          if (!file) return this.show(`${this.amount(offset)}. Upload the same file to go on.`, offset);
          await this.send(file, offset);
        } else {
          this.show(error ?? (stored ? 'Stored. Preparing the video…' : 'Storing the video. Keep your file…'), this.size);
          if (['ready', 'failed', 'rejected', 'aborted'].includes(state)) {
            return this.end(error ?? (video ? 'Ready' : 'Cancelled'), [...warnings, ...notices]);
          }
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

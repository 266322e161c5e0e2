// One upload over tus, and its row on the page.
//
// `localStorage` has the URL of each unfinished upload. A page cannot open a file by itself, so
// after a reload it asks for the file again.

import { need, RETRY_MS, sleep } from '../dom.js';
import { markFailed, markStored } from './batches.js';
import { isReadable, pathOfKey, UNREADABLE } from './files.js';
import { sendPiece, sendTail } from './pieces.js';
import { asSentence, LOGGED_OUT, loginLink, Refusal, request, TOO_LARGE } from './requests.js';

/** @import { Chosen, ChosenVideo } from './files.js' */
/** @import { Turn } from './turns.js' */

/**
 * What the library says of an upload.
 *
 * @typedef {object} Session
 * @property {string} state
 * @property {number} durable_bytes
 * @property {string | null} video_id
 * @property {string | null} error
 * @property {boolean} stored
 * @property {boolean} is_existing_video
 * @property {boolean} is_of_another
 * @property {boolean} is_trashed
 * @property {boolean} date_is_guess
 * @property {string} title
 * @property {string[]} warnings
 * @property {string[]} notices
 */

export const ENDED_STATES = ['ready', 'failed', 'rejected', 'aborted'];
const CONFLICT = 409;
const POLL_MS = 500;
const POLL_STORED_MS = 3000;
const STORING = 'Storing the video. Keep your file…';

/** @param {Chosen[]} files */
function formWith(files) {
  const form = new FormData();
  for (const { file, path } of files) form.append('files', file, path);
  return form;
}

export class Transfer {
  #stop = new AbortController();
  /** @type {string[]} What the user has to know beside the outcome. */
  #remarks = [];
  /** Where the finished video is, and who sees it. */
  #place = '';
  /** @type {{id: string, isOwn: boolean} | undefined} Its video, once that is stored and not in the trash. */
  video;
  /** Whether it has ended because the file cannot be read. */
  isUnreadable = false;

  /** @param {string} key */
  constructor(key) {
    const [, size] = key.split('/');
    this.key = key;
    this.size = Number(size);
    /** @type {{url?: string, fields?: Record<string, string>}} */
    const saved = JSON.parse(localStorage.getItem(key) ?? '{}');
    this.url = saved.url ?? '';
    this.fields = saved.fields ?? {};

    const copy = document.importNode(need('template', HTMLTemplateElement).content, true);
    this.row = need('li', HTMLElement, copy);
    need('a', HTMLElement, this.row).textContent = pathOfKey(key);
    need('button', HTMLElement, this.row).addEventListener('click', () => this.#cancel());
    need('#transfers', HTMLElement).append(this.row);
    this.#show('Waiting', 0);
  }

  get hasEnded() {
    return this.#stop.signal.aborted;
  }

  /**
   * Sends the file, and returns once it is stored. Preparing it may take hours, so the next file
   * does not wait for that.
   *
   * @param {ChosenVideo} video
   * @param {Record<string, string>} fields
   * @param {Turn} turn
   * @returns {Promise<boolean>} Whether it has become a new video.
   */
  async upload(video, fields, turn) {
    let isNew = false;
    await this.#repeat(async () => {
      if (this.url && this.#contradicts(fields)) {
        await this.#request(this.url, { method: 'DELETE' });
        this.url = '';
      }
      if (!this.url) {
        await this.#createInTurn({ ...this.fields, ...fields }, turn);
        await this.#send(video, 0, turn);
      }

      const session = await this.#session('?wait=true');
      if (session.state === 'receiving') {
        await this.#send(video, session.durable_bytes, turn);
        return false;
      }

      if (session.is_existing_video) await this.#addToKnownVideo(session, video);
      isNew = session.stored && !session.is_existing_video;
      this.#showProcessing(session);
      // A proxy or an older gateway may not have waited.
      if (!session.stored && !this.hasEnded) await sleep(POLL_MS);
      return session.stored;
    });

    this.follow();
    return isNew;
  }

  /** Shows what becomes of the upload, without its file. */
  follow() {
    return this.#repeat(async () => {
      const session = await this.#session();
      if (session.state === 'receiving') {
        const sent = session.durable_bytes;
        this.#show(`${this.#amount(sent)}. Upload the same file to resume.`, sent);
        return true;
      }

      this.#showProcessing(session);
      await sleep(POLL_STORED_MS);
      return false;
    });
  }

  /**
   * Repeats a step until it is done, also after every failure that may pass.
   *
   * @param {() => Promise<boolean>} step
   */
  async #repeat(step) {
    while (!this.hasEnded) {
      try {
        if (await step()) return;
      } catch (error) {
        if (!this.hasEnded) this.#explain(error);
        if (!this.hasEnded) await sleep(RETRY_MS);
      }
    }
  }

  /** @param {unknown} error */
  #explain(error) {
    if (error instanceof DOMException) {
      this.isUnreadable = true;
      this.#end(UNREADABLE);
    } else if (!(error instanceof Refusal)) {
      this.#show('The server is not responding. Retrying…');
    } else if (error.status === LOGGED_OUT) {
      this.#show('You were logged out. The upload resumes when you log in. ');
      need('p', HTMLElement, this.row).append(loginLink());
    } else if (error.mayPass) {
      this.#show(`${error.message}. Retrying…`);
    } else {
      this.#end(error.message);
      // The library still has what was sent, for when the proxy is fixed.
      if (this.url && !error.isOfLibrary) this.#save();
    }
  }

  /**
   * @param {string} url
   * @param {RequestInit} options
   */
  #request(url, options) {
    return request(url, { ...options, signal: this.#stop.signal });
  }

  #save() {
    localStorage.setItem(this.key, JSON.stringify({ url: this.url, fields: this.fields }));
  }

  /**
   * Whether a resumed upload has to start again, because the form now says something else. An empty
   * field says nothing, except for the folder.
   *
   * @param {Record<string, string>} fields
   */
  #contradicts(fields) {
    /** @param {string} name */
    const differs = (name) => fields[name] && fields[name] !== this.fields[name];
    return (
      fields.folder !== this.fields.folder ||
      ['private', 'title', 'description', 'tags'].some(differs)
    );
  }

  /** @returns {Promise<Session>} */
  async #session(query = '') {
    /** @type {Session} */
    const session = await (await this.#request(this.url + query, {})).json();
    if (session.state === 'ready' && session.video_id) await this.#findPlace(session.video_id);
    return session;
  }

  /**
   * Notes where a video is and who sees it. It may have been removed since.
   *
   * @param {string} id
   */
  async #findPlace(id) {
    const answer = await request(`/videos/${id}`, {}).catch(() => undefined);
    /** @type {{folder: string | null, audience: {summary: string} | null} | undefined} */
    const video = await answer?.json();

    const parts = [
      video?.folder && `in ${video.folder}`,
      video?.audience && `visible to ${video.audience.summary}`,
    ];
    this.#place = parts.filter(Boolean).join(', ');
  }

  /**
   * The library may refuse a file that comes ahead of its turn, and still take it afterwards.
   *
   * @param {Record<string, string>} fields
   * @param {Turn} turn
   */
  async #createInTurn(fields, turn) {
    if (!turn.isDue) await this.#create(fields, { in_advance: 'true' }).catch(() => turn.due);
    if (!this.url) await this.#create(fields);
  }

  /**
   * @param {Record<string, string>} fields
   * @param {Record<string, string>} [options] Metadata that says nothing of the video.
   */
  async #create(fields, options) {
    /** @param {string} text */
    const base64 = (text) =>
      btoa(
        Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(''),
      );
    const entries = Object.entries({ ...fields, ...options });
    const metadata = entries.map(([name, value]) => `${name} ${base64(value)}`);

    const headers = { 'Upload-Length': String(this.size), 'Upload-Metadata': metadata.join() };
    const answer = await this.#request('/uploads', { method: 'POST', headers });
    this.url = answer.headers.get('Location') ?? '';
    this.fields = fields;
    this.#save();
  }

  /**
   * The last byte ends the upload, so it goes together with the subtitles and the poster.
   *
   * @param {ChosenVideo} video
   * @param {number} durable
   * @param {Turn} turn
   */
  async #send(video, durable, turn) {
    // This fails clearly if a file has changed, whereas a request with it only breaks off.
    await video.file.slice(-1).arrayBuffer();

    if (durable === 0) await sendTail(this.url, video.file, this.#stop.signal);
    let offset = durable;
    while (offset < this.size - 1 && !this.hasEnded) {
      this.#show(this.#amount(offset), offset);
      offset = await sendPiece(this.url, video.file.slice(0, -1), offset, this.#stop.signal);
    }

    turn.markSent();
    if (!turn.isDue && !this.hasEnded) this.#show('Sent. Waiting for the files before it…', offset);
    await turn.due;
    if (this.hasEnded) return;
    this.#show(STORING, this.size);

    await this.#dropUnreadableCompanions(video);
    const body = formWith(video.companions);
    body.append('rest', video.file.slice(offset));
    try {
      const answer = await this.#request(`${this.url}/finish`, { method: 'POST', body });
      this.#remarks.push(...(await answer.json()).warnings);
    } catch (error) {
      // The next attempt goes without the last of them, which is the poster if there is one.
      const isTooMuch = error instanceof Refusal && [400, TOO_LARGE].includes(error.status);
      const dropped = isTooMuch && video.companions.pop();
      if (!dropped) throw error;
      this.#remarks.push(`${dropped.file.name} was too large to include`);
    }
  }

  /**
   * Keeps subtitles or a poster that cannot be read from failing their video.
   *
   * @param {ChosenVideo} video
   */
  async #dropUnreadableCompanions(video) {
    const readable = [];
    for (const companion of video.companions) {
      if (await isReadable(companion.file)) readable.push(companion);
      else this.#remarks.push(`${companion.file.name} cannot be read`);
    }
    video.companions = readable;
  }

  /**
   * The library ignores what comes with a file that it has, but new subtitles are worth having.
   *
   * @param {Session} session
   * @param {ChosenVideo} video
   */
  async #addToKnownVideo(session, video) {
    this.#remarks = [
      session.is_of_another
        ? 'it was already uploaded by someone else'
        : 'it was already in the library',
    ];
    const { subtitles } = video;
    if (subtitles.length === 0 || session.is_of_another || session.is_trashed) return;

    const options = { method: 'POST', body: formWith(subtitles) };
    await this.#request(`/videos/${session.video_id}/tracks`, options).catch((error) => {
      this.#remarks.push(`its subtitles were not added: ${error.message}`);
    });
  }

  /** @param {Session} session */
  #noteVideo({ video_id: id, is_trashed: isTrashed, is_of_another: isOfAnother }) {
    if (this.video || !id || isTrashed) return;
    this.video = { id, isOwn: !isOfAnother };
    markStored(this.key);
  }

  /** @param {Session} session */
  #showProcessing(session) {
    const { state, video_id: video, error, stored, warnings, notices } = session;
    if (video) need('a', HTMLAnchorElement, this.row).href = `/watch/${video}`;
    this.#noteVideo(session);

    if (video && session.is_trashed) {
      this.#offerRestore(video, session.title);
    } else if (ENDED_STATES.includes(state)) {
      if (video) this.row.dataset.video = video;
      this.row.toggleAttribute('data-guessed-date', session.date_is_guess);
      this.#remarks.push(...warnings, ...notices);
      this.#end(error ?? (video ? 'Ready' : 'Cancelled'), state === 'ready');
    } else {
      const doing = stored ? 'Stored. Preparing the video…' : STORING;
      this.#show(asSentence(error ?? doing), this.size);
    }
  }

  /**
   * Ends the upload of a file that somebody has trashed or trimmed.
   *
   * @param {string} video
   * @param {string} title
   */
  #offerRestore(video, title) {
    this.#remarks = [];
    this.#place = '';
    this.#end(
      `Not added: it is in the trash as “${title}” and was not restored. Keep your file if you still want it`,
    );
    this.row.dataset.outcome = 'trashed';

    const button = need('.restore', HTMLButtonElement, this.row);
    button.hidden = false;
    button.addEventListener('click', async () => {
      try {
        await request(`/videos/${video}/restore`, { method: 'POST' });
        button.hidden = true;
        await this.#findPlace(video);
        this.#end('Restored from the trash', true);
      } catch (error) {
        this.#show(error instanceof Refusal ? error.message : 'The server is not responding');
      }
    });
  }

  async #cancel() {
    this.#end('Cancelled');
    if (!this.url) return;

    // An upload that cannot be cancelled now expires by itself.
    try {
      await request(this.url, { method: 'DELETE' });
    } catch (error) {
      if (error instanceof Refusal && error.status === CONFLICT) await this.#showIfStored();
    }
  }

  /** Corrects the row of an upload that was cancelled too late. */
  async #showIfStored() {
    const answer = await request(this.url, {}).catch(() => undefined);
    if (answer) this.#noteVideo(await answer.json());
    if (this.video) this.#show('It is already in the library');
  }

  /**
   * @param {string} text
   * @param {number} [sentBytes]
   */
  #show(text, sentBytes) {
    need('p', HTMLElement, this.row).textContent = text;
    if (sentBytes === undefined) return;
    need('progress', HTMLProgressElement, this.row).value = sentBytes / (this.size || 1);
  }

  /** @param {string} outcome */
  #end(outcome, isReady = false) {
    this.#stop.abort();
    localStorage.removeItem(this.key);
    if (isReady || this.video) markStored(this.key);
    else markFailed(this.key, asSentence(outcome));

    need('button', HTMLElement, this.row).hidden = true;
    this.row.dataset.outcome = isReady ? 'ready' : 'failed';
    const sentence = asSentence([outcome, ...this.#remarks].join('; '));
    this.#show(this.#place ? `${sentence}; ${this.#place}` : sentence);
  }

  /** @param {number} bytes */
  #amount(bytes) {
    return `${(bytes / 2 ** 20).toFixed(1)} of ${(this.size / 2 ** 20).toFixed(1)} MiB`;
  }
}

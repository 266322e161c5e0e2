// The messages beside a video. Asking for them also tells how its stream is doing.

import { clock, need, sleep } from '../dom.js';
import { Refusal, reasonOf } from '../player/gateways.js';
import { VIEWER } from './status.js';

/** @import { Gateways } from '../player/gateways.js' */
/** @import { StreamStatus } from './status.js' */

/**
 * @typedef {{number: number, author: string, text: string, position_ms: number}} Message
 *
 * @typedef {object} ChatPage
 * @property {Message[]} items
 * @property {boolean} has_more
 * @property {number} deleted
 * @property {string} mode
 * @property {string[]} muted
 * @property {boolean} may_write
 * @property {boolean} may_moderate
 * @property {StreamStatus | null} stream
 */

/** The maximum number of messages shown on each side of the playback position. */
const SHOWN_MAX = 150;
const TURNED_OFF = 'The owner has turned messages off for you.';
/** The key in the storage of the browser for the name that a guest has written under last. */
const GUEST_NAME = 'guest-name';

export class Chat {
  /** While it is set, all messages are due, and a new one gets the stream's present as its time. */
  isAtLiveEdge = false;
  /** Whoever sends a stream is not one of its viewers. */
  isViewer = true;
  /** @type {(stream: StreamStatus | null) => void} */
  onStream = () => {};
  /** @type {(error: unknown) => void} */
  onError = () => {};
  /** @type {(seconds: number) => void} */
  seek = (seconds) => {
    this.video.currentTime = seconds;
  };

  /** @type {Message[]} In the order of the video. */
  #messages = [];
  /** @type {Map<Message, HTMLElement>} */
  #lines = new Map();
  /** @type {Message | undefined} */
  #lastDue;
  #after = 0;
  #deleted = 0;
  #mayModerate = false;
  #rules = '';
  #wasOpen = false;
  #reading = Promise.resolve();

  #panel = need('#chat', HTMLElement);
  #list = need('#messages', HTMLElement);
  #form = need('#chat form', HTMLFormElement);
  #name = need('#chat [name=name]', HTMLInputElement);
  #mode = need('#rules select', HTMLSelectElement);

  /**
   * @param {string} base What the URLs of the video's files begin with.
   * @param {Gateways} gateways
   * @param {HTMLVideoElement} video
   * @param {AbortSignal} [signal]
   */
  constructor(base, gateways, video, signal) {
    this.url = `${base}/messages`;
    this.gateways = gateways;
    this.video = video;
    this.signal = signal;

    this.#list.replaceChildren();
    if (!this.#name.hidden) this.#name.value ||= storage()?.getItem(GUEST_NAME) ?? '';
    this.#form.addEventListener('submit', (event) => this.#post(event), { signal });
    const setMode = () => this.#send('PATCH', { mode: this.#mode.value });
    this.#mode.addEventListener('change', setMode, { signal });
    video.addEventListener('timeupdate', () => this.#draw(), { signal });
  }

  /** @param {number} intervalMs */
  async follow(intervalMs) {
    while (!this.signal?.aborted) {
      try {
        await this.#read();
      } catch (error) {
        this.onError(error);
        if (error instanceof Refusal && error.isFinal) return;
      }
      await sleep(intervalMs);
    }
  }

  /** Reads take turns, or two would add the same messages. */
  #read() {
    this.#reading = this.#reading.catch(() => {}).then(() => this.#readPages());
    return this.#reading;
  }

  async #readPages() {
    for (let hasMore = true; hasMore;) {
      const viewer = this.isViewer ? `&viewer=${VIEWER}` : '';
      const answer = await this.gateways.fetch(`${this.url}?after=${this.#after}${viewer}`);
      /** @type {ChatPage} */
      const page = await answer.json();
      if (this.signal?.aborted) return;

      const startsOver = page.deleted !== this.#deleted && this.#after > 0;
      this.#deleted = page.deleted;
      this.#messages = startsOver ? [] : this.#messages.concat(page.items);
      this.#after = startsOver ? 0 : (page.items.at(-1)?.number ?? this.#after);
      hasMore = startsOver || page.has_more;

      this.#showRules(page);
      this.onStream(page.stream);
    }

    this.#messages.sort((a, b) => a.position_ms - b.position_ms);
    this.#draw();
  }

  /** @param {ChatPage} page */
  #showRules({ may_write, may_moderate, mode, muted }) {
    const rules = JSON.stringify([may_write, may_moderate, mode, muted]);
    if (rules === this.#rules) return;
    this.#rules = rules;
    this.#mayModerate = may_moderate;

    // A box that somebody has seen does not vanish without a word.
    const isClosed = !may_write && !may_moderate;
    this.#panel.hidden = isClosed && !this.#wasOpen;
    this.#wasOpen ||= !isClosed;
    need('#refusal', HTMLElement).textContent = isClosed ? TURNED_OFF : '';
    this.#form.hidden = !may_write;
    this.#mode.value = mode;
    document.querySelector('#guests-read')?.toggleAttribute('hidden', mode !== 'everyone');
    need('#rules', HTMLElement).hidden = !may_moderate;
    const unmutes = muted.map((unmute) =>
      button(`Unmute ${unmute}`, () => this.#send('PATCH', { unmute })),
    );
    need('#muted', HTMLElement).replaceChildren(...unmutes);
  }

  /** Lines that stay are not touched, so that a screen reader reads only the new ones. */
  #draw() {
    const nowMs = this.isAtLiveEdge ? Infinity : this.video.currentTime * 1000 + 1;
    const due = this.#messages.filter((message) => message.position_ms <= nowMs).length;
    const shown = this.#messages.slice(Math.max(0, due - SHOWN_MAX), due + SHOWN_MAX);
    const lines = new Map(shown.map((it) => [it, this.#lines.get(it) ?? this.#line(it)]));

    for (const [message, line] of this.#lines) if (!lines.has(message)) line.remove();
    for (const [at, [message, line]] of [...lines].entries()) {
      line.classList.toggle('later', message.position_ms > nowMs);
      const there = this.#list.children[at];
      if (there !== line) this.#list.insertBefore(line, there ?? null);
    }
    this.#lines = lines;

    // The list stands still under the pointer, for reading and for its buttons.
    const lastDue = this.#messages[due - 1];
    const line = lines.get(lastDue);
    if (line && lastDue !== this.#lastDue && !this.#list.matches(':hover')) {
      this.#list.scrollTop = line.offsetTop + line.offsetHeight - this.#list.clientHeight;
      this.#lastDue = lastDue;
    }
  }

  /** @param {Message} message */
  #line({ number, author, text, position_ms }) {
    const line = document.createElement('p');
    const time = button(clock(position_ms), () => this.seek(position_ms / 1000));
    line.append(time, ' ', isolated(author, 'author'), ' ', isolated(text, 'text'), ' ');

    if (this.#mayModerate) {
      line.append(button('Delete', () => this.#send('DELETE', undefined, `/${number}`)));
      line.append(button('Mute', () => this.#send('PATCH', { mute: author })));
    }
    return line;
  }

  /** @param {SubmitEvent} event */
  async #post(event) {
    event.preventDefault();
    const fields = Object.fromEntries(new FormData(this.#form));
    const position_ms = this.isAtLiveEdge ? null : Math.floor(this.video.currentTime * 1000);

    // The field is emptied at once against a second Enter, and gets a refused text back.
    const field = need('[name=text]', HTMLInputElement, this.#form);
    field.value = '';
    const isPosted = await this.#send('POST', { ...fields, position_ms });
    if (!isPosted) field.value ||= String(fields.text);
    else if (!this.#name.hidden) storage()?.setItem(GUEST_NAME, this.#name.value);
  }

  /**
   * @param {string} method
   * @param {object} [body]
   * @returns {Promise<boolean>} Whether it was accepted.
   */
  async #send(method, body, below = '') {
    const sent = this.gateways.fetch(this.url + below, { method, body: JSON.stringify(body) });
    const refusal = await sent.then(() => '', reasonOf);
    need('#refusal', HTMLElement).textContent = refusal;

    await this.#read().catch(this.onError);
    return refusal === '';
  }
}

/**
 * @param {string} textContent
 * @param {() => void} onclick
 */
const button = (textContent, onclick) =>
  Object.assign(document.createElement('button'), { textContent, onclick });

/**
 * Text that cannot change the direction of what stands beside it.
 *
 * @param {string} textContent
 * @param {string} className
 */
const isolated = (textContent, className) =>
  Object.assign(document.createElement('bdi'), { textContent, className });

/** A browser that blocks the data of sites throws at the mere look. */
function storage() {
  try {
    return localStorage;
  } catch {
    return undefined;
  }
}

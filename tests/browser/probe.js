// Runs in the page: what is seen and heard. It measures in the time of the film, which a busy machine does not distort.
window.probe = {
  errors: [],
  // when the player has run out of data, or jumped over a hole
  gaps: [],
  // otherwise players load a tiny film at once
  bufferSeconds: 20,

  async start(mpd, patienceMs) {
    this.patienceMs = patienceMs;
    if (window.dashjs) document.body.innerHTML = '<video></video>';
    window.video = document.querySelector('video');
    if (video.error) this.errors.push(video.error.message);
    video.addEventListener('error', () => this.errors.push(video.error.message));
    video.addEventListener('waiting', () => this.loadedTo() - video.currentTime < 1 && this.gaps.push(video.currentTime));
    video.addEventListener('seeking', () => this.gaps.push(video.currentTime));
    if (window.dashjs) {
      window.dash = dashjs.MediaPlayer().create();
      const buffer = { fastSwitchEnabled: true, bufferTimeAtTopQuality: this.bufferSeconds, bufferTimeAtTopQualityLongForm: this.bufferSeconds };
      // On a busy machine, dash.js would take a stall near the end for a gap, jump over it, and hang.
      const gaps = { smallGapLimit: 0 };
      dash.updateSettings({ streaming: { buffer, gaps, abr: { autoSwitchBitrate: { video: false } }, text: { defaultEnabled: false } } });
      dash.on('error', ({ error }) => this.errors.push(error.message));
      dash.initialize(video, mpd, true);
    } else {
      video.play().catch((error) => this.errors.push(error.message));
    }
    await this.until(() => video.played.length || video.ended);
  },

  async until(check) {
    for (const end = Date.now() + this.patienceMs; !check(); await new Promise((resolve) => setTimeout(resolve, 10))) {
      if (Date.now() < end && !this.errors.length) continue;
      throw new Error(`not ${check} at ${video.currentTime} of ${video.duration} s with ${JSON.stringify(this.loaded())} ${this.errors}`);
    }
  },

  loaded: () => Array.from(video.buffered, (_, at) => [video.buffered.start(at), video.buffered.end(at)]),
  loadedTo: () => probe.loaded().findLast(([start]) => start <= video.currentTime)?.[1] ?? 0,
  playTo: (time) => probe.until(() => !video.seeking && (video.currentTime >= time || video.ended)),

  // The time of the picture on the screen, and its ten bright or dark columns as a number.
  picture() {
    const [frame, canvas] = [new VideoFrame(video), (this.canvas ??= new OffscreenCanvas(10, 1).getContext('2d'))];
    const time = frame.timestamp / 1e6;
    canvas.drawImage(frame, 0, 0, 10, 1);
    frame.close();
    const reds = canvas.getImageData(0, 0, 10, 1).data.filter((_, at) => at % 4 === 0);
    return { time, number: reds.reduce((sum, red, at) => sum + ((red > 128) << at), 0) };
  },

  // The last 0.34 s of sound, at 48 kHz.
  sound() {
    if (!this.ear) {
      const context = new AudioContext({ sampleRate: 48_000 });
      this.ear = new AnalyserNode(context, { fftSize: 16_384 });
      context.createMediaElementSource(video).connect(this.ear).connect(context.destination);
    }
    const samples = new Float32Array(this.ear.fftSize);
    this.ear.getFloatTimeDomainData(samples);
    return samples;
  },

  hears(hertz) {
    const samples = this.sound();
    const periods = samples.filter((sample, at) => sample > 0 && samples[at - 1] <= 0).length;
    return Math.abs((periods * 48_000) / samples.length - hertz) < 20;
  },

  // By how many ms the beep of each second follows its flash. A flash counts only if the frame before it was seen too.
  async soundDelayMs() {
    const [flashes, beeps] = [[], []];
    let before;
    await this.until(() => {
      if (video.readyState < video.HAVE_FUTURE_DATA) return false;
      const [now, samples, picture] = [video.currentTime, this.sound(), this.picture()];
      const onset = samples.findIndex((sample) => Math.abs(sample) > 0.1);
      if (onset > 1000 && flashes.length) beeps.push(now - (samples.length - onset) / 48_000);
      if (picture.number && before?.number === 0 && picture.time - before.time < 0.05) flashes.push(picture.time);
      before = picture;
      return flashes.length >= 3 && beeps.length >= 60;
    });
    const delays = beeps.map((beep) => beep - flashes[0]).map((delay) => delay - Math.round(delay));
    return Math.round(1000 * delays.sort((a, b) => a - b)[delays.length >> 1]);
  },
};

// catches the player of the page before it loads anything
Object.defineProperty(HTMLVideoElement.prototype, 'hls', {
  get: () => probe.hls,
  set(hls) {
    probe.hls = hls;
    hls.config.maxMaxBufferLength = probe.bufferSeconds;
    hls.on(Hls.Events.ERROR, (_, { fatal, details }) => fatal && probe.errors.push(details));
  },
});

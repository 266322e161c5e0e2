// For the benchmark of encoding: how long a viewer waits on the page of a video.
//
//     node waits.js URL SECONDS PLACE...
//
// It plays from the start and then from each place, for that many seconds each, and prints JSON.
import { launch } from './players.js';

const [url, seconds, ...places] = process.argv.slice(2);

/**
 * Runs in the page.
 *
 * @param {HTMLVideoElement} video
 * @param {number[]} arguments The place, and how long to play. The wait at 0 includes loading the page.
 */
async function playFrom(video, [place, seconds]) {
  const began = place === 0 ? 0 : performance.now();
  const event = (name) => new Promise((resolve) => video.addEventListener(name, resolve, { once: true }));
  if (place === 0) {
    while (!video.hls?.media) await new Promise(requestAnimationFrame);
    await video.play();
  } else {
    video.currentTime = place;
    await event('seeked');
  }
  const waitMs = performance.now() - began;

  let stalls = 0;
  const count = () => { stalls += 1; };
  video.addEventListener('waiting', count);
  while (video.currentTime < place + seconds) await event('timeupdate');
  video.removeEventListener('waiting', count);
  return { wait_ms: waitMs, stalls, lines: video.videoHeight };
}

const browser = await launch();
const page = await browser.newPage({ viewport: { width: 480, height: 360 } });
// A viewer comes from the library, with a browser that is running.
await page.goto(new URL('/', url).href);
// The viewer presses play as soon as there is a player, and does not wait for the poster.
await page.goto(`${url}?t=0`, { waitUntil: 'domcontentloaded' });

const results = [];
for (const place of [0, ...places]) {
  results.push(await page.locator('video').evaluate(playFrom, [Number(place), Number(seconds)]));
}
console.log(JSON.stringify(results));
await browser.close();

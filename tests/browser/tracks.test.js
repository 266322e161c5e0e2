// What the page makes of the titles and flags of tracks, of chapters, and of subtitles that it cannot show.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Node, folder, remux } from './nodes.js';
import { choose, menu, scenario, visit, watch } from './players.js';

/** @typedef {import('playwright-core').Page} Page */

const SECONDS = 4;
const PICTURE = `-f lavfi -i testsrc2=s=64x36:r=5:d=${SECONDS}`;
const CODECS = '-c:v libx264 -preset ultrafast -pix_fmt yuv420p -g 5 -c:a aac -aac_coder fast';

/** @param {number} hertz */
const tone = (hertz) => `-f lavfi -i sine=${hertz}:r=16000:d=${SECONDS}`;

/**
 * Writes subtitles with one cue that lasts for the whole clip.
 *
 * @param {string} name
 * @param {string} text
 */
const writeSubtitles = (name, text) => writeFileSync(join(folder, name), `1\n00:00:00,000 --> 00:00:0${SECONDS},000\n${text}\n`);

/** PGS, as on a Blu-ray: a white bar for three seconds. ffmpeg has no encoder for it. */
function bitmapSubtitles() {
  const segment = (seconds, type, hex) => {
    const body = Buffer.from(hex.replaceAll(' ', ''), 'hex');
    const header = Buffer.alloc(13);
    header.write('PG');
    header.writeUInt32BE(seconds * 90_000, 2);
    header.writeUInt8(type, 10);
    header.writeUInt16BE(body.length, 11);
    return Buffer.concat([header, body]);
  };
  const [PALETTE, OBJECT, COMPOSITION, WINDOW, END] = [0x14, 0x15, 0x16, 0x17, 0x80];
  const area = '01 00 000c 0018 0028 0008';

  return Buffer.concat([
    segment(0, COMPOSITION, '0040 0024 10 0000 80 00 00 01 0000 00 00 000c 0018'),
    segment(0, WINDOW, area),
    segment(0, PALETTE, '00 00 01 eb 80 80 ff'),
    segment(0, OBJECT, `0000 00 c0 00002c 0028 0008 ${'00a8010000'.repeat(8)}`),
    segment(0, END, ''),
    segment(3, COMPOSITION, '0040 0024 10 0001 00 00 00 00'),
    segment(3, WINDOW, area),
    segment(3, END, ''),
  ]);
}

/**
 * Runs `body` with a page that plays the video again and again, so that a busy machine misses nothing.
 *
 * @param {Node} node
 * @param {string} file
 * @param {(page: Page) => Promise<void>} body
 */
const uploadAndLoop = async (node, file, body) => watch('hls.js', node, await node.upload(file), async (page) => {
  await page.evaluate(() => {
    video.loop = true;
    return video.play();
  });
  await body(page);
});

/**
 * @param {Page} page
 * @param {string} name
 */
async function optionsOf(page, name) {
  const found = await menu(page, name);
  await found.waitFor();
  return found.getByRole('menuitemradio').allTextContents();
}

/**
 * @param {Page} page
 * @param {number} hertz
 */
const hear = (page, hertz) => page.evaluate((hertz) => probe.until(() => probe.hears(hertz)), hertz);

/**
 * Waits until these cues, and no others, are on the screen.
 *
 * @param {Page} page
 * @param {string[]} texts
 */
const see = (page, texts) => page.evaluate((texts) => {
  const showing = () => [...video.textTracks].filter((track) => track.mode === 'showing');
  const shown = () => showing().flatMap((track) => [...track.activeCues]).map((cue) => cue.text);
  return probe.until(() => shown().join() === texts.join()).catch((error) => {
    throw new Error(`${JSON.stringify(shown())} is shown instead of ${JSON.stringify(texts)}: ${error.message}`);
  });
}, texts);

scenario('tracks and chapters on the page', { concurrency: 2 }, async (t) => {
  const node = await Node.create();
  const checks = [];
  const check = (name, body) => checks.push(t.test(name, body));

  check('the default audio plays, although the commentary comes first', async () => {
    const file = await remux('commentary.mkv', `${PICTURE} ${tone(300)} ${tone(900)} -map 0 -map 1 -map 2 ${CODECS}
      -metadata:s:a language=eng -metadata:s:a:0 title=Commentary -metadata:s:a:1 title=Film
      -disposition:a:0 comment -disposition:a:1 default`);

    await uploadAndLoop(node, file, async (page) => {
      assert.deepEqual(await optionsOf(page, 'Audio'), ['English, Film', 'English, Commentary']);
      await hear(page, 900);

      await choose(page, 'Audio', 'English, Commentary');
      await hear(page, 300);
    });
  });

  check('the names of subtitle files say forced and SDH, and the forced cue shows by itself', async () => {
    const file = await remux('flags.mp4', `${PICTURE} ${tone(900)} ${CODECS} -metadata:s:a language=eng`);
    for (const ending of ['en', 'en.forced', 'en.sdh']) writeSubtitles(`flags.${ending}.srt`, `This is ${ending}`);

    await uploadAndLoop(node, file, async (page) => {
      assert.deepEqual(await optionsOf(page, 'Subtitles'), ['Off', 'English', 'English, SDH', 'English, Forced']);
      await see(page, ['This is en.forced']);

      await choose(page, 'Subtitles', 'English, SDH');
      await see(page, ['This is en.sdh']);
    });
  });

  check('forced subtitles show only with the audio of their language', async () => {
    writeSubtitles('signs.srt', 'Ausgang');
    const file = await remux('dubbed.mkv', `${PICTURE} ${tone(900)} ${tone(300)} -i signs.srt -map 0 -map 1 -map 2 -map 3 ${CODECS}
      -c:s srt -metadata:s:a:0 language=eng -metadata:s:a:1 language=ger -metadata:s:s language=ger
      -disposition:a:0 default -disposition:a:1 0 -disposition:s forced`);

    await uploadAndLoop(node, file, async (page) => {
      await hear(page, 900);
      const isAnyShowing = await page.evaluate(() => [...video.textTracks].some((track) => track.mode === 'showing'));
      assert(!isAnyShowing, 'German subtitles show with English audio');

      await choose(page, 'Audio', 'German');
      await hear(page, 300);
      await see(page, ['Ausgang']);

      await choose(page, 'Audio', 'English');
      await see(page, []);
    });
  });

  check('a title with quotes and markup stays text', async () => {
    const file = await remux('markup.mkv', `${PICTURE} ${tone(900)} ${tone(300)} -map 0 -map 1 -map 2 ${CODECS}
      -metadata:s:a language=eng -metadata:s:a:0 title=Film -metadata:s:a:1 title="Q&A"<b>live</b>
      -disposition:a:0 default -disposition:a:1 0`);
    const label = "English, 'Q&A'<b>live</b>";

    await uploadAndLoop(node, file, async (page) => {
      assert.deepEqual(await optionsOf(page, 'Audio'), ['English, Film', label]);
      assert.equal(await page.locator('b', { hasText: 'live' }).count(), 0, 'the title has become markup');

      await choose(page, 'Audio', label);
      await hear(page, 300);
    });
  });

  check('choosing a chapter seeks to it', async () => {
    const long = 'Departure '.repeat(11).trim();
    const chapter = (start, end, title) => `[CHAPTER]\nTIMEBASE=1/1\nSTART=${start}\nEND=${end}\ntitle=${title}\n`;
    writeFileSync(join(folder, 'chapters.txt'), `;FFMETADATA1\n${chapter(0, 2, 'Arrival')}${chapter(2, SECONDS, long)}`);
    const file = await remux('chapters.mp4', `${PICTURE} ${tone(900)} -i chapters.txt -map_chapters 2 ${CODECS}`);

    await watch('hls.js', node, await node.upload(file), async (page) => {
      assert.deepEqual(await optionsOf(page, 'Chapter'), ['0:00 Arrival', `0:02 ${long}`]);
      assert(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), 'the menu is wider than the page');

      // While it is paused, only the menu can move it.
      await page.evaluate(() => {
        video.pause();
        video.currentTime = 1;
        return probe.until(() => !video.seeking);
      });
      for (const [option, start] of [[`0:02 ${long}`, 2], ['0:00 Arrival', 0]]) {
        await choose(page, 'Chapter', option);
        await page.evaluate((start) => probe.until(() => !video.seeking && Math.abs(video.currentTime - start) < 0.25), start);
      }
    });
  });

  check('the page says that mpv shows bitmap subtitles', async () => {
    writeFileSync(join(folder, 'bar.sup'), bitmapSubtitles());
    const id = await node.upload(await remux('bitmaps.mkv', `${PICTURE} ${tone(900)} -i bar.sup -map 0 -map 1 -map 2 ${CODECS}
      -c:s copy -metadata:s:s language=eng`));

    await visit({}, async (page) => {
      await page.goto(`${node.url}/watch/${id}`);
      const notes = await page.locator('p.note:visible').allTextContents();
      assert(notes.some((note) => note.includes('bitmap subtitles') && note.includes('mpv')), `the notes are ${JSON.stringify(notes)}`);
    });
  });

  await Promise.all(checks);
});

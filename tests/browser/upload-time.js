// For the benchmark of files: how long the Upload page takes for the videos of a folder.
//
//     node upload-time.js URL FOLDER
//
// It prints the seconds from the click until every video is ready.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { launch } from './players.js';

const [url, folder] = process.argv.slice(2);
const files = readdirSync(folder).map((name) => join(folder, name));

/**
 * Runs in the page.
 *
 * @param {HTMLButtonElement} button
 * @param {number} count
 */
async function upload(button, count) {
  const ended = () => document.querySelectorAll('#transfers > li[data-outcome]').length;
  const began = performance.now();
  button.click();
  while (ended() < count) await new Promise((resolve) => setTimeout(resolve, 5));

  const failed = document.querySelector('#transfers > li[data-outcome=failed]');
  if (failed) throw new Error(failed.textContent);
  return (performance.now() - began) / 1000;
}

const browser = await launch();
const page = await browser.newPage();
await page.goto(url);
await page.locator('#drop.ready input[type=file]').first().setInputFiles(files);
console.log(await page.locator('#upload button.primary:enabled').evaluate(upload, files.length));
await browser.close();

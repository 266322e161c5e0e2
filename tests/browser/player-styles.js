// Prints the hashes of the style elements that the controls of the player create, for the Content-Security-Policy:
//
//   node tests/browser/player-styles.js URL-OF-A-VIDEO-PAGE > vsd/gateway/src/assets/vendor/media-chrome.styles
import { createHash } from 'node:crypto';
import { launch } from './players.js';

const browser = await launch();
const page = await browser.newPage({ bypassCSP: true });
await page.goto(process.argv[2], { waitUntil: 'networkidle' });
const styles = await page.locator('style').evaluateAll((all) => all.map((style) => style.textContent));
await browser.close();

const hashes = styles.map((text) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`);
console.log([...new Set(hashes)].sort().join('\n'));

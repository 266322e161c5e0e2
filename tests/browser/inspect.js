// What every page must keep to: axe-core in both themes, the width of the screen, and no words of the terminal.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { inRepo } from './nodes.js';

/** @typedef {import('playwright-core').Page} Page */

const AXE = readFileSync(inRepo('tests/browser/node_modules/axe-core/axe.min.js'), 'utf8');
const FOR_TERMINALS = /vsctl|VS-E|`|\b[0-9a-f]{8}\b|replicate\(/;

/**
 * Waits for the page with this heading, and checks what every page must keep to.
 *
 * @param {Page} page
 * @param {string} heading
 */
export async function inspect(page, heading) {
  await page.getByRole('heading', { name: heading, level: 1 }).waitFor();
  await page.waitForLoadState();
  await page.evaluate(AXE);

  for (const [colorScheme, runOnly] of [['dark', ['color-contrast', 'link-in-text-block']], ['light', undefined]]) {
    await page.emulateMedia({ colorScheme });
    const found = await page.evaluate(async (runOnly) => {
      const { violations } = await axe.run({ runOnly, preload: false, resultTypes: ['violations'] });
      return violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
    }, runOnly);
    assert.deepEqual(found, [], `${heading}, ${colorScheme}`);
  }
  assert.doesNotMatch(await page.locator('body').innerText(), FOR_TERMINALS);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), page.viewportSize().width, `the width of ${heading}`);
}

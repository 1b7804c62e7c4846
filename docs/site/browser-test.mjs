/**
 * Opens the built site in Chromium at a width of 1280 px. No code block of the guide may be cut off, and each picture must load, follow the
 * site's switch between light and dark, and keep its labels apart and inside their boxes. The front page must show its command and
 * its code on the first screen, also of a phone. It writes screenshots into `results/site`.
 */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';
import { preview } from 'vite';

const site = import.meta.dirname;
const root = join(site, '../..');
const executablePath = ['chromium', 'google-chrome', 'chromium-browser']
  .flatMap((name) => (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, name)))
  .find((file) => existsSync(file));
if (executablePath === undefined) {
  process.stdout.write('browser test: NOT RUN; put chromium or google-chrome on the PATH\n');
  process.exit(process.env.CI ? 1 : 0);
}

const problems = [];
const pictures = globSync('docs/pictures/*.svg', { cwd: root });
const manual = globSync('docs/{guide,concepts,how-to,reference}/*.md', { cwd: root });
const guide = ['index.md', ...manual.filter((file) => file.startsWith('docs/guide/'))];
const server = await preview({ root: site, logLevel: 'error', preview: { host: '127.0.0.1', port: 0 } });
const [origin] = server.resolvedUrls.local;
const args = ['--disable-gpu', '--disable-quic', '--disable-sync'];
const browser = await chromium.launch({ executablePath, args });
let blocks = 0;
try {
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
  await page.route(
    (url) => !url.href.startsWith(origin),
    (route) => {
      problems.push(`the site loads ${route.request().url()}`);
      return route.abort();
    },
  );
  for (const file of guide) await checkWidth(page, file);
  for (const file of ['index.md', 'docs/reference/context.md']) await photograph(page, file);
  for (const picture of pictures) {
    await checkLabels(page, picture);
    await checkThemes(page, picture);
  }
  await checkFirstScreen(page, 'wide', { width: 1280, height: 800 });
  await checkFirstScreen(page, 'narrow', { width: 390, height: 844 });
} finally {
  await browser.close();
  await server.close();
}
if (blocks === 0 || pictures.length === 0) problems.push('the test found no code blocks or no pictures');
const summary = `browser test: ${blocks} code blocks, ${pictures.length} pictures, ${problems.length} problems`;
process.stdout.write(`${[...problems, summary].join('\n')}\n`);
process.exitCode = problems.length === 0 ? 0 : 1;

async function open(page, file) {
  await page.goto(origin + file.replace(/\.md$/, '.html'));
  await page.waitForFunction(
    () => '__vue_app__' in document.querySelector('#app') && document.fonts.status === 'loaded',
  );
}

async function checkWidth(page, file) {
  await open(page, file);
  const found = await page.$$eval('.vp-doc pre', (all) =>
    all.map((pre) => ({
      hidden: Math.max(pre.scrollWidth - pre.clientWidth, pre.getBoundingClientRect().right - innerWidth),
      longest: pre.textContent.split('\n').reduce((a, b) => (b.length > a.length ? b : a)),
    })),
  );
  blocks += found.length;
  for (const { hidden, longest } of found) {
    if (hidden > 0) problems.push(`${file}: ${hidden} px of a code block are cut off; break this line: ${longest}`);
  }
}

/** The first two screens of a page, for a person to look at. */
async function photograph(page, file) {
  await open(page, file);
  const path = join(root, 'results/site', basename(file).replace('.md', '.png'));
  await page.screenshot({ path, fullPage: true, clip: { x: 0, y: 0, width: 1280, height: 1800 } });
}

async function checkFirstScreen(page, name, size) {
  await page.setViewportSize(size);
  await open(page, 'index.md');
  await page.screenshot({ path: join(root, `results/site/front-${name}.png`) });
  for (const line of ['.language-sh .line', '.language-ts .line >> nth=9']) {
    const { y, height } = await page.locator(line).boundingBox();
    if (y + height > size.height) problems.push(`index.md: ${line} is below the first ${name} screen`);
  }
}

async function checkLabels(page, picture) {
  await page.goto('about:blank');
  await page.setContent(readFileSync(join(root, picture), 'utf8'));
  const misplaced = await page.evaluate(() => {
    const meet = (a, b) => a.left < b.right && b.left < a.right && a.top + 2 < b.bottom && b.top + 2 < a.bottom;
    const holds = (a, b) => a.left <= b.left && b.right <= a.right && a.top <= b.top && b.bottom <= a.bottom;
    const boxes = (name) => [...document.querySelectorAll(name)].map((one) => [one, one.getBoundingClientRect()]);
    const [[, frame], ...rectangles] = boxes('rect');
    const labels = boxes('text');
    return labels
      .filter(
        ([label, box]) =>
          !holds(frame, box) ||
          rectangles.some(([, other]) => meet(other, box) && !holds(other, box)) ||
          labels.some(([another, other]) => another !== label && meet(other, box)),
      )
      .map(([label]) => label.textContent);
  });
  for (const label of misplaced) problems.push(`${picture}: "${label}" crosses an edge or another label`);
}

async function checkThemes(page, picture) {
  const name = basename(picture);
  const shown = manual.flatMap((file) => {
    const line = readFileSync(join(root, file), 'utf8')
      .split('\n')
      .find((text) => text.startsWith('![') && text.endsWith(`/${name})`));
    return line === undefined ? [] : [{ file, alt: line.slice(2, line.lastIndexOf(']')) }];
  });
  if (shown.length === 0) problems.push(`${picture}: no page shows it`);
  for (const { file, alt } of shown) {
    await open(page, file);
    const image = page.getByAltText(alt);
    await image.evaluate((element) => element.decode());
    for (const theme of ['light', 'dark']) {
      const png = await image.screenshot({ path: join(root, 'results/site', name.replace('.svg', `-${theme}.png`)) });
      const actual = (await page.evaluate(brightnessOf, [...png])) > 128 ? 'light' : 'dark';
      if (actual !== theme) problems.push(`${file}: ${name} is ${actual} in the ${theme} theme`);
      await page.locator('.VPNavBarAppearance button').click();
    }
  }
}

/** The mean of an image's colour channels, from 0 to 255. It runs in the browser. */
async function brightnessOf(png) {
  const bitmap = await createImageBitmap(new Blob([new Uint8Array(png)]));
  const canvas = new OffscreenCanvas(bitmap.width, bitmap.height).getContext('2d');
  canvas.drawImage(bitmap, 0, 0);
  const channels = canvas.getImageData(0, 0, bitmap.width, bitmap.height).data.filter((_, index) => index % 4 !== 3);
  return channels.reduce((sum, value) => sum + value, 0) / channels.length;
}

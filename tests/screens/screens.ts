/**
 * Pictures of every screen and state, in three sizes, light and dark, for people to look at:
 * `npm run screens -- [--only PATTERN] [--sizes 1280x800,…] [--out FOLDER]`.
 * The smallest size uses touch. A long screen also gets full-length pictures, `NAME-whole-…`.
 * With `--guide`, it replaces the manual's pictures instead, and `--only` selects among those.
 */
import assert from 'node:assert/strict'
import { mkdir } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import type { Page } from 'playwright-core'
import { withoutStoredPositions } from '../kit/browser/intercept.ts'
import { guidePictures } from './guide.ts'
import { openStages, type Stage } from './nodes.ts'
import type { Scene } from './scene.ts'
import { scenes } from './scenes.ts'

const themes = ['light', 'dark'] as const
const phone = 390
/** For a scene to come about, in milliseconds. */
const timeoutMs = 15_000
/** A screen is no longer than that in a picture, in pixels. */
const tallest = 3000

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    sizes: { type: 'string', default: '1440x900,1024x700,390x844' },
    out: { type: 'string', default: 'screens' },
    guide: { type: 'boolean', default: false },
  },
})
const sizes = values.sizes.split(',').map((size) => {
  const [, width, height] = /^(\d+)x(\d+)$/.exec(size) ?? []
  if (!width) throw new Error(`--sizes takes sizes such as 1280x800, not “${size}”.`)
  return { width: Number(width), height: Number(height) }
})
const out = values.guide ? join(import.meta.dirname, '../../resources/pictures') : resolve(values.out)
await mkdir(out, { recursive: true })
const all: (Scene & { file?: string })[] = values.guide
  ? Object.entries(guidePictures).map(([file, name]) => ({
      ...(scenes.find((one) => one.name === name) ?? assert.fail(name)),
      file,
    }))
  : [...scenes]
const chosen = all.filter(({ name, file = name }) => new RegExp(values.only).test(file))
await using stages = await openStages()
let failed = 0
for (const scene of chosen) {
  const stage = await stages.get(scene.node)
  try {
    await play(scene, stage, scene.file)
  } catch (error) {
    failed++
    console.error(`${scene.name}: ${error instanceof Error ? error.message : String(error)}`)
  }
}
console.error(`${chosen.length - failed} of ${chosen.length} scenes in ${out}`)
process.exitCode = failed > 0 ? 1 : 0

/** `file` names the one picture that the guide needs. */
async function play(scene: Scene, stage: Stage, file: string | undefined): Promise<void> {
  const page = await open(scene, stage)
  await withoutStoredPositions(page)
  const wrong: string[] = []
  page.on('pageerror', (error) => wrong.push(error.message))
  page.on('console', (message) => {
    if (message.type() === 'error' && !message.text().startsWith('Failed to load resource')) wrong.push(message.text())
  })
  const devtools = await page.context().newCDPSession(page)
  for (const size of file ? [{ width: file.startsWith('phone') ? phone : 1280, height: 800 }] : sizes) {
    await page.setViewportSize(size)
    await devtools.send('Emulation.setTouchEmulationEnabled', { enabled: size.width === phone })
    await scene.play(page, stage)
    // Devices that came for another scene are news on every page, also behind a window that lets nobody press there.
    const news = page.locator('#main > [role="status"] button')
    if (scene.name !== 'device-news' && (await news.isVisible())) await news.dispatchEvent('click')
    await (file ? shoot(page, file, 'light') : take(page, `${scene.name}-${size.width}`))
    const height = scene.whole && !file ? await below(page) : 0
    if (height > 0) {
      await page.setViewportSize({ ...size, height: Math.min(size.height + height, tallest) })
      await take(page, `${scene.name}-whole-${size.width}`)
    }
  }
  await scene.after?.(page, stage)
  await page.close()
  if (wrong.length > 0 && !scene.faulty) throw new Error(wrong.join('\n'))
}

async function take(page: Page, name: string): Promise<void> {
  for (const theme of themes) await shoot(page, `${name}-${theme}`, theme)
}

async function shoot(page: Page, file: string, colorScheme: (typeof themes)[number]): Promise<void> {
  await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
  await page.waitForTimeout(300) // what a phone would have painted by now, on a busy machine too
  await page.screenshot({ path: join(out, `${file}.png`) })
}

/** How much there is below the edge, in pixels. */
async function below(page: Page): Promise<number> {
  return await page.locator('#main').evaluate((main) => main.scrollHeight - main.clientHeight)
}

async function open(scene: Scene, { context, ...others }: Stage): Promise<Page> {
  const own = scene.browser ? others[scene.browser]() : context
  const page = await (await own).newPage()
  page.setDefaultTimeout(timeoutMs)
  const preferences = JSON.stringify({ welcomed: true, devicesSeen: Number.MAX_SAFE_INTEGER, ...scene.preferences })
  // Frames without storage are not asked.
  await page.addInitScript((text) => window === window.top && localStorage.setItem('preferences', text), preferences)
  return page
}

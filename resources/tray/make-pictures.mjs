// @ts-check
// Generates a tray icon per state from renderer/public/icon.svg: an outlined version for any panel colour and a macOS
// template. The output is committed. Usage: node make-pictures.mjs
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { launchChromium } from '../../tests/kit/browser/chromium.ts'

const folder = import.meta.dirname
const sign = /<path d="([^"]+)"/.exec(readFileSync(join(folder, '../../renderer/public/icon.svg'), 'utf8'))?.[1]
if (!sign) throw new Error('icon.svg has no <path> element.')

/** Status badges for the logo's lower right corner, on a 64×64 grid. */
const marks = {
  on: '',
  syncing:
    '<path d="M38 47a11 11 0 0 1 19-7m1-6v7h-7M60 49a11 11 0 0 1-19 7m-1 6v-7h7" fill="none" stroke-width="4.5" stroke-linecap="round" stroke-linejoin="round"/>',
  trouble: '<path d="M49 36v12" stroke-width="7" stroke-linecap="round"/><circle cx="49" cy="58" r="4" stroke="none"/>',
  locked:
    '<rect x="38" y="46" width="23" height="16" rx="3" stroke="none"/><path d="M42.500 46v-4.500a7 7 0 0 1 14 0v4.500" fill="none" stroke-width="4.500"/>',
  paused: '<path d="M43 38v22M55 38v22" stroke-width="7" stroke-linecap="round"/>',
}
const outline = `<filter id="o" filterUnits="userSpaceOnUse"><feGaussianBlur in="SourceAlpha" stdDeviation="2.2"/>
<feComponentTransfer result="wider"><feFuncA type="linear" slope="9"/></feComponentTransfer>
<feMerge><feMergeNode in="wider"/><feMergeNode in="SourceGraphic"/></feMerge></filter>`
/** @param {string} mark @param {{ box: string, paint: string }} variant */
const drawn = (mark, { box, paint }) => `<svg xmlns="http://www.w3.org/2000/svg" viewBox="${box}">${outline}
<mask id="m"><rect width="64" height="64" fill="#fff"/>${mark && '<circle cx="50" cy="50" r="19" fill="#000"/>'}</mask>
<g ${paint}><g mask="url(#m)"><path transform="translate(-23 -20) scale(1.7)" d="${sign}" fill="none" stroke-width="6" stroke-linecap="round" stroke-linejoin="round"/></g>${mark}</g></svg>`

const variants = {
  outlined: { size: 32, box: '-2 -1 68 68', paint: 'fill="#fff" stroke="#fff" filter="url(#o)"' },
  template: { size: 36, box: '0 0 64 64', paint: 'fill="#000" stroke="#000"' },
}
const browser = await launchChromium()
const page = await browser.newPage()
for (const [state, mark] of Object.entries(marks))
  for (const [variant, { size, ...look }] of Object.entries(variants)) {
    await page.setViewportSize({ width: size, height: size })
    await page.setContent(`<style>*{margin:0}svg{display:block;width:${size}px;height:${size}px}</style>${drawn(mark, look)}`)
    writeFileSync(join(folder, `${state}-${variant}.png`), await page.screenshot({ omitBackground: true }))
  }
await browser.close()

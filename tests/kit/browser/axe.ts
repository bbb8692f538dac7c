/** A page's axe violations, with the details needed to fix them. */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { AxeResults } from 'axe-core'
import type { Page } from 'playwright-core'
import { reducedMotion } from './chromium.ts'

const source = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')

export type Scheme = 'light' | 'dark'

const tags = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice']
/** The rules under these tags that check colours. */
const ofColours = ['color-contrast', 'link-in-text-block']
interface Axe {
  run(where: Document, how: object): Promise<AxeResults>
}

/**
 * All violations in the light and dark schemes, such as “dark: color-contrast: .row > small”. The second scheme is checked
 * only against the colour rules, because nothing else differs.
 */
export async function axeFindings(page: Page, schemes: readonly Scheme[] = ['light', 'dark']): Promise<string[]> {
  const findings: string[] = []
  for (const colorScheme of schemes) {
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
    // Colours in mid-transition belong to neither scheme.
    await page.evaluate(async () => {
      const moving = document.getAnimations().filter((animation) => animation instanceof CSSTransition)
      await Promise.allSettled(moving.map((animation) => animation.finished))
    })
    // The page's content policy forbids a script element, but not evaluation by the debugger.
    if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(source)
    const violations = await page.evaluate(
      async (runOnly) => {
        const { axe } = globalThis as unknown as { axe: Axe }
        const found = await axe.run(document, { resultTypes: ['violations'], runOnly })
        return found.violations.map(({ id, nodes }) => ({ id, targets: nodes.map(({ target }) => target.join(' ')) }))
      },
      colorScheme === schemes[0] ? { type: 'tag', values: tags } : { type: 'rule', values: ofColours },
    )
    for (const { id, targets } of violations) for (const target of targets) findings.push(`${colorScheme}: ${id}: ${target}`)
  }
  await page.emulateMedia({ colorScheme: 'light', reducedMotion })
  return findings
}

/** Uses a window while the node works, and records the long tasks on its main thread. */
import { setTimeout } from 'node:timers/promises'
import type { Page } from 'playwright-core'

/** A task of more than 50 ms (Long Tasks API), and what the person was doing. */
export interface LongTask {
  readonly doing: string
  readonly milliseconds: number
}

const row = 'a[href^="/c/"]'
/** Words that generated exports have. */
const queries = ['what about', 'they would', 'more than', 'which one']

/** The actions, in order. Each fails if the window does not show the expected result. */
const doings: Readonly<Record<string, (page: Page, round: number) => Promise<void>>> = {
  async 'following the import'(page) {
    await click(page, 'nav a[href="/"]')
    await click(page, 'a[href="/import"]')
    await middleOf(page, 'main:has(input[type=file])')
    await setTimeout(3000)
  },
  async 'watching the library grow'(page) {
    await click(page, 'nav a[href="/"]')
    await scroll(page, row, [-100_000])
    await setTimeout(4000)
  },
  async 'scrolling the library'(page) {
    await scroll(page, row, Array(30).fill(120))
  },
  async reading(page) {
    await click(page, row)
    await scroll(page, '[data-unit]', Array(20).fill(120))
    await setTimeout(1000)
  },
  async searching(page, round) {
    const query = queries[round % queries.length] ?? ''
    await click(page, 'button[aria-label="Profile and settings"]')
    await click(page, '[popover] a[href="/search"]')
    await click(page, 'main input')
    await page.keyboard.press('ControlOrMeta+a')
    await page.keyboard.type(query, { delay: 150 })
    await middleOf(page, `[data-results-for="${query}"] a`)
    await setTimeout(1000)
  },
  async 'opening what was found'(page) {
    await click(page, '[data-results-for] a')
    await middleOf(page, '[data-unit]')
    await setTimeout(1000)
  },
}

/** Calls `begin`, and uses the window round by round until the work has `ended`. */
export async function keepUsing(
  page: Page,
  work: { begin(): Promise<unknown>; ended(): Promise<boolean> },
): Promise<{ rounds: number; tasks: LongTask[] }> {
  // Not by a handle: to describe one, Playwright loads a script into the page, in a long task of its own.
  await page.evaluate(() => {
    const durations: number[] = []
    new PerformanceObserver((list) => durations.push(...list.getEntries().map(({ duration }) => duration))).observe({
      type: 'longtask',
    })
    Reflect.set(globalThis, '__longTasks', durations)
  })
  const seen = () => page.evaluate((): number[] => Reflect.get(globalThis, '__longTasks').splice(0))
  const tasks: LongTask[] = []
  await work.begin()
  // The app may change the screen when the work begins.
  await setTimeout(1000)
  for (let round = 0; ; round++) {
    for (const [doing, act] of Object.entries(doings)) {
      await act(page, round)
      for (const milliseconds of await seen()) tasks.push({ doing, milliseconds })
    }
    if (await work.ended()) return { rounds: round + 1, tasks }
  }
}

/** Where the first such element can be pointed at, once there is one. Locators would put long tasks of their own into the page. */
async function middleOf(page: Page, selector: string): Promise<{ x: number; y: number }> {
  for (let look = 0; look < 300; look++) {
    await setTimeout(100)
    const found = await page.evaluate((wanted) => {
      for (const element of document.querySelectorAll(wanted)) {
        const { left, right, top, bottom } = element.getBoundingClientRect()
        const [x, y] = [(left + right) / 2, (Math.max(top, 0) + Math.min(bottom, innerHeight)) / 2]
        if (element.contains(document.elementFromPoint(x, y))) return { x, y }
      }
      return undefined
    }, selector)
    if (found) return found
  }
  throw new Error(`The window does not show ${selector}.`)
}

async function click(page: Page, selector: string): Promise<void> {
  const { x, y } = await middleOf(page, selector)
  // At a hand's pace: pointing, pressing and letting go do not fall into one frame.
  await page.mouse.move(x, y)
  await setTimeout(100)
  await page.mouse.click(x, y, { delay: 60 })
}

/** Turns the wheel over an element, by so many pixels at each step. */
async function scroll(page: Page, selector: string, steps: readonly number[]): Promise<void> {
  const { x, y } = await middleOf(page, selector)
  await page.mouse.move(x, y)
  for (const step of steps) {
    await page.mouse.wheel(0, step)
    await setTimeout(50)
  }
}

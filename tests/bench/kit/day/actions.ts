/** What a person does in the `day` benchmark. Each wait is timed inside the page, until its result is painted. */
import type { Page } from 'playwright-core'
import type { Account } from './account.ts'

/** A person needs at least this long between two actions. */
const PAUSE_MS = 300
const TIMEOUT_MS = 30_000

/** An element that matches a selector, and whose text matches a regular expression. */
type Target = [selector: string, text?: string]
type Step = { open: string } | { click: Target } | { type: string }

export interface Timing {
  /** Its start, in milliseconds of the system's monotonic clock. */
  at: number
  ms: number
  /** The API requests that ended meanwhile. `after` counts from the action's start. */
  requests: { path: string; after: number; ms: number }[]
}

/** Here `at` counts from 1970, because a page cannot read the monotonic clock. */
function timeInPage({ step, until, timeout }: { step: Step; until: Target; timeout: number }): Promise<Timing> {
  const find = ([selector, text = '']: Target) =>
    [...document.querySelectorAll<HTMLElement>(selector)].find((one) => new RegExp(text).test(one.textContent ?? ''))
  if (find(until)) throw new Error(`${until} is there before the action.`)
  performance.clearResourceTimings()
  const started = performance.now()
  const timing = (): Timing => ({
    at: performance.timeOrigin + started,
    ms: performance.now() - started,
    requests: performance
      .getEntriesByType('resource')
      .map(({ name, startTime, duration }) => ({
        path: name.slice(location.origin.length),
        after: startTime - started,
        ms: duration,
      }))
      .filter(({ path }) => path.startsWith('/api/')),
  })
  if ('open' in step) history.pushState(null, '', step.open)
  else if ('click' in step) find(step.click)?.click()
  else document.execCommand('insertText', false, step.type)
  return new Promise((resolve, reject) => {
    function look(): void {
      if (find(until)) requestAnimationFrame(() => resolve(timing()))
      else if (performance.now() - started > timeout)
        reject(new Error(`No ${until} in:\n${document.body.textContent.slice(-1500)}`))
      else requestAnimationFrame(look)
    }
    requestAnimationFrame(look)
  })
}

/** Goes through the day once, in a page that shows the library. Yields each action's name and timing. */
export async function* actions(page: Page, { post, chat, conversation }: Account): AsyncGenerator<[string, Timing]> {
  async function time(step: Step, until: Target): Promise<Timing> {
    await page.waitForTimeout(PAUSE_MS)
    const timing = await page.evaluate(timeInPage, { step, until, timeout: TIMEOUT_MS })
    return { ...timing, at: timing.at - Date.now() + Number(process.hrtime.bigint()) / 1e6 }
  }
  yield ['open the feed', await time({ open: '/feed' }, ['main article[data-post]'])]
  yield ['open a post', await time({ open: `/post/${post}` }, ['main:has(article) form', 'Send'])]
  await page.getByRole('textbox', { name: 'Your reply' }).fill('Count me in')
  yield ['reply', await time({ click: ['main form button', '^Send$'] }, ['main article:not(:has(textarea))', 'Count me in'])]

  yield ['open a chat', await time({ open: `/messages/${chat}` }, ['[role=log]', 'Hello back'])]
  await page.getByRole('textbox', { name: 'Write a message' }).fill('See you there')
  yield ['send a message', await time({ click: ['main button[aria-label=Send]'] }, ['[role=log]', 'See you there'])]

  await time({ open: '/search' }, ['main input:is([type=search], [role=combobox])'])
  await page.locator('main input:is([type=search], [role=combobox])').first().focus()
  // A common and a rare word, which both the library and the posts have.
  yield ['search', await time({ type: 'the 7' }, ['[data-results-for="the 7"] [data-social] a'])]

  await time({ open: `/c/${conversation}` }, ['[data-unit]'])
  const dialog = ':is(dialog, [role=dialog])'
  yield ['preview', await time({ click: ['main button', '^Share$'] }, [dialog, 'Post 0\\.'])]
  await page.getByRole('dialog').getByRole('checkbox', { name: 'Friends', exact: true }).check()
  await page.locator(`${dialog} button:enabled`, { hasText: /^Share$/ }).waitFor()
  yield ['share', await time({ click: [`${dialog} button`, '^Share$'] }, ['a[href^="/shares/"]', '^Manage$'])]
}

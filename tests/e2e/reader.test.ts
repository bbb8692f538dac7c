import type { Browser, BrowserContext, Locator, Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import type { Message } from '../../node-core/contract/content.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { delayRequests, withoutStoredPositions } from '../kit/browser/intercept.ts'
import { writeOwnExport } from '../kit/exports/own-export.ts'
import { newMachine, type Serving } from '../kit/nodes/machine.ts'
import { leaveOut, setUpWith } from '../kit/requires.ts'
import { soak } from '../kit/soak.ts'

const text = (words: string): Message['parts'] => [{ type: 'text', text: words }]
const message = (id: string, parent: string | null, role: Message['role'], words: string, time: number): Message => ({
  id,
  parent,
  role,
  time,
  model: 'model-a',
  parts: text(words),
})

/** A talk with a branch, folded and hidden messages, headings and a bit of everything. */
const bread: Message[] = [
  { ...message('s', null, 'system', 'You are a baker.', 1000), hidden: true },
  message('q', 's', 'user', 'Why does my dough collapse?', 2000),
  message('a1', 'q', 'assistant', 'Use less yeast.', 3000),
  message(
    'a2',
    'q',
    'assistant',
    '# First\n\nLower the **hydration**.\n\n- less water\n- more salt\n\n# Then\n\nBake it, crème brûlée style.',
    4000,
  ),
  { ...message('t1', 'a2', 'tool', '6.3', 5000), folded: true, author: 'scales' },
  { ...message('t2', 't1', 'tool', '6.4', 6000), folded: true, author: 'scales' },
  message('q2', 't2', 'user', 'And the hydration of rye?', 7000),
  message('a3', 'q2', 'assistant', 'Rye takes more.[^1] Hydration of 85 % is usual.\n\n[^1]: It binds water.', 8000),
]
const turns = 834
const long = Array.from({ length: turns * 2 }, (_, n) =>
  message(
    `m${n}`,
    n === 0 ? null : `m${n - 1}`,
    n % 2 === 0 ? 'user' : 'assistant',
    n % 2 === 0
      ? `Question ${n / 2}`
      : `One ${n}.\n\nTwo.\n\n- three\n- four\n\n\`\`\`js\nlet five = ${n}\n\`\`\`\n\nLast words ${n}.`,
    n * 60_000,
  ),
)

let node: Serving
let browser: Browser
let context: BrowserContext
let page: Page
const ids: Record<string, string> = {}
setUpWith('chromium', async (cleanup) => {
  const machine = cleanup.use(await newMachine())
  const unnamed = [message('u', null, 'user', 'What makes a crust\nthin?', 1000)]
  const talks = [
    { key: 'bread', title: 'About bread', created: 1000, current: 'a3', messages: bread },
    { key: 'long', title: 'About long', created: 1000, messages: long },
    { key: 'nothing', title: 'About nothing', created: 1000, messages: [] },
    { key: 'unnamed', created: 1000, messages: unnamed },
  ]
  await machine.done(['import', await writeOwnExport(machine.folder, ...talks)])
  for (const { id, title } of (await machine.done(['list', '--json'])).json().items)
    ids[title?.replace('About ', '') ?? 'unnamed'] = id
  node = await machine.serve()
  browser = cleanup.use(await launchChromium())
  context = await browser.newContext({ viewport: { width: 1440, height: 900 } })
  await context.grantPermissions(['clipboard-read', 'clipboard-write'], { origin: node.origin })
  await withoutStoredPositions(context)
  page = await context.newPage()
  await page.goto(node.link)
  await page.locator('nav').waitFor()
})

const button = (name: string | RegExp): Locator => page.getByRole('button', { name })
const withText = (words: string | RegExp): Locator => page.getByRole('article').filter({ hasText: words })
const open = async (key: string, rest = ''): Promise<void> => {
  await page.goto(`${node.origin}/c/${ids[key]}${rest}`)
  // The loading placeholder shows the title too, but has no menu and takes no keys.
  await button('Conversation options').waitFor()
  await page.getByRole('heading', { level: 1, name: `About ${key}` }).waitFor()
}
/** The id of the unit that holds words. */
const unitOf = async (words: string): Promise<string> => {
  const id = await withText(words).first().getAttribute('id')
  return (id ?? '').replace('unit-', '')
}
const focusedText = (): Promise<string> => page.evaluate(() => document.activeElement?.textContent ?? '')
/** Waits until a look at the page answers `wanted`. */
const eventually = <T>(look: () => Promise<T>, wanted: T): Promise<void> => expect.poll(look).toEqual(wanted)
const status = (): Locator => page.getByRole('search').getByRole('status')
/** Whether an element is where a person sees it. */
const inSight = (words: string): Promise<boolean> =>
  withText(words)
    .first()
    .evaluate((element) => {
      const { top, bottom } = element.getBoundingClientRect()
      return bottom > 60 && top < innerHeight
    })
const scrollTo = (share: number): Promise<void> =>
  page.getByRole('feed').evaluate((feed, at) => {
    const box = feed.parentElement as HTMLElement
    box.scrollTop = at * box.scrollHeight
  }, share)

describe('the conversation reader', () => {
  it('collapses a conversation’s tool messages into “intermediate steps”, and shows hidden messages only on request', async () => {
    await open('bread')
    await withText('Why does my dough').waitFor()
    await expect.poll(() => page.getByText('You are a baker.').count()).toBe(0)
    const fold = button(/2 intermediate steps/)
    await expect.poll(() => page.getByText('6.4').count()).toBe(0)
    await fold.focus()
    await page.keyboard.press('Enter')
    await withText('6.4').first().waitFor()
    await expect.poll(() => fold.evaluate((element) => element === document.activeElement)).toBe(true)
    await button('Conversation options').click()
    await page.getByRole('menuitemcheckbox', { name: 'Show hidden messages' }).click()
    await page.getByText('You are a baker.').waitFor()
  })

  it('explains that an empty conversation has no messages, and shows “Conversation not found” for an unknown id', async () => {
    await open('nothing')
    await page.getByText('The export contains a title but no messages.').waitFor()
    expect(await axeFindings(page)).toEqual([])
    for (const address of ['a'.repeat(26), 'no-address-at-all']) {
      await page.goto(`${node.origin}/c/${address}`)
      await page.getByRole('heading', { name: 'Conversation not found' }).waitFor()
    }
  })

  it('uses the first message’s opening words as the heading of an untitled conversation', async () => {
    await page.goto(`${node.origin}/c/${ids['unnamed']}`)
    await page.getByRole('heading', { level: 1, name: 'What makes a crust thin?' }).waitFor()
  })

  it('still loads a conversation from a reachable node after the browser fires an “offline” event', async () => {
    await open('nothing')
    await page.evaluate(() => dispatchEvent(new Event('offline')))
    await page.locator('[data-conversation]', { hasText: 'About bread' }).click()
    await withText('Why does my dough').waitFor()
  })

  it('passes the axe accessibility checks with the outline panel open and a content block selected', async () => {
    await open('bread')
    await withText('Rye takes more').waitFor()
    await page.getByRole('tab', { name: 'Outline' }).waitFor()
    await withText('Rye takes more').hover()
    await withText('Rye takes more').getByRole('checkbox', { name: 'Select part' }).click()
    expect(await axeFindings(page)).toEqual([])
  })
})

describe('navigation in the conversation reader', () => {
  it('opens at the content block named in the URL, on any branch, and keeps conversation text out of the URL', async () => {
    await open('bread')
    await button('Previous version').click()
    await withText('Use less yeast.').waitFor()
    const unit = await unitOf('Use less yeast.')
    await open('bread', `?unit=${unit}`)
    await withText('Use less yeast.').waitFor()
    await eventually(async () => (await focusedText()).includes('Use less yeast.'), true)
    await expect.poll(() => page.url()).toMatch(/\/c\/[a-z2-7]{26}\?unit=[a-z2-7-]+-0&leaf=[a-z2-7-]+$/)
    await expect.poll(() => page.title()).toBe('VIVIM')
  })

  it('keeps the question at the same screen position when the user switches to another version of the answer', async () => {
    await open('bread')
    const question = withText('Why does my dough')
    await withText('Rye takes more').waitFor()
    const before = await question.boundingBox()
    await button('Previous version').click()
    await withText('Use less yeast.').waitFor()
    await eventually(async () => (await question.boundingBox())?.y, before?.y)
    await expect.poll(() => page.url()).toContain('?leaf=')
    await eventually(async () => (await focusedText()).includes('Use less yeast.'), true)
    await page.keyboard.press('Alt+ArrowRight')
    await withText('Lower the hydration').waitFor()
    await page.getByText('Version 2 of 2').waitFor({ state: 'attached' })
  })

  it('applies keys such as End and ArrowUp, pressed while messages are loading, after the messages arrive', async () => {
    await open('long')
    await withText('Question 0').waitFor()
    const release = await delayRequests(page, /\/units\?/)
    await withText('Question 0').focus()
    for (const key of ['End', 'k', 'ArrowUp']) await page.keyboard.press(key)
    release()
    await eventually(async () => (await focusedText()).includes('threefour'), true)
    await page.keyboard.press('j')
    await eventually(async () => (await focusedText()).includes(`let five = ${turns * 2 - 1}`), true)
  })

  it('highlights the visible question in the outline, and jumps to a question that is clicked there', async () => {
    await open('long')
    const outline = page.getByRole('tabpanel', { name: 'Outline' })
    await eventually(() => outline.locator('[aria-current]').getAttribute('aria-label'), 'Question 0')
    await scrollTo(0.5)
    await expect.poll(() => outline.locator('[aria-current]').getAttribute('aria-label')).toMatch(/^Question (3|4)\d\d$/)
    // The outline is longer than its list: the one after the next stands in it, even where what is read still moves a bit.
    const here = (await outline.locator('[aria-current]').getAttribute('aria-label')) ?? ''
    const chosen = `Question ${Number(here.replace('Question ', '')) + 2}`
    await outline.getByRole('button', { name: chosen, exact: true }).click()
    await eventually(async () => (await focusedText()).includes(chosen), true)
    await eventually(() => outline.locator('[aria-current]').getAttribute('aria-label'), chosen)
  })

  it('keeps the header’s height unchanged while the content at a new scroll position is loading', async () => {
    await open('long')
    await withText('Question 0').waitFor()
    const head = page.locator('[data-text] > [data-head]')
    const height = (await head.boundingBox())?.height
    const release = await delayRequests(page, /\/units\?/)
    await scrollTo(0.6)
    await expect.poll(() => page.getByRole('feed').getAttribute('aria-busy')).toBe('true')
    expect((await head.boundingBox())?.height).toBe(height)
    release()
    await expect.poll(() => page.getByRole('feed').getAttribute('aria-busy')).toBe('false')
    expect((await head.boundingBox())?.height).toBe(height)
  })

  it('restores the scroll position in a conversation of thousands of blocks when the user leaves and goes back', async () => {
    await open('long')
    await withText('Question 0').waitFor()
    await scrollTo(1)
    await withText(`Last words ${turns * 2 - 1}.`).waitFor()
    await expect.poll(() => page.getByRole('article').count()).toBeLessThan(100)
    // Left as soon as there is something to read, while more is on its way. Until rows adjoin, they are being laid out.
    const leave = (share: number) =>
      page.getByRole('feed').evaluate(async (feed, at) => {
        const box = feed.parentElement as HTMLElement
        const before = box.scrollTop
        for (;;) {
          // A place that one has just come back to is held for a moment.
          if (Math.abs(box.scrollTop - before) < box.clientHeight) box.scrollTop = at * box.scrollHeight
          await new Promise(requestAnimationFrame)
          const edge = box.getBoundingClientRect().top
          const places = [...feed.querySelectorAll('[data-index]')].map((row) => {
            const { top, bottom } = (row.parentElement as Element).getBoundingClientRect()
            return { row, top: top - edge, bottom: bottom - edge }
          })
          const seen = places.filter(({ top, bottom }) => bottom > 0 && top < box.clientHeight)
          const adjoin = seen.every(({ top }, n) => n === 0 || Math.abs(top - (seen[n - 1]?.bottom ?? 0)) < 1)
          const first = seen.find(({ row, top }) => row.tagName === 'ARTICLE' && top > 0)
          if (!first || !adjoin || Math.abs(box.scrollTop - before) < box.clientHeight) continue
          document.querySelector<HTMLElement>('a[href="/import"]')?.click()
          return { row: first.row.id, top: first.top }
        }
      }, share)
    const topOf = async (row: string) => {
      const [unit, box] = await Promise.all([
        page.locator(`#${row}`).boundingBox(),
        page.getByRole('group', { name: 'Messages' }).boundingBox(),
      ])
      return unit && box ? unit.y - box.y : Number.NaN
    }
    for (const share of [0.4, 0.1, 0.7]) {
      const { row, top } = await leave(share)
      await page.waitForURL('**/import')
      await page.goBack()
      await page.locator(`#${row}`).waitFor()
      await expect.poll(async () => Math.abs((await topOf(row)) - top)).toBeLessThanOrEqual(2)
    }
  })

  it.for(['stay', 'grow'])('keeps the scroll position after a reload when rows %s, but not on a new visit', async (rows) => {
    // Rows grow when a typeface or a diagram arrives late. By then, the list has stopped correcting its own scrolling.
    if (rows === 'grow')
      await page.addInitScript(() => {
        let frames = 0
        function grow() {
          if (!document.querySelector('article') || ++frames < 15) return requestAnimationFrame(grow)
          const sheet = new CSSStyleSheet()
          sheet.replaceSync('article { padding-bottom: 60px !important }')
          document.adoptedStyleSheets = [sheet]
        }
        if (sessionStorage.getItem('left')) grow()
      })
    await open('long')
    await withText('Question 0').waitFor()
    const list = page.getByRole('group', { name: 'Messages' })
    /** The first unit that begins on the screen, and where in pixels; once everything on the screen is there. */
    const current = () =>
      list.evaluate((box) => {
        const edge = box.getBoundingClientRect()
        const rows = [...box.querySelectorAll('[data-index]')].map((row) => ({ row, at: row.getBoundingClientRect() }))
        const seen = rows.filter(({ at }) => at.bottom > edge.top && at.top < edge.bottom)
        const first = seen.find(({ at }) => at.top >= edge.top)
        if (!first || seen.some(({ row }) => row.tagName !== 'ARTICLE')) return undefined
        return { row: first.row.id, top: first.at.top - edge.top }
      })
    let left: Awaited<ReturnType<typeof current>>
    const isAtSavedPosition = async () => {
      const now = await current()
      return now !== undefined && now.row === left?.row && Math.abs(now.top - left.top) <= 2
    }
    await list.evaluate((box) => {
      box.scrollTop = 0.4 * box.scrollHeight
    })
    await eventually(() => withText('Question 0').count(), 0)
    // Until it comes to rest.
    await eventually(async () => {
      const same = await isAtSavedPosition()
      left = await current()
      return same
    }, true)
    // Where it stood as it went, by the page itself: what is seen a moment before may still move.
    await page.evaluate(() => {
      window.addEventListener('pagehide', () => {
        const box = document.querySelector('[role="feed"]')?.parentElement as HTMLElement
        const edge = box.getBoundingClientRect().top
        const rows = [...box.querySelectorAll('[data-index]')].map(
          (row) => [row.id, row.getBoundingClientRect().top - edge] as const,
        )
        const first = rows.find(([, top]) => top >= 0)
        if (first) sessionStorage.setItem('left', JSON.stringify({ row: first[0], top: first[1] }))
      })
    })
    await page.reload()
    left = await page.evaluate(() => JSON.parse(sessionStorage.getItem('left') ?? ''))
    await page.evaluate(() => sessionStorage.removeItem('left'))
    if (rows === 'grow') await page.waitForFunction(() => document.adoptedStyleSheets.length > 0)
    // Scroll offsets are whole pixels, so a row at the very edge may now begin on its other side.
    const shift = (box: Element, { row, top }) =>
      Math.abs((document.getElementById(row)?.getBoundingClientRect().top ?? 9999) - box.getBoundingClientRect().top - top)
    await eventually(async () => (await current()) !== undefined, true)
    await expect.poll(() => list.evaluate(shift, left)).toBeLessThanOrEqual(2)
    const kept = await page.evaluate(() => JSON.stringify({ ...sessionStorage }))
    expect(kept).toContain(ids['long'])
    expect(kept).not.toMatch(/question|answer|about/i)

    await open('long')
    await withText('Question 0').waitFor()
  })
})

describe('find in conversation', () => {
  it('finds and highlights matches regardless of case and accents, forwards and backwards', async () => {
    await open('bread')
    await withText('Why does').waitFor()
    await page.keyboard.press('Control+f')
    await page.keyboard.type('hydration')
    await eventually(() => status().textContent(), '1 of 3')
    const marked = () => page.evaluate(() => [...(CSS.highlights.get('found-now') ?? [])].map(String).join())
    await eventually(marked, 'hydration')
    await page.keyboard.press('Enter')
    await page.keyboard.press('Enter')
    await eventually(() => status().textContent(), '3 of 3')
    await eventually(marked, 'Hydration')
    await page.keyboard.press('Shift+Enter')
    await eventually(() => status().textContent(), '2 of 3')
    await page.getByRole('search').getByRole('textbox').fill('CREME  brulee')
    await eventually(() => status().textContent(), '1 of 1')
    await eventually(marked, 'crème brûlée')
    await page.keyboard.press('Escape')
    await expect.poll(() => page.getByRole('search').count()).toBe(0)
    await expect.poll(() => page.evaluate(() => CSS.highlights.has('found-now'))).toBe(false)
  })

  it('still opens with Ctrl+F after a footnote was opened and closed', async () => {
    await open('bread')
    await button('Note 1').click()
    await page.getByRole('dialog', { name: 'Note 1' }).waitFor()
    await page.keyboard.press('Escape')
    await page.getByRole('dialog', { name: 'Note 1' }).waitFor({ state: 'hidden' })
    await page.keyboard.press('Control+f')
    await page.getByRole('search').getByRole('textbox').waitFor()
    await page.keyboard.press('Escape')
    await page.getByRole('search').waitFor({ state: 'detached' })
    await page.keyboard.press('F2')
    await page.getByRole('textbox', { name: 'Title' }).waitFor()
    await page.keyboard.press('Escape')
  })

  it('scrolls to a match in a part of a long conversation that has not been rendered yet', async () => {
    await open('long')
    await withText('Question 0').waitFor()
    await page.keyboard.press('Control+f')
    await page.keyboard.type('let five = 1401')
    await eventually(() => status().textContent(), '1 of 1')
    await eventually(() => inSight('let five = 1401'), true)
  })
})

describe('selected content blocks', () => {
  it('are copied as their original Markdown when the user selects them by keyboard and presses Ctrl+C', async () => {
    await open('bread')
    await withText('Why does').waitFor()
    await page.getByRole('group', { name: 'Messages' }).focus()
    for (const key of ['j', 'j', 'x', 'Shift+J', 'Shift+J']) await page.keyboard.press(key)
    await page.getByText('3 selected').waitFor()
    await page.keyboard.press('Control+c')
    const copied = '# First\n\nLower the **hydration**.\n\n- less water\n- more salt\n'
    await eventually(() => page.evaluate(() => navigator.clipboard.readText()), copied)
    await page.keyboard.press('Escape')
    await expect.poll(() => page.getByText('3 selected').count()).toBe(0)
  })

  it('are downloaded as a Markdown file when the user Shift-clicks a range and chooses “Save as a file”', async () => {
    await open('bread')
    const box = (words: string) => withText(words).first().getByRole('checkbox', { name: 'Select part' })
    await withText('Why does').hover()
    await box('Why does').click()
    await box('Lower the').click({ modifiers: ['Shift'] })
    await page.getByText('3 selected').waitFor()
    const [download] = await Promise.all([page.waitForEvent('download'), button('Save as a file').click()])
    expect(download.suggestedFilename()).toBe('About bread.md')
    const bytes = await (await download.createReadStream()).toArray()
    expect(Buffer.concat(bytes).toString()).toBe(
      '# About bread\n\n**You**\n\nWhy does my dough collapse?\n\n**ChatGPT**\n\n# First\n\nLower the **hydration**.\n',
    )
  })
})

describe('annotating and printing in the reader', () => {
  it('keeps a note, a tag and a star after a reload, and lets the user edit and remove annotations', async () => {
    await open('bread')
    await withText('Rye takes more').waitFor()
    await withText('Rye takes more').focus()
    await page.keyboard.press('n')
    await page.getByRole('textbox', { name: 'Your note' }).fill('Try this on Sunday')
    await page.keyboard.press('Control+Enter')
    await withText('Rye takes more').getByText('Try this on Sunday').waitFor()
    await eventually(() => page.evaluate(() => document.activeElement?.tagName), 'ARTICLE')
    await page.keyboard.press('t')
    await page.getByRole('combobox', { name: 'Your tag' }).fill('rye')
    await page.keyboard.press('Enter')
    await page.getByRole('combobox', { name: 'Your tag' }).waitFor({ state: 'detached' })
    await withText('Rye takes more').getByRole('list', { name: 'Tags' }).getByText('rye').waitFor()
    await page.keyboard.press('F2')
    await page.getByRole('textbox', { name: 'Title' }).fill('My bread')
    await page.keyboard.press('Enter')
    await page.getByRole('heading', { level: 1, name: 'My bread' }).waitFor()
    await button(/^Star$/).click()
    await button('Remove star').waitFor()

    await page.reload()
    await withText('Rye takes more').getByText('Try this on Sunday').waitFor()
    await withText('Rye takes more').getByRole('list', { name: 'Tags' }).getByText('rye').waitFor()
    await button('Remove star').waitFor()

    await withText('Rye takes more').getByText('Try this on Sunday').hover()
    await button('Edit this note').click()
    await page.getByRole('textbox', { name: 'Your note' }).fill('Try this on Monday')
    await button('Save').click()
    await withText('Rye takes more').getByText('Try this on Monday').waitFor()
    await button('Delete this note').click()
    await page.getByRole('alertdialog').getByRole('button', { name: 'Delete this note' }).click()
    await eventually(() => page.getByText('Try this on Monday').count(), 0)
    await button('Remove tag “rye”').click()
    await eventually(() => page.getByRole('list', { name: 'Tags' }).count(), 0)

    await page.keyboard.press('F2')
    await button('Restore original title').click()
    await page.getByRole('heading', { level: 1, name: 'About bread' }).waitFor()
  })

  it('leaves focus in a menu that the user opened while a note was still being saved', async () => {
    await open('bread')
    await withText('Rye takes more').focus()
    await page.keyboard.press('n')
    await page.getByRole('textbox', { name: 'Your note' }).fill('Saved slowly')
    const release = await delayRequests(page, /\/api\/v1\/notes/)
    await page.keyboard.press('Control+Enter')
    await withText('Rye takes more')
      .getByRole('button', { name: /^Message options/ })
      .click()
    await page.getByRole('menuitem').first().waitFor()
    release()
    await withText('Rye takes more').getByText('Saved slowly').waitFor()
    await page.getByRole('textbox', { name: 'Your note' }).waitFor({ state: 'detached' })
    expect(await page.getByRole('menu').count()).toBe(1)
    expect(await page.evaluate(() => document.activeElement?.closest('[role="menu"]') !== null)).toBe(true)
    await page.keyboard.press('Escape')
  })

  it('keeps a newly opened tag field open when an earlier note finishes saving', async () => {
    await open('bread')
    await withText('Rye takes more').focus()
    await page.keyboard.press('n')
    await page.getByRole('textbox', { name: 'Your note' }).fill('Saved behind a tag')
    const release = await delayRequests(page, /\/api\/v1\/notes/)
    await page.keyboard.press('Control+Enter')
    await withText('Rye takes more').focus()
    await page.keyboard.press('t')
    const field = page.getByRole('combobox', { name: 'Your tag' })
    await field.fill('meanwhile')
    release()
    await withText('Rye takes more').getByText('Saved behind a tag').waitFor()
    await page.keyboard.press('Enter')
    await withText('Rye takes more').getByRole('list', { name: 'Tags' }).getByText('meanwhile').waitFor()
    await field.waitFor({ state: 'detached' })
  })

  it('adds an “Only the visible content is printed” notice when the browser prints a partly loaded conversation', async () => {
    await open('bread')
    await withText('Rye takes more').waitFor()
    const paper = page.locator('[data-print="ready"]')
    await page.evaluate(() => dispatchEvent(new Event('beforeprint')))
    await expect.poll(() => paper.textContent()).toContain('Rye takes more')
    await page.evaluate(() => dispatchEvent(new Event('afterprint')))
    await paper.waitFor({ state: 'detached' })

    await open('long')
    await withText('Question 0').waitFor()
    await page.evaluate(() => dispatchEvent(new Event('beforeprint')))
    await page.emulateMedia({ media: 'print' })
    await page.getByText('Only the visible content is printed. Choose “Print …” in the conversation’s menu').waitFor()
    await page.emulateMedia({ media: null })
    await page.evaluate(() => dispatchEvent(new Event('afterprint')))
    await page.getByText('Only the visible content').waitFor({ state: 'detached' })
  })

  it('prints the whole of a long conversation when the user presses Ctrl+P before its messages have loaded', async (test) => {
    if (!soak) leaveOut(test, 'runs in the soak suite')
    const messages = Promise.withResolvers<void>()
    await page.route(/\/units(\?|$)/, (route) => messages.promise.then(() => route.continue()))
    await page.goto(`${node.origin}/c/${ids['long']}`)
    await button('Conversation options').waitFor()
    await page.evaluate(() => {
      const words = ['Question 0', 'let five = 833', 'Question 833']
      window.print = () => {
        const paper = document.querySelector('[data-print]')?.textContent ?? ''
        document.body.dataset['printed'] ??= words.filter((some) => paper.includes(some)).join()
      }
    })
    await page.keyboard.press('Control+p')
    messages.resolve()
    expect(await page.locator('body[data-printed]').getAttribute('data-printed')).toBe('Question 0,let five = 833,Question 833')
    await page.evaluate(() => dispatchEvent(new Event('afterprint')))
    await page.locator('[data-print]').waitFor({ state: 'detached' })

    await button('Conversation options').click()
    await page.getByRole('menuitem', { name: 'Delete …' }).click()
    await page.getByRole('alertdialog').getByRole('button', { name: 'Delete' }).click()
    await page.waitForURL(`${node.origin}/`)
    await page.goto(`${node.origin}/c/${ids['long']}`)
    await page.getByRole('heading', { name: 'Conversation not found' }).waitFor()
  })
})

/** Bringing chats in by the page: dropped, chosen, several, a folder; what came of it; the first run; the sample. */
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import type { Locator, Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { passRequests } from '../kit/browser/intercept.ts'
import { goTo } from '../kit/browser/navigate.ts'
import { type SignedInBrowser, signedInBrowser } from '../kit/browser/signed-in.ts'
import { ownExport } from '../kit/exports/own-export.ts'
import { writeExport } from '../kit/exports/written-exports.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { leaveOut, setUpWith } from '../kit/requires.ts'
import { sized, soak } from '../kit/soak.ts'

let here: SignedInBrowser
let page: Page
setUpWith('chromium', async (cleanup) => {
  here = cleanup.use(await signedInBrowser(cleanup.use(await newMachine())))
  page = here.page
})

const heading = (name: string | RegExp): Locator => page.getByRole('heading', { level: 1, name })
const link = (name: string | RegExp): Locator => page.getByRole('link', { name })
const button = (name: string | RegExp): Locator => page.getByRole('button', { name })
const go = async (path: string): Promise<void> => {
  await page.goto(here.node.origin + path)
  await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()
}
/** Chooses files with the button's own chooser. */
async function choose(name: 'Choose files' | 'Choose a folder', paths: string | string[]): Promise<void> {
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button(name).click()])
  await chooser.setFiles(paths)
}
/** The entry of an import that has ended. */
const past = (path: string): Locator => page.getByRole('listitem').filter({ has: link(new RegExp(basename(path))) })
const stored = async (): Promise<{ conversations: number; messages: number }> => {
  const { conversations, messages } = (await here.machine.done(['status', '--json'])).json().status.account
  return { conversations, messages }
}
const broken = (count: number): Promise<Buffer> =>
  ownExport(
    [
      {
        key: 'whole',
        title: 'Whole',
        messages: [{ id: 'm', parent: null, role: 'user', parts: [{ type: 'text', text: 'Hello' }] }],
      },
    ],
    count,
  )

describe('the first-run introduction', () => {
  it('opens the library and is marked as seen in the preferences when the user clicks “Skip the introduction”', async () => {
    await go('/welcome')
    await heading('Welcome to VIVIM').waitFor()
    await button('Skip the introduction').click()
    await page.waitForURL(`${here.node.origin}/`)
    await expect.poll(() => page.evaluate(() => JSON.parse(localStorage.getItem('preferences') ?? '{}').welcomed)).toBe(true)
  })

  it('leads through identity, import and backup setup using only the keyboard', async () => {
    await page.evaluate(() => localStorage.clear())
    await go('/welcome')
    await page.getByRole('textbox').first().fill('Test Café')
    expect(await axeFindings(page)).toEqual([])
    await button('Continue').focus()
    await page.keyboard.press('Enter')
    await link('Import all your chats').press('Enter')
    await heading('Import your chats').waitFor()
    await expect.poll(() => page.evaluate(() => document.activeElement?.textContent)).toBe('Import your chats')
    await button('ChatGPT').focus()
    await page.keyboard.press('Enter')
    await link('Open the ChatGPT export page').waitFor()
    expect(await axeFindings(page)).toEqual([])
    // An empty library has nothing to back up, so the welcome would end here.
    await button('Open your library').waitFor()
    await go('/welcome?step=backup')
    await heading('Create a backup').waitFor()
    await button('Skip for now').focus()
    await page.keyboard.press('Enter')
    await heading('Write down your recovery phrase').waitFor()
    await button('Show recovery phrase').waitFor()
    expect((await here.machine.done(['profile', '--json'])).stdout).toContain('testcafe')
    expect(await axeFindings(page)).toEqual([])
    await button('Open your library').focus()
    await page.keyboard.press('Enter')
    await page.waitForURL(`${here.node.origin}/`)
    await expect.poll(() => page.evaluate(() => localStorage.getItem('preferences'))).toContain('"welcomed":true')
  })

  it('offers sample data, and the library has no conversations or notes again after “Remove sample data”', async () => {
    await go('/welcome?step=import')
    await button('Try sample data').click()
    await page.getByText('The sample is in your library.').waitFor()
    await expect.poll(stored).toMatchObject({ conversations: 6, messages: 22 })
    await link(/VIVIM sample/).click()
    await page.getByText('6 conversations are new. 22 messages imported. No read errors.').waitFor()
    await go('/import')
    await button('Remove sample data').click()
    await past('VIVIM sample').getByText('Undone').waitFor()
    await expect.poll(stored).toMatchObject({ conversations: 0, messages: 0 })
    expect((await here.machine.done(['note', 'list', '--json'])).json().items).toEqual([])
  })
})

describe('an import', () => {
  it('accepts several files dropped on the search screen, and shows the number of conversations imported per file', async () => {
    const exports = [
      writeExport(here.machine.folder, 'openwebui', { seed: 1, conversations: 6 }),
      writeExport(here.machine.folder, 'grok', { seed: 2, conversations: 7 }),
    ]
    const files = await Promise.all(
      exports.map(async ({ path }) => ({ name: basename(path), content: (await readFile(path)).toString('base64') })),
    )
    await go('/search')
    const held = await page.evaluateHandle((all) => {
      const data = new DataTransfer()
      for (const { name, content } of all)
        data.items.add(new File([Uint8Array.from(atob(content), (character) => character.charCodeAt(0))], name))
      return data
    }, files)
    await page.dispatchEvent('main', 'dragenter', { dataTransfer: held })
    await page.getByText('Drop to import').waitFor()
    await page.dispatchEvent('main', 'dragleave', { dataTransfer: held })
    await page.getByText('Drop to import').waitFor({ state: 'detached' })
    await page.dispatchEvent('main', 'dragenter', { dataTransfer: held })
    await page.dispatchEvent('main', 'drop', { dataTransfer: held })
    await page.waitForURL(`${here.node.origin}/import`)
    for (const { path, truth } of exports)
      await past(path).getByText(`${truth.conversations} conversations new or updated`).waitFor()
    await page
      .getByRole('status')
      .filter({ hasText: / imported: \d new/ })
      .getByRole('link', { name: 'View report' })
      .first()
      .waitFor()
    expect(await axeFindings(page)).toEqual([])
  })

  it('of a coding agent’s session file from a watched folder finishes without an “imported” notification', async () => {
    // Two imports end at one moment, in a page of its own that saw both under way.
    await using other = await page.context().newPage()
    let state = 'importing'
    let items: object[] = []
    await other.route('**/api/v1/imports', async (route) => {
      if (items.length === 0) items = (await (await route.fetch()).json()).items
      const runs = [
        { ...items[0], state, watched: true, name: 'download', format: 'chatgpt' },
        { ...items[1], state, watched: true, name: 'session', format: 'claude-code' },
      ]
      await route.fulfill({ json: { items: runs, next: null } })
    })
    await other.goto(`${here.node.origin}/import`)
    await other.getByText('session', { exact: true }).waitFor()
    state = 'done'
    // The toast may be gone by the time the command ends.
    const announced = other.getByText('“download” imported').waitFor()
    const [sessionToasts] = await Promise.all([
      announced.then(() => other.getByText('“session” imported').count()),
      here.machine.done(['import', writeExport(here.machine.folder, 'openwebui', { seed: 77, conversations: 1 }).path]),
    ])
    expect(sessionToasts).toBe(0)
  })

  it('continues while the user is on another screen, and shows an “imported” notification on finishing', async () => {
    const { path, truth } = writeExport(here.machine.folder, 'claude', { seed: 3, conversations: 300 })
    await go('/import')
    await choose('Choose files', path)
    await goTo(page, 'Help')
    await page.getByText(`“${basename(path)}” imported: ${truth.conversations} new.`).waitFor()
    await link('View report').click()
    await heading(basename(path)).waitFor()
    await page.getByText(`${truth.conversations} conversations are new.`).waitFor()
    await page.getByText('Warnings and figures').click()
    const figure = (name: string) => page.getByRole('row', { name }).getByRole('cell')
    await expect.poll(() => figure('On other branches').textContent()).toBe(`${truth.branchMessages}`)
    await expect.poll(() => figure('Attachments not in the export').textContent()).toBe(`${truth.images}`)
    expect(await axeFindings(page)).toEqual([])
    await page.getByRole('heading', { name: 'Imported items' }).waitFor()
    await expect.poll(() => page.locator('a[href^="/c/"]').count()).toBe(25)
    await link('View in library').click()
    await page.waitForURL(`${here.node.origin}/`)
    await page.getByText('From one import').waitFor()
  })

  it('of a folder produces one report that counts the conversations from all of the folder’s files', async () => {
    const { path, truth } = writeExport(here.machine.folder, 'claude-parts', { seed: 4, conversations: 12 })
    await go('/import')
    await choose('Choose a folder', path)
    await past(path).click()
    await heading(basename(path)).waitFor()
    await page.getByText(`${truth.conversations} conversations are new.`).waitFor()
  })

  it('reports every unreadable item with a reason, in a list that the user can filter', async () => {
    const path = join(here.machine.folder, 'broken.zip')
    await writeFile(path, await broken(12))
    await go('/import')
    await choose('Choose files', path)
    await past(path).click()
    await page.getByText('1 conversation is new. 1 message imported. 12 could not be read.').waitFor()
    const place = page.getByText(/conversations\/broken-\d+\.json/)
    await expect.poll(() => place.count()).toBe(12)
    await expect.poll(() => page.getByText('It does not match the export format at').count()).toBe(12)
    await page.getByRole('searchbox', { name: 'Filter errors' }).fill('BROKEN-11')
    await page.getByText('1 match').waitFor()
    await expect.poll(() => place.allTextContents()).toEqual(['conversations/broken-11.json'])
    // The search text does not appear in the URL.
    expect(page.url()).not.toContain('BROKEN')
    expect(await axeFindings(page)).toEqual([])
    const [download] = await Promise.all([page.waitForEvent('download'), button('Save report').click()])
    const report = JSON.parse(await readFile(await download.path(), 'utf8'))
    expect(report.conversations).toMatchObject({ imported: 1, unreadableTotal: 12 })
  })

  it('shows the reasons and locations of its errors in the user’s language (German), with no English text', async (test) => {
    if (!soak) leaveOut(test, 'runs in the soak suite')
    const message = (id: string, parent: string | null) => ({
      id,
      parent,
      message: { id, author: { role: 'user' }, content: { content_type: 'text', parts: ['Hello'] }, create_time: 1 },
    })
    const talk = (id: string, mapping: unknown) => JSON.stringify({ id, title: id, create_time: 1, mapping })
    const entries = [
      talk('fine', { a: message('a', null) }),
      '5',
      talk('empty', null),
      talk('round', { a: message('a', 'b'), b: message('b', 'a') }),
      '{"id": !!}',
      `{"id":"deep","mapping":${'['.repeat(20_000)}${']'.repeat(20_000)}}`,
      talk('orphan', { a: message('a', 'gone') }),
    ]
    const odd = join(here.machine.folder, 'odd.json')
    const whole = Buffer.from(`[${entries.join()},{"id":"latin@"}]`)
    whole[whole.indexOf('@')] = 0xe9
    await writeFile(odd, whole)
    const torn = join(here.machine.folder, 'torn.json')
    await writeFile(torn, `[${entries[0]},{"id":`)
    await go('/import')
    await choose('Choose files', [odd])
    await past(odd).getByText('1 conversation').or(past(odd).getByText('2 conversations')).waitFor()
    await go('/import')
    await choose('Choose files', [torn])
    await past(torn).getByText('Failed').waitFor()

    await past(odd).click()
    await heading('odd.json').waitFor()
    const [download] = await Promise.all([page.waitForEvent('download'), button('Save report').click()])
    const report = JSON.parse(await readFile(await download.path(), 'utf8'))
    const reported: { code: string; reason: string }[] = [...report.conversations.unreadable, ...report.warnings]
    expect(new Set(reported.map(({ code }) => code))).toEqual(
      new Set(['no-object', 'no-messages', 'cycle', 'not-json', 'entry-deep', 'orphan', 'windows-1252']),
    )
    const setLanguage = async (language: string) => {
      await page.evaluate((to) => {
        const kept = JSON.parse(localStorage.getItem('preferences') ?? '{}')
        localStorage.setItem('preferences', JSON.stringify({ ...kept, language: to }))
      }, language)
      await page.reload()
      await expect.poll(() => page.locator('html').getAttribute('lang')).toBe(language)
    }
    const main = page.getByRole('main')
    await setLanguage('de')
    for (const words of ['Es ist kein Objekt.', 'Seine Nachrichten bilden einen Kreis', 'beginnt einen eigenen Faden'])
      await main.getByText(words).waitFor()
    const output = ((await main.textContent()) ?? '').toLowerCase()
    for (const { reason } of reported) expect(output).not.toContain(reason.toLowerCase())
    expect(await main.locator('[lang="en"]').count()).toBe(0)
    expect(await axeFindings(page)).toEqual([])
    await page.goto(`${here.node.origin}/import`)
    await past(torn).click()
    await main.getByText('torn.json #2').waitFor()
    await main.getByText('Es bricht ab, beim Byte').waitFor()
    expect(await main.locator('[lang="en"]').count()).toBe(0)
    await setLanguage('en')
  })

  it('of a file that is not a chat export fails with “Your library is unchanged” and a list of supported formats', async () => {
    const path = join(here.machine.folder, 'shopping-list.json')
    await writeFile(path, '{"milk": 1, "bread": 2}')
    const before = await stored()
    await go('/import')
    await choose('Choose files', path)
    await past(path).getByText('Failed').waitFor()
    await past(path).click()
    await page.getByText('Nothing was imported. Your library is unchanged.').waitFor()
    await page.getByText(/VIVIM reads exports of VIVIM, ChatGPT/).waitFor()
    expect(await axeFindings(page)).toEqual([])
    expect(await stored()).toMatchObject(before)
  })

  it('can be cancelled while it runs, resumed, and undone', async () => {
    const before = await stored()
    const { path, truth } = writeExport(here.machine.folder, 'chatgpt', { seed: 5, conversations: sized(500, 900) })
    await go('/import')
    // As soon as it can be: a busy machine might look for the button when the import is over.
    const cancelled = page.evaluate(
      (name) =>
        new Promise<void>((resolve) => {
          const look = new MutationObserver(() => {
            const button = document.querySelector<HTMLElement>(`button[aria-label="Cancel ${name}"]`)
            if (!button || !document.querySelector(`progress[aria-label="Importing ${name}"]`)) return
            look.disconnect()
            button.click()
            resolve()
          })
          look.observe(document, { subtree: true, childList: true, attributes: true })
        }),
      basename(path),
    )
    await choose('Choose files', path)
    await cancelled
    await past(path).getByText('Cancelled').waitFor()
    await past(path).click()
    await page.getByText(/You stopped this import/).waitFor()
    await page.getByText('The import was stopped: these counts cover the items saved so far.').waitFor()
    expect(await page.getByText('No read errors').count()).toBe(0)
    await button('Resume').click()
    await page
      .getByText(`${(truth.conversations ?? 0).toLocaleString('en')} conversations`)
      .first()
      .waitFor()
    await page.getByText(`${truth.unreadableConversations} could not be read.`).waitFor()
    await expect.poll(async () => (await stored()).conversations).toBe(before.conversations + (truth.conversations ?? 0))

    await button('Undo this import').click()
    const asked = page.getByRole('alertdialog')
    await asked.getByText('Items that are also in other imports are kept.').waitFor()
    expect(await axeFindings(page)).toEqual([])
    await page.keyboard.press('Escape')
    await asked.waitFor({ state: 'detached' })
    await button('Undo this import').click()
    await asked.getByRole('button', { name: 'Undo this import' }).click()
    await page.getByText(/permanently deleted 30 days after the undo/).waitFor()
    await expect.poll(stored).toMatchObject(before)
  })
})

describe('an upload', () => {
  it('can be retried after a failure, and cancelled while in progress', async () => {
    const { path, truth } = writeExport(here.machine.folder, 'lechat', { seed: 6, conversations: 5 })
    const uploads = /\/api\/v1\/imports\?/
    await go('/import')
    await page.route(uploads, (route) => route.abort())
    await choose('Choose files', path)
    await page.getByRole('alert').getByText('VIVIM did not respond').waitFor()
    expect(await axeFindings(page)).toEqual([])
    await passRequests(page, uploads)
    await button('Try again').click()
    await past(path).getByText(`${truth.conversations} conversations new or updated`).waitFor()

    // never answered
    await page.route(uploads, () => {})
    await mkdir(join(here.machine.folder, 'other'))
    const other = join(here.machine.folder, 'other', 'other.zip')
    await writeFile(other, await readFile(path))
    await choose('Choose files', other)
    // Before the browser has given it up, no longer holding it back would let it continue.
    const givenUp = page.waitForEvent('requestfailed', (request) => uploads.test(request.url()))
    await button('Cancel other.zip').click()
    await page.getByText('other.zip').waitFor({ state: 'detached' })
    await givenUp
    await page.unroute(uploads)
    await page.reload()
    await page.getByRole('heading', { name: 'Past imports' }).waitFor()
    await expect.poll(() => page.getByText('other.zip').count()).toBe(0)
  })

  it('that is still in progress makes the browser ask for confirmation before the page closes', async () => {
    await page.route(/\/api\/v1\/imports\?/, () => {})
    await choose('Choose files', join(here.machine.folder, 'other', 'other.zip'))
    await button('Cancel other.zip').waitFor()
    const [question] = await Promise.all([page.waitForEvent('dialog'), page.close({ runBeforeUnload: true })])
    expect(question.type()).toBe('beforeunload')
    await question.dismiss()
    await button('Cancel other.zip').click()
  })
})

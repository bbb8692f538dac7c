/** A phone's screens and service worker. `tests/social/devices/phone-library.test.ts` has the rules for offline changes. */
import type { Browser, BrowserContext, Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { launchChromium } from '../kit/browser/chromium.ts'
import { makeDevice, noteOnFirst, openHeld, statusOf, tagFirst } from '../kit/browser/phone.ts'
import { importSamples, notesOn as notesOnIt, type SampleConversation } from '../kit/exports/sample-conversations.ts'
import { type Machine, newMachine, type Serving } from '../kit/nodes/machine.ts'
import { type PlainHttp, signIn } from '../kit/nodes/plain-http.ts'
import { leaveOut, setUpWith } from '../kit/requires.ts'
import { soak } from '../kit/soak.ts'

let machine: Machine
let node: Serving
let http: PlainHttp
let browser: Browser
let context: BrowserContext
let ids: Awaited<ReturnType<typeof importSamples>>
setUpWith('chromium', async (cleanup) => {
  machine = cleanup.use(await newMachine())
  ids = await importSamples(machine)
  node = await machine.serve()
  http = await signIn(node.link)
  browser = cleanup.use(await launchChromium())
  context = await browser.newContext({ viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true })
  await makeDevice(context, node.origin, http)
})

const notesOn = (key: SampleConversation): Promise<string[]> => notesOnIt(http, ids[key])
const tagsOn = async (key: SampleConversation): Promise<string[]> =>
  (await http.json('tags.list', { target: ids[key], within: true })).items.map(({ tag }: { tag: string }) => tag).sort()

/** Whether a page brings what is to be held just now. */
const isKeeping = (page: Page) =>
  page.evaluate(async () => (await navigator.locks.query()).held?.some(({ name }) => name === 'vivim-held-keep'))

describe('a phone', () => {
  it('gets a valid web app manifest and no installability errors from the browser', async () => {
    const page = await context.newPage()
    await page.goto(node.origin)
    const devtools = await context.newCDPSession(page)
    const { errors, data } = await devtools.send('Page.getAppManifest')
    expect(errors).toEqual([])
    expect(JSON.parse(data ?? '')).toMatchObject({ name: 'VIVIM', display: 'standalone', start_url: '/' })
    const { installabilityErrors } = await devtools.send('Page.getInstallabilityErrors')
    // Whatever is opened in private is never installed.
    expect(installabilityErrors.map(({ errorId }) => errorId).filter((id) => id !== 'in-incognito')).toEqual([])
    await page.close()
  })

  it('reads and searches cached content offline, also after a reload', async () => {
    const page = await openHeld(context, node.origin, 2)
    await context.setOffline(true)
    try {
      await page.goto(`${node.origin}/`)
      await page.getByText('About bread').first().waitFor()
      await expect.poll(() => statusOf(page)).toContain('Offline')
      await page.goto(`${node.origin}/c/${ids['bread']}`)
      await page.getByText('Lower the hydration.').waitFor()
      await page.goto(`${node.origin}/search`)
      await page.getByRole('searchbox').first().fill('creme brulee')
      await page.locator('mark', { hasText: 'crème' }).first().waitFor()
    } finally {
      await context.setOffline(false)
    }
    await expect.poll(() => statusOf(page)).not.toContain('Offline')
    await page.close()
  })

  it('reads its cached feed offline', async () => {
    await machine.done(['profile', 'set', '--handle', 'ada'])
    await machine.done(['share', '--comment', 'Read on the train', '--link', '--yes'])
    const page = await openHeld(context, node.origin, 2)
    await page.getByText('(posts: 1)').waitFor()
    await page.getByRole('link', { name: 'Feed' }).click()
    await page.getByText('Read on the train').waitFor()
    await expect.poll(() => isKeeping(page)).toBe(false)
    await context.setOffline(true)
    try {
      await page.reload()
      await expect.poll(() => statusOf(page)).toContain('Offline')
      await page.getByText('Read on the train').waitFor()
    } finally {
      await context.setOffline(false)
    }
    await expect.poll(() => statusOf(page)).not.toContain('Offline')
    await page.close()
  })

  it('writes notes and tags offline, and the node later receives them unchanged', async () => {
    const page = await openHeld(context, node.origin, 2)
    await context.setOffline(true)
    try {
      await page.goto(`${node.origin}/c/${ids['bread']}`)
      await page.getByText('Lower the hydration.').waitFor()
      await tagFirst(page, 'kitchen')
      await noteOnFirst(page, 'Ask the baker 🥖 – rye?')
      await expect.poll(() => statusOf(page)).toContain('2 changes pending')
      await page.locator('[data-offline]').click()
      await page.locator('#main').getByText('2 changes are unsent and may be lost').waitFor()
      await page.goBack()
      // A reloaded page still shows them.
      await page.reload()
      await page.getByText('Ask the baker 🥖 – rye?').waitFor()
    } finally {
      await context.setOffline(false)
    }
    await expect.poll(() => statusOf(page)).not.toContain('Offline')
    await expect.poll(() => notesOn('bread')).toEqual(['Ask the baker 🥖 – rye?'])
    await expect.poll(() => tagsOn('bread')).toEqual(['kitchen'])
    await page.getByText('Ask the baker 🥖 – rye?').waitFor()
    await page.close()
  })

  for (const [way, leave] of [
    [
      'saved',
      async (page: Page) => {
        await page.keyboard.press('Control+Enter')
        await page.getByRole('textbox', { name: 'Your note' }).waitFor({ state: 'detached' })
      },
    ],
    ['left for another screen', (page: Page) => page.getByRole('link', { name: 'Library' }).first().click()],
    [
      'out of sight',
      (page: Page) => page.evaluate(() => document.dispatchEvent(new Event('visibilitychange', { bubbles: true }))),
    ],
  ] as const)
    it(`sends a note’s offline edits to the node after reconnecting, when the editor’s last state was “${way}”`, async (test) => {
      if (!soak && way !== 'saved') leaveOut(test, 'runs in the soak suite')
      const page = await openHeld(context, node.origin, 2)
      const fetched = new Set<string>()
      page.on('response', (response) => fetched.add(new URL(response.url()).pathname))
      const { id } = await http.json('notes.create', { target: ids['moon'], text: `Cheese, ${way}` })
      await expect.poll(() => fetched.has(`/api/v1/notes/${id}/live`)).toBe(true)
      await expect.poll(() => isKeeping(page)).toBe(false)
      await page.goto(`${node.origin}/c/${ids['moon']}`)
      await page.getByText(`Cheese, ${way}`).waitFor()
      await page.getByRole('button', { name: 'Edit this note' }).first().click()
      const words = `Cheese, ${way} and crackers`
      try {
        const field = page.getByRole('textbox', { name: 'Your note' })
        await field.focus()
        await page.getByText('Tides slowed its spin.').waitFor()
        await context.setOffline(true)
        await page.getByText('Your changes will be sent').waitFor()
        await page.keyboard.press('Control+End')
        await page.keyboard.type(' and crackers')
        await leave(page)
        await expect.poll(() => statusOf(page)).toContain('1 change pending')
        await page.goto(`${node.origin}/c/${ids['moon']}`)
        await page.getByText(words).waitFor()
        expect((await http.json('notes.get', { note: id })).text).toBe(`Cheese, ${way}`)
      } finally {
        await context.setOffline(false)
      }
      await expect.poll(async () => (await http.json('notes.get', { note: id })).text).toBe(words)
      await expect.poll(() => statusOf(page)).not.toContain('Offline')
      expect(await page.getByText(words, { exact: true }).count()).toBe(1)
      await http.json('notes.delete', { note: id })
      await page.close()
    })

  it('sends changes through background sync when no page is open', async () => {
    const page = await openHeld(context, node.origin, 2)
    await context.setOffline(true)
    await page.goto(`${node.origin}/c/${ids['moon']}`)
    await page.getByText('Tides slowed its spin.').waitFor()
    await noteOnFirst(page, 'Sent while nobody looks')
    await expect.poll(() => statusOf(page)).toContain('1 change pending')
    await page.close()
    const other = await context.newPage()
    await context.setOffline(false)
    await other.goto(`${node.origin}/icon.svg`)
    const devtools = await context.newCDPSession(other)
    const registration = Promise.withResolvers<string>()
    devtools.on('ServiceWorker.workerRegistrationUpdated', ({ registrations }) => {
      const [first] = registrations
      if (first) registration.resolve(first.registrationId)
    })
    await devtools.send('ServiceWorker.enable')
    const { origin } = node
    const registrationId = await registration.promise
    await devtools.send('ServiceWorker.dispatchSyncEvent', { origin, registrationId, tag: 'outbox', lastChance: false })
    await expect.poll(() => notesOn('moon')).toEqual(['Sent while nobody looks'])
    await other.close()
  })

  it('offers “Discard” for an offline change that the node rejected, and still sends the remaining changes', async (test) => {
    if (!soak) leaveOut(test, 'runs in the soak suite')
    const page = await openHeld(context, node.origin, 2)
    await context.setOffline(true)
    try {
      await page.goto(`${node.origin}/c/${ids['moon']}`)
      await page.getByText('Tides slowed its spin.').waitFor()
      // No event holds a tag of more than a hundred characters, but this browser sends what it was given.
      await tagFirst(page, 'x'.repeat(150), (field) => field.evaluate((input) => input.removeAttribute('maxlength')))
      await tagFirst(page, 'tides')
      await expect.poll(() => statusOf(page)).toContain('2 changes pending')
    } finally {
      await context.setOffline(false)
    }
    await expect.poll(() => statusOf(page)).toContain('1 change was rejected')
    await expect.poll(() => tagsOn('moon')).toEqual(['tides'])
    await page.goto(`${node.origin}/settings/offline`)
    await page.getByText('x'.repeat(150)).waitFor()
    await page.getByRole('button', { name: 'Discard' }).click()
    await expect.poll(() => statusOf(page)).not.toContain('rejected')
    await page.close()
  })

  it('shows both notes in both tabs when two tabs each write a note offline, and sends the notes once online', async (test) => {
    if (!soak) leaveOut(test, 'runs in the soak suite')
    const [one, two] = [await openHeld(context, node.origin, 2), await openHeld(context, node.origin, 2)]
    await context.setOffline(true)
    try {
      for (const page of [one, two]) {
        await page.goto(`${node.origin}/c/${ids['moon']}`)
        await page.getByText('Tides slowed its spin.').waitFor()
      }
      await Promise.all([noteOnFirst(one, 'From the first tab'), noteOnFirst(two, 'From the second tab')])
      for (const page of [one, two]) {
        await page.getByText('From the first tab').waitFor()
        await page.getByText('From the second tab').waitFor()
        await expect.poll(() => statusOf(page)).toContain('2 changes pending')
      }
    } finally {
      await context.setOffline(false)
    }
    const texts = async () =>
      (await http.json('notes.list', { target: ids['moon'] })).items.map(({ text }: { text: string }) => text).sort()
    await expect.poll(texts).toEqual(['From the first tab', 'From the second tab', 'Sent while nobody looks'])
    await Promise.all([one.close(), two.close()])
  })

  it('caches the app’s files, but no API response, in the service worker’s cache', async () => {
    const page = await openHeld(context, node.origin, 2)
    const cached = await page.evaluate(async () => {
      const paths: string[] = []
      for (const name of await caches.keys())
        for (const { url } of await (await caches.open(name)).keys()) paths.push(new URL(url).pathname)
      return paths
    })
    expect(cached).toContain('/index.html')
    expect(cached.filter((path) => path.startsWith('/api') || path.startsWith('/artifact'))).toEqual([])
    await page.close()
  })
})

/** The built extension in real browsers, against imitations of the five sites. */
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { chatSites as siteNames } from '../../node-core/contract/capture.ts'
import { chatSites, chatUrls, SITE_SECRET } from '../kit/browser/chat-sites.ts'
import { extensionBrowser } from '../kit/browser/extension.ts'
import { firefoxSession } from '../kit/browser/other-browsers.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { type ProcessNode, userOn } from '../kit/nodes/process-node.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { leaveOut, requires, requiresPrograms } from '../kit/requires.ts'
import { sampled, soak } from '../kit/soak.ts'

const signInLink = async ({ machine }: ProcessNode) => /http\S+/.exec((await machine.done(['link'])).stdout)?.[0] ?? ''

it('the browser extension in Chromium saves chats from five sites, shares one with a friend, and shows why a capture failed', {
  timeout: 240_000,
}, async (context) => {
  requiresPrograms(context, 'chromium', 'openssl')
  await using sites = await chatSites()
  await using ada = await userOn(await warmMachine(), 'ada')
  await using bo = await socialNode({ handle: 'bo' })
  await using browser = await extensionBrowser(ada.machine.folder, ada.origin, sites.proxyPort)
  const manifest = JSON.parse(await readFile(join(ada.machine.folder, 'extension/manifest.json'), 'utf8'))
  expect([manifest.permissions, manifest.content_scripts]).toEqual([['activeTab', 'scripting', 'storage'], undefined])
  const sent: string[] = []
  browser.context.on('request', (request) => {
    if (request.url().includes('/extension/captures')) sent.push(JSON.stringify([request.headers(), request.postData()]))
  })
  const page = await browser.context.newPage()
  await page.goto(await signInLink(ada))
  await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()
  async function capture(url: string) {
    await page.goto(url)
    return await browser.click(page)
  }

  expect((await capture(chatUrls.claude)).text).toContain('Connect the extension')
  const confirmation = await browser.connect()
  const code = /\d{3} \d{3}/.exec((await browser.options.getByRole('status').textContent()) ?? '')?.[0] ?? 'no code'
  await confirmation.getByText(code).waitFor()
  await confirmation.getByRole('button', { name: 'Allow' }).click()
  await confirmation.getByText('Connected.').waitFor()
  await confirmation.close()
  expect(sites.state.requests).toEqual([])

  for (const site of siteNames) {
    const { text } = await capture(chatUrls[site])
    expect(text).toContain('Messages: 7.')
    // Gemini's file host needs a permission that the user has not given.
    expect(text.includes('Files not saved: 1.') && text.includes('Allow access')).toBe(site === 'gemini')
  }
  const { items } = await ada.call('conversations.list', {})
  expect(items.map(({ source, branches }) => [source, branches]).sort()).toEqual(siteNames.map((site) => [site, 1]).sort())

  await ada.call('people.follow', { who: await bo.invite() })
  const opened = browser.context.waitForEvent('page')
  await (await capture(chatUrls.claude)).press()
  const preview = await opened
  await preview.getByRole('region', { name: 'Recipients will see' }).getByText('claude message 0').waitFor()
  const captured = preview.url().split('/').at(-1) ?? ''
  await preview.close()
  await bo.call('people.follow', { who: await ada.invite() })
  await ada.call('shares.create', { items: [captured], policy: { people: [bo.did] } })
  await vi.waitFor(async () => {
    const [post] = (await bo.call('feed.list', {})).items
    expect(post?.content).toMatchObject({ title: 'claude title', attachments: [{ kind: 'image' }] })
  }, longPoll)

  Object.assign(sites.state, { mode: 'paged', count: 100 })
  expect((await capture(chatUrls.chatgpt)).text).toMatch(/Messages: 100\.\s+Share/)
  // `renderer/extension/sites.test.ts` tests each of these without a browser.
  const failures = [
    ['broken-page', chatUrls.chatgpt, 'did not send the whole conversation'],
    ['signed-out', chatUrls.chatgpt, 'Sign in to this site'],
    ['signed-out', chatUrls.grok, 'Sign in to this site'],
    ['challenge', chatUrls.claude, 'browser check'],
  ] as const
  for (const [mode, url, message] of [
    ...sampled(failures, 1),
    ['usual', 'https://claude.ai/share/share01', 'Messages: 101.'],
    ['usual', 'https://claude.ai/cowork/cse_0123456789abcdef', 'Messages may be missing'],
    ['changed', chatUrls.deepseek, 'The site has changed'],
    ['no-token', chatUrls.gemini, 'only the text on the page was saved'],
    ['usual', `https://chat.example/t/1?key=${SITE_SECRET}`, 'Messages may be missing'],
  ] as const) {
    sites.state.mode = mode
    expect((await capture(url)).text).toContain(message)
  }
  expect((await ada.call('conversations.list', {})).items).toHaveLength(10)
  expect(sent.join()).toContain('Visible question')
  expect(sent.join()).not.toContain(SITE_SECRET)
  await ada.stop()
  expect((await capture(chatUrls.claude)).text).toContain('VIVIM is not running')
})

it('saves the open chat without a click where that is turned on', {
  timeout: 240_000,
}, async (context) => {
  requiresPrograms(context, 'chromium', 'openssl')
  await using sites = await chatSites()
  await using ada = await userOn(await warmMachine(), 'ada')
  await using browser = await extensionBrowser(ada.machine.folder, ada.origin, sites.proxyPort)
  const page = await browser.connect()
  await ada.call('tokens.pair', { name: 'Extension', key: page.url().split('/').at(-1) ?? '' })
  const badge = (text: string) => expect.poll(() => browser.badge(page), longPoll).toBe(text)
  const stoppedSites = () => expect.poll(async () => (await ada.call('sources.list', {})).stoppedSites, longPoll)
  // These tabs stay open throughout, and must cause no request.
  for (const url of [chatUrls.grok, 'https://claude.ai/chat/other?incognito', 'https://claude.ai/share/share01'])
    await (await browser.context.newPage()).goto(url)
  await page.goto(chatUrls.claude)
  await browser.options.getByText('forbid access by script').waitFor()
  await browser.saveAutomatically('claude.ai')
  await badge('7')
  const oneSave = sites.state.requests.splice(0)
  const withoutFiles = oneSave.filter((request) => !request.endsWith('/picture'))
  expect(withoutFiles).toHaveLength(oneSave.length - 1)

  sites.state.count = 8
  await page.evaluate(`document.querySelector('main').insertAdjacentHTML('beforeend', '<p>More</p>')`)
  await badge('9')
  expect((await ada.call('search.find', { q: '"claude message 7"' })).items).toHaveLength(1)
  expect(sites.state.requests.splice(0)).toEqual(withoutFiles)

  await page.evaluate(`document.querySelector('main').replaceChildren()`)
  await badge('!')
  sites.state.requests.length = 0

  // `renderer/extension/save.test.ts` and `automatic.test.ts` test these without a browser.
  if (soak) {
    sites.state.mode = 'rate-limit'
    await page.reload()
    await badge('…')
    sites.state.mode = 'usual'
    await badge('9')
    expect(sites.state.requests.splice(0).slice(1)).toEqual(withoutFiles)

    sites.state.mode = 'challenge'
    await page.reload()
    await stoppedSites().toMatchObject([{ site: 'claude', reason: 'challenge' }])
    await badge('!')
    sites.state.mode = 'usual'
    await page.goto(`${chatUrls.claude}?again`)
    await badge('!')
    expect(sites.state.requests.splice(0)).toHaveLength(1)

    await browser.click(page)
    await stoppedSites().toEqual([])
    expect(sites.state.requests).toEqual(oneSave)
  }
  await browser.options.getByLabel('claude.ai').uncheck()
  await expect.poll(() => browser.options.evaluate('chrome.scripting.getRegisteredContentScripts()'), longPoll).toEqual([])
})

it('restarts once its folder holds a new version, and continues saving an open tab', { timeout: 240_000 }, async (context) => {
  if (!soak) leaveOut(context, '`renderer/extension/save.test.ts` tests the restart without a browser')
  requiresPrograms(context, 'chromium', 'openssl')
  await using sites = await chatSites()
  await using ada = await userOn(await warmMachine(), 'ada')
  await using browser = await extensionBrowser(ada.machine.folder, ada.origin, sites.proxyPort)
  const page = await browser.connect()
  await ada.call('tokens.pair', { name: 'Extension', key: page.url().split('/').at(-1) ?? '' })
  await page.goto(chatUrls.claude)
  await browser.saveAutomatically('claude.ai')
  await expect.poll(() => browser.badge(page), longPoll).toBe('7')
  // Without Developer mode, Chromium turns an unpacked extension off when it restarts.
  const settings = await browser.context.newPage()
  await settings.goto('chrome://extensions')
  await settings.evaluate('chrome.developerPrivate.updateProfileConfiguration({ inDeveloperMode: true })')
  await settings.close()

  const unpacked = join(ada.machine.folder, 'extension')
  const manifest = JSON.parse(await readFile(join(unpacked, 'manifest.json'), 'utf8'))
  const script = join(unpacked, manifest.background.service_worker)
  await writeFile(script, (await readFile(script, 'utf8')).replaceAll(`"${manifest.version}"`, '"99.0.0"'))
  await writeFile(join(unpacked, 'manifest.json'), JSON.stringify({ ...manifest, version: '99.0.0' }))
  sites.state.count = 8
  await page.evaluate(`document.querySelector('main').insertAdjacentHTML('beforeend', '<p>More</p>')`)
  await expect.poll(async () => (await ada.call('search.find', { q: '"claude message 7"' })).items, longPoll).toHaveLength(1)
  expect((await ada.call('sources.list', {})).extension?.version).toBe('99.0.0')
})

it('pairs the browser extension and captures a conversation in Firefox', { timeout: 240_000 }, async (context) => {
  if (!soak) leaveOut(context, 'runs in the soak suite')
  await requires(context, 'firefox')
  await using cleanup = new AsyncDisposableStack()
  const sites = cleanup.use(await chatSites())
  const ada = cleanup.use(await userOn(await warmMachine(), 'ada'))
  const home = join(ada.machine.folder, 'firefox')
  await mkdir(home)
  const { send, tabAt } = await firefoxSession(home, cleanup, sites.proxyPort)
  const contextAt = (part: string): Promise<string> =>
    vi.waitFor(
      async () =>
        (await send('browsingContext.getTree', {})).contexts.find(({ url }: { url: string }) => url.includes(part)).context,
      longPoll,
    )
  const { context: first } = await send('browsingContext.create', { type: 'tab' })
  const tab = tabAt(first)
  await tab.goto(await signInLink(ada))
  await vi.waitUntil(() => tab.evaluate(`document.querySelector('nav') !== null`), longPoll)
  const path = join(import.meta.dirname, '../../out/renderer/vivim-extension.zip')
  await send('webExtension.install', { extensionData: { type: 'archivePath', path } })
  const options = tabAt(await contextAt('options.html'))
  await vi.waitUntil(() => options.evaluate(`document.querySelector('#address')?.value`), longPoll)
  await options.evaluate(`document.querySelector('#address').value = '${ada.origin}'; document.querySelector('button').click()`)
  const confirmation = tabAt(await contextAt('/import/extension/'))
  await vi.waitFor(
    () => confirmation.evaluate(`[...document.querySelectorAll('button')].find((one) => one.textContent === 'Allow').click()`),
    longPoll,
  )
  await vi.waitUntil(async () => (await ada.call('tokens.list', {})).items.length === 1, longPoll)

  await send('browsingContext.activate', { context: first })
  await tab.goto(chatUrls.chatgpt)
  const window = tabAt((await send('browsingContext.getTree', { 'moz:scope': 'chrome' })).contexts[0].context)
  await window.evaluate(`{
    const { ExtensionParent } = ChromeUtils.importESModule('resource://gre/modules/ExtensionParent.sys.mjs')
    const { extension } = WebExtensionPolicy.getByID('extension@vivim.invalid')
    void ExtensionParent.apiManager.global.browserActionFor(extension).triggerAction(window)
  }`)
  const saved = await vi.waitUntil(async () => (await ada.call('conversations.list', {})).items[0], longPoll)
  expect(saved).toMatchObject({ source: 'chatgpt', messages: 7, branches: 1 })
  expect((await ada.call('conversations.units', { conversation: saved.id })).items[0]?.file?.blob).toBeDefined()
})

/** How soon a paired phone shows a post and a chat, with its node on and then off. */
import type { Browser, Page } from 'playwright-core'
import { makeDevice } from '../../kit/browser/phone.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { signIn } from '../../kit/nodes/plain-http.ts'
import { median, rounded } from './figures.ts'

const LINES = 20
const textOf = (item: number, line: number): string => `Line ${line} of item ${item}.`

/** Milliseconds from a navigation within the app until `selector` holds `text`. */
const opening = (page: Page, path: string, selector: string, text: string): Promise<number> =>
  page.evaluate(
    (wanted) =>
      new Promise<number>((resolve) => {
        const started = performance.now()
        new MutationObserver((_, observer) => {
          if (!document.querySelector(wanted.selector)?.textContent?.includes(wanted.text)) return
          observer.disconnect()
          resolve(performance.now() - started)
        }).observe(document.body, { childList: true, subtree: true })
        history.pushState(null, '', wanted.path)
      }),
    { path, selector, text },
  )

/** Each post and chat is opened once after a reload, so none comes from the page's memory. */
export async function measurePhone(browser: Browser, rounds: number) {
  await using machine = await newMachine()
  const node = await machine.serve()
  const http = await signIn(node.link)
  await http.json('profile.set', { handle: 'reader' })
  const items: { post: string; chat: string }[] = []
  for (let item = 0; item <= Math.min(4 * rounds, 40); item++) {
    const { id: post } = await http.json('shares.create', { comment: `Post ${item}`, policy: { public: true } })
    const { id: chat } = await http.json('chats.create', { name: `Chat ${item}`, members: [] })
    for (let line = 1; line <= LINES; line++) {
      await http.json('feed.reply', { id: post, text: textOf(item, line) })
      await http.json('chats.send', { chat, text: textOf(item, line) })
    }
    items.push({ post, chat })
  }
  await using context = await browser.newContext({ viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true })
  await makeDevice(context, node.origin, http, ['read', 'write', 'share'])
  const page = await context.newPage()

  async function openAll(): Promise<{ post: number; chat: number }> {
    await page.goto(`${node.origin}/settings/offline`)
    await page.evaluate(async () => void (await navigator.serviceWorker.ready))
    await page.getByText(`(posts: ${items.length})`).waitFor()
    // A refresh in the background would slow only the side with the node on.
    await page.waitForTimeout(3000)
    await page.evaluate(() => navigator.locks.request('vivim-held-social', () => {}))
    const posts: number[] = []
    const chats: number[] = []
    for (const [n, { chat }] of items.entries()) chats.push(await opening(page, `/messages/${chat}`, '[role=log]', textOf(n, 1)))
    for (const [n, { post }] of items.entries()) posts.push(await opening(page, `/post/${post}`, 'main', textOf(n, 1)))
    // The first opening loads the screen's code.
    return { post: rounded(median(posts.slice(1))), chat: rounded(median(chats.slice(1))) }
  }
  await openAll()
  const onMs = await openAll()
  await node.stop()
  const offMs = await openAll()
  return { onMs, offMs, ratio: Math.max(offMs.post / onMs.post, offMs.chat / onMs.chat) }
}

/** The self-test's proof that a page from a chat runs its scripts in the app's window. */
import { setTimeout } from 'node:timers/promises'
import { BrowserWindow } from 'electron'

const POLL_MS = 100
/** An error is the only thing that a page can send out of its frame. The UI shows it. */
const PAGE = '<!doctype html><html><body><p>Self-test</p><script>throw new Error("ran " + 6 * 7)</script></body></html>'
const CHAT = `You said:\nMake a page.\nChatGPT said:\n\`\`\`html\n${PAGE}\n\`\`\``

const OPEN_CHAT = `fetch('/api/v1/captures', {
  method: 'POST',
  headers: { 'content-type': 'application/octet-stream' },
  body: ${JSON.stringify(CHAT)},
}).then(async (response) => {
  const { id } = await response.json()
  if (id) history.pushState(null, '', '/c/' + id)
  return Boolean(id)
})`
/** The selectors work in every language. */
const PRESS_RUN = `(() => {
  const button = document.querySelector('[data-shown] > button')
  button?.click()
  return button !== null
})()`
const OUTCOME = `document.querySelector('iframe[src="/artifact-still.html"]')
  ? 'still'
  : [...document.querySelectorAll('[role=alert] code')].some((code) => code.textContent.includes('ran 42')) && 'ran'`

export async function runPage(signal: AbortSignal): Promise<void> {
  const window = BrowserWindow.getAllWindows().find((one) => one.isVisible())
  if (!(await window?.webContents.executeJavaScript(OPEN_CHAT))) throw new Error('The chat with the page could not be saved.')
  async function until(script: string): Promise<unknown> {
    for (;;) {
      const result: unknown = await window?.webContents.executeJavaScript(script)
      if (result) return result
      await setTimeout(POLL_MS, undefined, { signal })
    }
  }
  await until(PRESS_RUN)
  if ((await until(OUTCOME)) === 'still')
    throw new Error('The app could not prove that the page has no network, so it showed the page without its scripts.')
}

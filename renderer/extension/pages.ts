/** What the chat sites' addresses and pages say about the open conversation. Nothing here makes a request. */
import { type ChatSite, chatSites } from '../../node-core/contract/capture.ts'

export const sitePages: Readonly<Record<ChatSite, { host: string; path: RegExp }>> = {
  chatgpt: { host: 'chatgpt.com', path: /\/c\/([\w-]+)(?:\/|$)/ },
  claude: { host: 'claude.ai', path: /^\/chat\/([\w-]+)/ },
  gemini: { host: 'gemini.google.com', path: /\/(?:app|gem\/[\w-]+)\/([\w-]+)/ },
  deepseek: { host: 'chat.deepseek.com', path: /\/chat\/s\/([\w-]+)/ },
  grok: { host: 'grok.com', path: /^\/(?:c|chat)\/([\w-]+)/ },
}

export const siteAt = (url: string | undefined): ChatSite | undefined =>
  chatSites.find((site) => url?.startsWith(`https://${sitePages[site].host}/`))

/** The id of the person's own conversation in this tab. */
export function openConversation(): string | undefined {
  const site = siteAt(location.href)
  return site && sitePages[site].path.exec(location.pathname)?.[1]
}

export const isTemporaryPage = (): boolean =>
  /[?&#](?:temporary-chat|incognito|private)\b(?!=false)/.test(location.search + location.hash) ||
  document.querySelector('.is-temporary-chat, .temp-chat-on, .temporary-chat-header') !== null

const answering =
  '[data-testid="stop-button"], [data-is-streaming="true"], .send-button.stop, button[aria-label^="Stop" i][aria-label$="response" i]'
export const isAnswering = (): boolean => [...document.querySelectorAll(answering)].some((element) => element.checkVisibility())

const turns =
  '[data-message-author-role], [data-testid="user-message"], .font-claude-response, user-query, message-content, .ds-message, .message-bubble'
const ENDING_LENGTH = 200

/** Changes when the end of the conversation does. Undefined if the page marks no turns. */
export function endingOfPage(): string | undefined {
  const last = [...document.querySelectorAll(turns)].slice(-2).map(({ textContent }) => textContent ?? '')
  return last.map((text) => `${text.length} ${text.slice(-ENDING_LENGTH)}`).join('\n') || undefined
}

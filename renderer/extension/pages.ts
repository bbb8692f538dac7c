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

/**
 * The address under which a page's text is saved. A chat site's page without an id, such as `/new`, shows another conversation each
 * time. It gets the address of the front page, which the node never merges.
 */
export function addressOfPage(): string {
  const lacksId = siteAt(location.href) && !openConversation() && !/[\w-]{16}|^\/(?:share|s)\//.test(location.pathname)
  return (location.origin + (lacksId ? '/' : location.pathname)).slice(0, 2048)
}

export const isTemporaryPage = (): boolean =>
  /[?&#](?:temporary-chat|incognito|private)\b(?!=false)/.test(location.search + location.hash) ||
  document.querySelector('.is-temporary-chat, .temp-chat-on, .temporary-chat-header') !== null

/** Only a hint, which saves requests during a pause in an answer. Saving works without it. */
const answering =
  '[data-testid="stop-button"], [data-is-streaming="true"], .send-button.stop, button[aria-label^="Stop" i][aria-label$="response" i]'
export const isAnswering = (): boolean => [...document.querySelectorAll(answering)].some((element) => element.checkVisibility())

/** What is no part of a conversation on any site, such as the field in which the person types. */
const aroundTheChat =
  'script, style, noscript, template, nav, aside, button, textarea, [contenteditable]:not([contenteditable="false"])'
const ENDING_LENGTH = 200

/** The length and the end of the page's text. It relies on no site's markup, because that changes without notice. */
export function textOfPage(): { length: number; ending: string } {
  const root = document.querySelector('main') ?? document.body
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_ELEMENT | NodeFilter.SHOW_TEXT, (node) =>
    node instanceof Element && node.matches(aroundTheChat) ? NodeFilter.FILTER_REJECT : NodeFilter.FILTER_ACCEPT,
  )
  let text = ''
  while (walker.nextNode()) text += walker.currentNode.nodeValue?.trim() ?? ''
  return { length: text.length, ending: `${text.length} ${text.slice(-ENDING_LENGTH)}` }
}

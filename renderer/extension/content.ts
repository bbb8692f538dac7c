/** Injected into the tab for each save. It defines functions for the background script to call, and changes no page. */

import { type Capture, type CapturedFile, captureLimits } from '../../node-core/contract/capture.ts'
import type { ReadMode } from './browser.ts'
import { type Downloads, downloadFiles } from './files.ts'
import { addressOfPage, isTemporaryPage, openConversation } from './pages.ts'
import { SiteError, type SiteFault } from './refusals.ts'
import { reasonToSkip } from './replies.ts'
import { readSite } from './sites.ts'

export type TabResult = { capture: Capture; pointers: string[] } | { fault: SiteFault; retryAfterMs?: number }
export type TabFiles = { files: CapturedFile[] } & Downloads

/** Scripts, forms and most attributes can hold credentials, so only text and the marks of speakers are kept. */
function readPage(): Capture {
  const inert = document.implementation.createHTMLDocument()
  const copy = inert.importNode(document.querySelector('main') ?? document.body, true)
  const dropped = 'script, style, template, noscript, nav, button, input, textarea, select, svg, img, iframe, [hidden]'
  for (const element of copy.querySelectorAll(dropped)) element.remove()
  const comments = inert.createNodeIterator(copy, NodeFilter.SHOW_COMMENT)
  for (let node = comments.nextNode(); node; node = comments.nextNode()) node.parentNode?.removeChild(node)
  for (const element of copy.querySelectorAll('*')) {
    const external = element instanceof HTMLAnchorElement && element.host !== '' && element.host !== location.host
    const kept = [
      'class',
      'data-testid',
      'data-message-author-role',
      'data-content-search-unit-key',
      ...(external ? ['href'] : []),
    ]
    for (const name of element.getAttributeNames()) if (!kept.includes(name)) element.removeAttribute(name)
  }
  return { site: 'page', url: addressOfPage(), title: document.title.slice(0, 200), replies: [copy.innerHTML] }
}

/** Reads the chat without its files. The background script chooses which files it wants, and then calls `vivimDownload`. */
async function read(mode: ReadMode): Promise<TabResult> {
  // The tab may have moved on since its watcher asked.
  if (mode === 'automatic' && !openConversation()) return { fault: 'no-conversation' }
  if (mode === 'automatic' && isTemporaryPage()) return { fault: 'temporary' }
  try {
    const found = mode === 'page' ? undefined : await readSite()
    if (!found) return mode === 'automatic' ? { fault: 'no-conversation' } : { capture: readPage(), pointers: [] }
    const { capture, links } = found
    const fault = mode === 'automatic' && reasonToSkip(capture)
    if (fault) return { fault }
    Reflect.set(globalThis, 'vivimDownload', async (wanted: string[]): Promise<TabFiles> => {
      const files: CapturedFile[] = []
      const downloads = await downloadFiles(
        links.filter(({ pointer }) => wanted.includes(pointer)),
        files,
      )
      return { files, ...downloads }
    })
    return { capture, pointers: links.map(({ pointer }) => pointer).slice(0, captureLimits.pointers) }
  } catch (error) {
    return error instanceof SiteError ? (error.refusal ?? { fault: error.fault }) : { fault: 'site-failed' }
  }
}

Reflect.set(globalThis, 'vivimRead', read)

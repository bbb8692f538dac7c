/** Injected into the tab after a click. It defines one function for the background script to call, and changes no page. */
import type { Capture, CapturedFile } from '../../node-core/contract/capture.ts'
import { downloadFiles, type FileLink } from './files.ts'
import { readSite, SiteError, type SiteFault } from './sites.ts'

export type TabResult = { capture: Capture; blocked: FileLink[] } | { fault: SiteFault }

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
    const kept = ['class', 'data-testid', 'data-message-author-role', ...(external ? ['href'] : [])]
    for (const name of element.getAttributeNames()) if (!kept.includes(name)) element.removeAttribute(name)
  }
  const url = (location.origin + location.pathname).slice(0, 2048)
  return { site: 'page', url, title: document.title.slice(0, 200), replies: [copy.innerHTML] }
}

async function read(mode: 'site' | 'page'): Promise<TabResult> {
  try {
    const found = mode === 'site' ? await readSite() : undefined
    if (!found) return { capture: readPage(), blocked: [] }
    const files: CapturedFile[] = []
    const blocked = await downloadFiles(found.links, files)
    return { capture: { ...found.capture, files }, blocked }
  } catch (error) {
    return { fault: error instanceof SiteError ? error.fault : 'site-failed' }
  }
}

Reflect.set(globalThis, 'vivimRead', read)

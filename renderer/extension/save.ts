/** Reads a tab's conversation and sends it to the node. */
import type { Captured } from '../../node-core/contract/api/library/capture.ts'
import { browser, type ReadMode } from './browser.ts'
import type { TabResult } from './content.ts'
import { downloadFiles } from './files.ts'
import { type Connection, callNode, savedConnection } from './node.ts'
import type { SiteFault } from './sites.ts'

export type Outcome =
  /** `changed`: the site's route failed, so the page's text was saved. `origins` would give access to more files. */
  | { saved: Captured; changed?: true; origins: string[]; challenged: boolean }
  | { fault: SiteFault | 'unpaired' | 'stopped' | 'unreadable' | 'too-large' | 'refused'; detail?: string }

/** The hosts from which the sites serve files that their pages may show but not read. */
const fileHosts = /^https:\/\/(?:[\w-]+\.(?:googleusercontent|oaiusercontent)\.com|assets\.grok\.com)$/

async function readTab(tabId: number, mode: ReadMode): Promise<TabResult | undefined> {
  try {
    await browser.scripting.executeScript({ target: { tabId }, files: ['content.js'] })
    const func = (wanted: string): Promise<TabResult> => Reflect.get(globalThis, 'vivimRead')(wanted)
    return (await browser.scripting.executeScript({ target: { tabId }, func, args: [mode] }))[0]?.result
  } catch {
    // Browsers keep extensions out of their own pages.
    return undefined
  }
}

async function faultOf(response: Response | undefined): Promise<Outcome> {
  if (!response) return { fault: 'stopped' }
  if (response.status === 401) return { fault: 'unpaired' }
  if (response.status === 413) return { fault: 'too-large' }
  const { code, title, detail } = await response.json().catch(() => ({}))
  return code === 'site-changed' ? { fault: 'changed' } : { fault: 'refused', detail: detail ?? title }
}

async function save(connection: Connection, tab: number, mode: ReadMode): Promise<Outcome> {
  const read = await readTab(tab, mode)
  if (!read) return { fault: 'unreadable' }
  if ('fault' in read) return read
  const { capture, blocked } = read
  let { challenged } = read
  const origins: string[] = []
  for (const [origin, links] of Map.groupBy(blocked, ({ url }) => new URL(url).origin)) {
    if (challenged || !fileHosts.test(origin)) continue
    if (await browser.permissions.contains({ origins: [`${origin}/*`] }))
      challenged = (await downloadFiles(links, capture.files ?? [])).challenged
    else origins.push(`${origin}/*`)
  }
  const response = await callNode(
    connection,
    mode === 'automatic' ? `/captures?automatic=${capture.site}` : '/captures',
    JSON.stringify(capture),
  )
  return response?.ok ? { saved: await response.json(), origins, challenged } : await faultOf(response)
}

/** Only a click falls back to the page's text. */
export async function captureTab(tab: number, mode: 'site' | 'automatic' = 'site'): Promise<Outcome> {
  const connection = await savedConnection()
  if (!connection) return { fault: 'unpaired' }
  // Ask the site for nothing if it cannot be saved.
  const checked = await callNode(connection, '/token')
  if (!checked?.ok) return await faultOf(checked)
  const outcome = await save(connection, tab, mode)
  if (mode === 'automatic' || !('fault' in outcome) || outcome.fault !== 'changed') return outcome
  const fallback = await save(connection, tab, 'page')
  return 'saved' in fallback ? { ...fallback, changed: true } : fallback
}

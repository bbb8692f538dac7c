/** Reads a tab's conversation and sends it to the node. */
import type { Captured } from '../../node-core/contract/api/library/capture.ts'
import type { Capture, ChatSite } from '../../node-core/contract/capture.ts'
import { browser, type ReadMode } from './browser.ts'
import type { TabFiles, TabResult } from './content.ts'
import { downloadFiles } from './files.ts'
import { type Connection, callNode, savedConnection } from './node.ts'
import { beginPause, noteAnswered, pauseLeft } from './pauses.ts'
import type { Refusal, SiteFault } from './refusals.ts'
import { exchangeVersions, type Mismatch, reloadIfReplaced } from './versions.ts'

interface Saved {
  saved: Captured
  /** The site's route failed, so the page's text was saved. */
  changed?: true
  /** Access to these would give more files. */
  origins: string[]
  /** What ended the download of the files. */
  refusal?: Refusal | undefined
}
interface Failed {
  fault: SiteFault | 'unpaired' | 'stopped' | 'unreadable' | 'too-large' | 'refused' | 'updated'
  detail?: string
  retryAfterMs?: number
}
/** `waitMs`: the site's rate limit forbids requests for this long. */
export type Outcome = (Saved | Failed) & { waitMs?: number; mismatch?: Mismatch | undefined }

/** The hosts from which the sites serve files that their pages may show but not read. */
const fileHosts = /^https:\/\/(?:[\w-]+\.(?:googleusercontent|oaiusercontent)\.com|assets\.grok\.com)$/

/** Calls a function of `content.ts`. Gives undefined for the browser's own pages, which it closes to extensions. */
async function callTab<Result>(tabId: number, name: 'vivimRead' | 'vivimDownload', input: unknown): Promise<Result | undefined> {
  try {
    if (name === 'vivimRead') await browser.scripting.executeScript({ target: { tabId }, files: ['content.js'] })
    const func = (called: string, given: unknown): Promise<Result> => Reflect.get(globalThis, called)(given)
    return (await browser.scripting.executeScript({ target: { tabId }, func, args: [name, input] }))[0]?.result
  } catch {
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

async function filesOf(tab: number, pointers: readonly string[]): Promise<Omit<TabFiles, 'blocked'> & Pick<Saved, 'origins'>> {
  const fromTab = pointers.length > 0 ? await callTab<TabFiles>(tab, 'vivimDownload', pointers) : undefined
  const { files = [], blocked = [] } = fromTab ?? {}
  let refusal = fromTab?.refusal
  const origins: string[] = []
  for (const [origin, links] of Map.groupBy(blocked, ({ url }) => new URL(url).origin)) {
    if (refusal || !fileHosts.test(origin)) continue
    if (await browser.permissions.contains({ origins: [`${origin}/*`] })) refusal = (await downloadFiles(links, files)).refusal
    else origins.push(`${origin}/*`)
  }
  return { files, origins, refusal }
}

async function send(connection: Connection, capture: Capture, mode: ReadMode): Promise<Outcome> {
  const path = mode === 'automatic' ? (`/captures?automatic=${capture.site}` as const) : '/captures'
  const response = await callNode(connection, path, JSON.stringify(capture))
  return response?.ok ? { saved: await response.json(), origins: [] } : await faultOf(response)
}

/** The files that the node lacks. Returns all if the node cannot say, as while the save is still queued. */
async function missingAmong(connection: Connection, saved: Captured, pointers: string[]): Promise<string[]> {
  if (saved.deleted || pointers.length === 0) return []
  const response = await callNode(connection, '/files', JSON.stringify({ import: saved.import, pointers }))
  return response?.ok ? (await response.json()).pointers : pointers
}

/** An automatic save sends the text first, so that the node can say which files it lacks. A click fetches them all. */
async function save(connection: Connection, tab: number, mode: ReadMode): Promise<Outcome> {
  const read = await callTab<TabResult>(tab, 'vivimRead', mode)
  if (!read) return { fault: 'unreadable' }
  if ('fault' in read) return read
  const { capture, pointers } = read
  const first = mode === 'automatic' ? await send(connection, capture, mode) : undefined
  if (first && 'fault' in first) return first
  const { files, ...downloads } = await filesOf(tab, first ? await missingAmong(connection, first.saved, pointers) : pointers)
  const outcome = first && files.length === 0 ? first : await send(connection, { ...capture, files }, mode)
  return { ...outcome, ...downloads }
}

/** Only a click falls back to the page's text. */
async function saveWithFallback(connection: Connection, tab: number, mode: 'site' | 'automatic'): Promise<Outcome> {
  const outcome = await save(connection, tab, mode)
  if (mode === 'automatic' || !('fault' in outcome) || outcome.fault !== 'changed') return outcome
  const fallback = await save(connection, tab, 'page')
  return 'saved' in fallback ? { ...fallback, changed: true } : fallback
}

export async function captureTab(tab: number, site: ChatSite | undefined, mode: 'site' | 'automatic' = 'site'): Promise<Outcome> {
  if (await reloadIfReplaced()) return { fault: 'updated' }
  const connection = await savedConnection()
  if (!connection) return { fault: 'unpaired' }
  const mismatch = await exchangeVersions(connection)
  // Ask the site for nothing if it cannot be saved.
  const checked = await callNode(connection, '/token')
  if (!checked?.ok) return await faultOf(checked)
  const left = site ? await pauseLeft(site) : 0
  if (left > 0) return { fault: 'rate-limit', waitMs: left }
  const outcome = { ...(await saveWithFallback(connection, tab, mode)), mismatch }
  const refusal = ('refusal' in outcome && outcome.refusal) || ('fault' in outcome ? outcome : undefined)
  if (site && refusal?.fault === 'rate-limit') return { ...outcome, waitMs: await beginPause(site, refusal.retryAfterMs) }
  if (site && !refusal) await noteAnswered(site)
  return outcome
}

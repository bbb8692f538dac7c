/** Keeps the extension and the node in step. */
import { textAt } from '../../node-core/contract/capture.ts'
import { isOlderVersion } from '../../node-core/contract/versions.ts'
import { browser } from './browser.ts'
import { type Connection, callNode } from './node.ts'

/** Leaves time to answer the popup or the tab, and to read the answer. */
const RELOAD_DELAY_MS = 2000

/** Set by the build. After a restart, `getManifest()` gives the folder's version, even to a script that the browser has kept. */
declare const EXTENSION_VERSION: string

const versionOf = (manifest: unknown): string => textAt(manifest, 'version_name') ?? textAt(manifest, 'version') ?? ''

export type Mismatch = 'extension-older' | 'node-older'

/**
 * Sends the extension's version to the node, so that the app can show a mismatch too. Undefined if the versions are equal, or the
 * node's is unknown.
 */
export async function exchangeVersions(connection: Connection): Promise<Mismatch | undefined> {
  const own = EXTENSION_VERSION
  const response = await callNode(connection, '/version', JSON.stringify({ version: own }))
  const other = (response?.ok && textAt(await response.json().catch(() => undefined), 'version')) || ''
  return isOlderVersion(own, other) ? 'extension-older' : isOlderVersion(other, own) ? 'node-older' : undefined
}

/**
 * Restarts the extension if the node has replaced its folder, and returns whether it does. The browser reads an unpacked
 * extension's files at each use, so the running background script would otherwise inject the scripts of another version.
 */
export async function reloadIfReplaced(): Promise<boolean> {
  const stored = await fetch(browser.runtime.getURL('manifest.json'), { cache: 'no-store' })
    .then(async (response) => versionOf(await response.json()))
    .catch(() => '')
  if (!stored || stored === EXTENSION_VERSION) return false
  setTimeout(() => browser.runtime.reload(), RELOAD_DELAY_MS)
  return true
}

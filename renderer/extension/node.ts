/** The extension's connection to the user's node. */
import { extensionRoot } from '../../node-core/contract/capture.ts'
import { browser } from './browser.ts'

export interface Connection {
  address: string
  token: string
  /** The desktop app is opened by a `vivim:` link, because the browser is not signed in to it. */
  desktop: boolean
}

export const savedConnection = async (): Promise<Connection | undefined> =>
  (await browser.storage.local.get('connection'))['connection'] as Connection | undefined

/** Returns undefined if the node does not respond. Cookies are never sent, and the token never follows a redirect. */
export const callNode = (
  { address, token }: { address: string; token?: string },
  path: '' | '/token' | '/sites' | '/files' | '/version' | `/captures${string}`,
  body?: string,
): Promise<Response | undefined> =>
  fetch(address + extensionRoot + path, {
    method: body === undefined ? 'GET' : 'POST',
    headers: {
      ...(token && { authorization: `Bearer ${token}` }),
      ...(body !== undefined && !path.startsWith('/captures') && { 'content-type': 'application/json' }),
    },
    body: body ?? null,
    credentials: 'omit',
    redirect: 'error',
  }).catch(() => undefined)

export const openApp = ({ address, desktop }: Connection, screen: 'extension' | 'share', id: string): Promise<unknown> =>
  browser.tabs.create({ url: desktop ? `vivim://${screen}/${id}` : `${address}/import/${screen}/${id}` })

/** Pairing. The extension generates its token and shows the app only the token's hash, which the user confirms there. */
import { chatSites, pairingCodeOf } from '../../node-core/contract/capture.ts'
import { browser } from './browser.ts'
import { type Connection, callNode, openApp, savedConnection } from './node.ts'
import { showSwitches } from './site-switches.ts'
import { text } from './text.ts'
import { exchangeVersions } from './versions.ts'
import { element, showStatus } from './view.ts'

const DEFAULT_ADDRESS = 'http://127.0.0.1:4747'
const field = element<HTMLInputElement>('#address')
let pending: Connection | undefined

const hex = (bytes: Uint8Array): string => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')

/** Plain HTTP is accepted only for this computer. */
function addressOf(typed: string): URL | undefined {
  if (!URL.canParse(typed)) return undefined
  const url = new URL(typed)
  if (url.protocol === 'http:' && url.hostname === 'localhost') url.hostname = '127.0.0.1'
  return url.protocol === 'https:' || (url.protocol === 'http:' && url.hostname === '127.0.0.1') ? url : undefined
}

async function connect(): Promise<void> {
  const url = addressOf(field.value)
  if (!url) return showStatus(text('bad-address'))
  const wanted = { origins: [`${url.protocol}//${url.hostname}/*`] }
  // The request must come first, while the click still counts as a user gesture.
  if (!(await browser.permissions.request(wanted).catch(() => browser.permissions.contains(wanted))))
    return showStatus(text('bad-address'))
  const response = await callNode({ address: url.origin }, '')
  const info = response?.ok && (await response.json().catch(() => undefined))
  if (!info) return showStatus(text('stopped'))
  const token = `vivim_${hex(crypto.getRandomValues(new Uint8Array(32)))}`
  const key = hex(new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(token))))
  pending = { address: url.origin, token, desktop: info.desktop === true }
  await browser.storage.local.set({ connection: pending })
  showStatus(text('confirm', `\u2066${pairingCodeOf(key)}\u2069`))
  await openApp(pending, 'extension', key)
}

/** Runs whenever the user returns to this page. */
async function check(): Promise<void> {
  const connection = pending ?? (await savedConnection())
  if (!connection) return
  const mismatch = await exchangeVersions(connection)
  if ((await callNode(connection, '/token'))?.ok) showStatus(text('connected'), mismatch && text(mismatch))
}

element('#lead').textContent = text('lead')
element('label').textContent = text('address')
element('button').textContent = text('connect')
element('form').addEventListener('submit', (event) => {
  event.preventDefault()
  void connect()
})
void showSwitches(chatSites)
addEventListener('focus', check)
field.value = DEFAULT_ADDRESS
void savedConnection().then((saved) => {
  if (saved) field.value = saved.address
  return check()
})

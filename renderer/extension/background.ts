/** Saves the tab that the popup names, or whose watcher asks. The work runs here, so that closing the popup does not interrupt it. */
import { chatSites, valueAt } from '../../node-core/contract/capture.ts'
import { noteOutcome, reportState, saveAutomatically, updateWatchers } from './automatic.ts'
import { browser } from './browser.ts'
import { showOnIcon, showOutcome } from './icon.ts'
import { siteAt } from './pages.ts'
import { captureTab, type Outcome } from './save.ts'
import { settingOf } from './site-settings.ts'
import { text } from './text.ts'

/** Browsers end this script after 30 seconds without an event or a call to the extension API, even while it saves. */
const KEEP_ALIVE_MS = 10_000

function keptAlive<T>(work: Promise<T>): Promise<T> {
  const timer = setInterval(() => browser.runtime.getPlatformInfo(), KEEP_ALIVE_MS)
  return work.finally(() => clearInterval(timer))
}

async function saveOnClick(tab: number, url: string | undefined): Promise<Outcome> {
  const site = siteAt(url)
  const outcome = await captureTab(tab, site)
  // Without a watcher, nothing would clear the icon when the tab moves to another conversation.
  if (site && (await settingOf(site)).isOn) await Promise.all([noteOutcome(site, outcome), showOutcome(tab, outcome)])
  return outcome
}

// After an update, Chromium would keep the earlier script active while a page of the extension is open. Firefox has no such call.
void Reflect.get(globalThis, 'skipWaiting')?.call(globalThis)

browser.runtime.onMessage.addListener((message, { url, tab }, reply) => {
  const site = siteAt(url)
  if ('tab' in message) {
    if (url !== browser.runtime.getURL('popup.html')) return false
    keptAlive(saveOnClick(message.tab, message.url)).then(reply, (error: unknown) =>
      reply({ fault: 'refused', detail: String(error) }),
    )
  } else if (!site || !tab || tab.incognito) reply('off')
  else if (message.watcher === 'left') void showOnIcon(tab.id, '', 'VIVIM').then(reply)
  else if (message.watcher === 'blank') void showOnIcon(tab.id, '!', text('blank')).then(reply)
  else keptAlive(saveAutomatically(site, tab.id)).then(reply, () => reply('unchanged'))
  return true
})
browser.runtime.onInstalled.addListener(({ reason }) => {
  if (reason === 'install') void browser.runtime.openOptionsPage()
  void updateWatchers()
})
browser.storage.onChanged.addListener((changes) => {
  void updateWatchers()
  for (const site of chatSites)
    if (valueAt(changes, site, 'oldValue', 'stopped') !== valueAt(changes, site, 'newValue', 'stopped')) void reportState(site)
})
browser.permissions.onAdded.addListener(updateWatchers)
browser.permissions.onRemoved.addListener(updateWatchers)

/** Saves without a click, on the sites where the person turned that on. This runs in the background script. */
import { type ChatSite, chatSites, stopReasons } from '../../node-core/contract/capture.ts'
import { browser } from './browser.ts'
import { showOnIcon, showOutcome } from './icon.ts'
import { callNode, savedConnection } from './node.ts'
import { captureTab, type Outcome } from './save.ts'
import type { SaveResult } from './save-schedule.ts'
import { accessTo, settingOf, storeSetting } from './site-settings.ts'
import { text } from './text.ts'

/** One failure may be a conversation that the site has deleted. */
const MAX_FAILURES = 3

const queues = new Map<string, Promise<unknown>>()

/** A tab waits for its save before it asks for another, so a queue holds one entry for each tab at most. */
function inTurn<T>(queue: ChatSite | 'watchers', work: () => Promise<T>): Promise<T> {
  const done = (queues.get(queue) ?? Promise.resolve()).then(work, work)
  queues.set(queue, done)
  return done
}

/** Lets the library name a site that has stopped working. */
export async function reportState(site: ChatSite): Promise<void> {
  const [connection, { stopped = null }] = await Promise.all([savedConnection(), settingOf(site)])
  if (connection) await callNode(connection, '/sites', JSON.stringify({ site, stopped }))
}

/** A bot challenge stops automatic saving at once. It resumes once the user has saved a chat with a click. */
export async function noteOutcome(site: ChatSite, outcome: Outcome): Promise<void> {
  const { isOn, failures = 0, stopped } = await settingOf(site)
  const fault = 'fault' in outcome ? outcome.fault : (outcome.refusal?.fault ?? (outcome.changed && 'changed'))
  const reason = stopReasons.find((one) => one === fault)
  if (!isOn || (fault && !reason)) return
  const stops = stopped || reason === 'challenge' || failures + 1 >= MAX_FAILURES
  await storeSetting(site, reason ? { isOn, failures: failures + 1, ...(stops && { stopped: reason }) } : { isOn })
}

function resultOf(outcome: Outcome): SaveResult {
  if (outcome.waitMs) return { waitMs: outcome.waitMs }
  if ('saved' in outcome) return outcome.saved.deleted ? 'never' : outcome.saved.unchanged ? 'unchanged' : 'saved'
  const { fault } = outcome
  if (fault === 'temporary' || fault === 'too-large') return 'never'
  if (fault === 'stopped' || fault === 'unpaired' || fault === 'updated') return 'later'
  return fault === 'unfinished' ? fault : 'unchanged'
}

/** A site's tabs take turns, so that none makes a request after another was told to stop. */
export const saveAutomatically = (site: ChatSite, tab: number): Promise<SaveResult | 'off'> =>
  inTurn(site, async () => {
    const { isOn, stopped } = await settingOf(site)
    if (!isOn) return 'off'
    if (stopped) {
      await Promise.all([showOnIcon(tab, '!', text('automatic-stopped')), reportState(site)])
      return 'unchanged'
    }
    const outcome = await captureTab(tab, site, 'automatic')
    await noteOutcome(site, outcome)
    await ((await settingOf(site)).stopped ? showOnIcon(tab, '!', text('automatic-stopped')) : showOutcome(tab, outcome))
    return resultOf(outcome)
  })

/** Registers the watcher for exactly the sites that are on, and starts it in their open tabs. */
export const updateWatchers = (): Promise<void> =>
  inTurn('watchers', async () => {
    const registered = await browser.scripting.getRegisteredContentScripts()
    for (const site of chatSites) {
      const { isOn } = await settingOf(site)
      if (isOn === registered.some(({ id }) => id === site)) continue
      if (!isOn) {
        await browser.scripting.unregisterContentScripts({ ids: [site] })
        continue
      }
      const [matches, files] = [accessTo(site).origins, ['watcher.js']]
      await browser.scripting.registerContentScripts([{ id: site, matches, js: files }])
      // A sleeping tab may never answer.
      for (const { id: tabId } of await browser.tabs.query({ url: matches }))
        browser.scripting.executeScript({ target: { tabId }, files }).catch(() => {})
    }
  })

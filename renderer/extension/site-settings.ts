/** Whether a site's chats are saved without a click. That needs both the person's choice and the browser's permission. */
import type { ChatSite, StopReason } from '../../node-core/contract/capture.ts'
import { browser } from './browser.ts'
import { sitePages } from './pages.ts'

export interface SiteSetting {
  isOn: boolean
  /** Saves that failed in a row. */
  failures?: number
  stopped?: StopReason
}

export const accessTo = (site: ChatSite): { origins: string[] } => ({ origins: [`https://${sitePages[site].host}/*`] })

export async function settingOf(site: ChatSite): Promise<SiteSetting> {
  const stored = (await browser.storage.local.get(site))[site] as SiteSetting | undefined
  return stored?.isOn && (await browser.permissions.contains(accessTo(site))) ? stored : { isOn: false }
}

export const storeSetting = (site: ChatSite, setting: SiteSetting): Promise<void> =>
  browser.storage.local.set({ [site]: setting })

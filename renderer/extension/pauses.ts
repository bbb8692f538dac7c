/**
 * Waits out a site's rate limit. ChatGPT's limit is shared with the person's own page, which cannot open any chat once it is spent.
 * Invariant: during a pause, neither an automatic save nor a click makes a request to the site.
 */
import type { ChatSite } from '../../node-core/contract/capture.ts'
import { browser } from './browser.ts'

interface Pause {
  until: number
  /** Rate limits in a row. */
  limits: number
}

const MINUTE_MS = 60_000
const MAX_BACKOFF_MS = 60 * MINUTE_MS

/** Stored, because the browser ends the background script during a pause. */
const keyOf = (site: ChatSite): string => `${site} pause`
const pauseOf = async (site: ChatSite): Promise<Pause> =>
  ((await browser.storage.local.get(keyOf(site)))[keyOf(site)] as Pause | undefined) ?? { until: 0, limits: 0 }

/** The milliseconds that are left, or 0. */
export const pauseLeft = async (site: ChatSite): Promise<number> => Math.max(0, (await pauseOf(site)).until - Date.now())

/** Waits as long as the site asks. If it names no time or refuses again, the wait is at least a minute, and doubles each time. */
export async function beginPause(site: ChatSite, retryAfterMs: number | undefined): Promise<number> {
  const { limits } = await pauseOf(site)
  const backoff = limits === 0 && retryAfterMs ? 0 : Math.min(MINUTE_MS * 2 ** limits, MAX_BACKOFF_MS)
  const wait = Math.max(retryAfterMs ?? 0, backoff)
  await browser.storage.local.set({ [keyOf(site)]: { until: Date.now() + wait, limits: limits + 1 } satisfies Pause })
  return wait
}

/** The site has answered again. A pause that another tab has begun meanwhile stays. */
export async function noteAnswered(site: ChatSite): Promise<void> {
  const { until, limits } = await pauseOf(site)
  if (limits > 0 && until <= Date.now()) await browser.storage.local.set({ [keyOf(site)]: { until, limits: 0 } satisfies Pause })
}

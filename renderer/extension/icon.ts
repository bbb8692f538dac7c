/** The toolbar icon shows, for each tab, what was saved. */
import { browser } from './browser.ts'
import type { Outcome } from './save.ts'
import { text } from './text.ts'

export async function showOnIcon(tabId: number, badge: string, title: string): Promise<void> {
  // The tab may be closed by now.
  await Promise.allSettled([
    browser.action.setBadgeBackgroundColor({ tabId, color: badge === '!' ? '#a33b1e' : '#2f5d50' }),
    browser.action.setBadgeText({ tabId, text: badge }),
    browser.action.setTitle({ tabId, title }),
  ])
}

export function showOutcome(tab: number, outcome: Outcome): Promise<void> {
  if (outcome.waitMs) return showOnIcon(tab, '…', text('automatic-waits'))
  if ('fault' in outcome) {
    const isSkipped = ['temporary', 'unfinished', 'no-conversation'].includes(outcome.fault)
    return showOnIcon(tab, isSkipped ? '' : '!', text(outcome.fault))
  }
  const { id, messages, deleted, incomplete } = outcome.saved
  if (deleted) return showOnIcon(tab, '–', text('deleted'))
  if (!id) return showOnIcon(tab, '…', text('queued'))
  return showOnIcon(
    tab,
    messages > 999 ? '999+' : String(messages),
    `${text('saved', messages)} ${incomplete ? text('incomplete') : ''}`.trim(),
  )
}

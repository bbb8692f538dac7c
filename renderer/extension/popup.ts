/** Opening the popup is the click that saves the conversation. Its button opens the share preview. */

import { browser } from './browser.ts'
import { openApp, savedConnection } from './node.ts'
import { siteAt } from './pages.ts'
import type { Outcome } from './save.ts'
import { showSwitches } from './site-switches.ts'
import { language, type MessageName, text } from './text.ts'
import { element, showStatus } from './view.ts'

const actions = element('#actions')

function addButton(name: MessageName, onclick: () => unknown): void {
  actions.append(Object.assign(document.createElement('button'), { textContent: text(name), onclick }))
  actions.querySelector('button')?.focus()
}

const timeAfter = (milliseconds: number): string =>
  new Intl.DateTimeFormat(language, { timeStyle: 'medium' }).format(Date.now() + milliseconds)

async function capture(): Promise<void> {
  actions.replaceChildren()
  showStatus(text('saving'))
  const [tab] = await browser.tabs.query({ active: true, currentWindow: true })
  const refused = (error: unknown): Outcome => ({ fault: 'refused', detail: String(error) })
  const outcome: Outcome = tab
    ? await browser.runtime.sendMessage<Outcome>({ tab: tab.id, url: tab.url }).catch(refused)
    : { fault: 'unreadable' }
  const site = siteAt(tab?.url)
  if (site && !tab?.incognito) void showSwitches([site])
  const { waitMs, mismatch } = outcome
  const notes = [waitMs ? text('wait', timeAfter(waitMs)) : undefined, mismatch && text(mismatch)]
  if ('fault' in outcome) {
    showStatus(text(outcome.fault), outcome.detail, ...notes)
    if (outcome.fault !== 'unpaired') addButton('again', capture)
    if (outcome.fault === 'unpaired' || outcome.fault === 'stopped') addButton('connect', () => browser.runtime.openOptionsPage())
    return
  }
  const { saved, changed, origins } = outcome
  const { id, messages, incomplete, missingFiles } = saved
  const connection = await savedConnection()
  showStatus(
    id ? text('saved', messages) : text('queued'),
    changed && text('fallback'),
    incomplete && text('incomplete'),
    missingFiles > 0 && text('missing-files', missingFiles),
    ...notes,
  )
  if (id && connection) addButton('share', () => openApp(connection, 'share', id))
  if (origins.length > 0) addButton('allow-files', async () => (await browser.permissions.request({ origins })) && capture())
}

void capture()

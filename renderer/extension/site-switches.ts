/** The switches for automatic saving, with the providers' terms, in the popup and on the options page. */
import type { ChatSite } from '../../node-core/contract/capture.ts'
import { browser } from './browser.ts'
import { sitePages } from './pages.ts'
import { accessTo, settingOf, storeSetting } from './site-settings.ts'
import { text } from './text.ts'
import { element } from './view.ts'

function create<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, ...children: (Node | string)[]): HTMLElementTagNameMap[Tag] {
  const made = document.createElement(tag)
  made.append(...children)
  return made
}

async function switchFor(site: ChatSite, label: string): Promise<HTMLElement> {
  const { isOn, stopped } = await settingOf(site)
  const box = Object.assign(create('input'), { type: 'checkbox', checked: isOn })
  const note = create('small', stopped ? text('automatic-stopped') : '')
  box.setAttribute('aria-describedby', 'terms')
  box.addEventListener('change', async () => {
    note.remove()
    // The browser's prompt can close the popup, so the choice is stored first. Waiting for that would end the user gesture.
    void storeSetting(site, { isOn: box.checked })
    const isDone = await browser.permissions[box.checked ? 'request' : 'remove'](accessTo(site)).catch(() => false)
    if (isDone || !box.checked) return
    box.checked = false
    await storeSetting(site, { isOn: false })
  })
  return create('div', create('label', box, label), note)
}

export async function showSwitches(sites: readonly ChatSite[]): Promise<void> {
  const isOne = sites.length === 1
  const switches = await Promise.all(sites.map((site) => switchFor(site, isOne ? text('automatic') : sitePages[site].host)))
  const terms = Object.assign(create('small', text('automatic-terms')), { id: 'terms' })
  element('#automatic').replaceChildren(
    ...(isOne ? [] : [create('h2', text('automatic'))]),
    ...switches,
    create('small', text('automatic-how')),
    terms,
  )
}

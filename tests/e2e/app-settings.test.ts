/** The settings that appear only in the desktop app. The test plays the app. */
import type { Browser, Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import type { UpdatesState } from '../../node-core/contract/desktop/updates.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { type AppBridge, bridgeTo } from '../kit/desktop/app-bridge.ts'
import { newMachine, type Serving } from '../kit/nodes/machine.ts'
import { signIn } from '../kit/nodes/plain-http.ts'
import { setUpWith } from '../kit/requires.ts'

let node: Serving
let browser: Browser
let token: string
setUpWith('chromium', async (cleanup) => {
  const machine = cleanup.use(await newMachine())
  node = await machine.serve()
  token = (await signIn(node.link)).token
  browser = cleanup.use(await launchChromium())
})

describe('in the desktop app', () => {
  const state: UpdatesState = { by: 'app', version: '1.4.0', on: false, channel: 'stable', looked: null, phase: { is: 'idle' } }
  const within = async (answers: object, act: (inside: Page, app: AppBridge) => Promise<void>) => {
    const apart = await browser.newContext({ locale: 'en' })
    const inside = await apart.newPage()
    await inside.addInitScript(() => localStorage.setItem('preferences', '{"welcomed":true}'))
    const app = await bridgeTo(inside, token, { ...answers })
    await inside.goto(`${node.origin}/settings/status`)
    await act(inside, app)
    await apart.close()
  }

  it('the update settings show an update’s download progress and release notes, and request a restart on “Restart now”', () =>
    within({ 'updates.state': state, 'updates.choose': { ...state, on: true } }, async (inside, app) => {
      const part = inside.getByRole('region', { name: 'Updates' })
      await part.getByText('This is VIVIM 1.4.0.', { exact: false }).waitFor()
      expect(await part.getByRole('radio', { name: 'Manually' }).isChecked()).toBe(true)
      // Not `check`: it is the app that says what is chosen, a moment later.
      await part.getByRole('radio', { name: 'Once a day' }).click()
      await expect.poll(() => part.getByRole('radio', { name: 'Once a day' }).isChecked()).toBe(true)
      await part.getByRole('button', { name: 'Check now' }).click()
      await app.tell({ type: 'updates', state: { ...state, phase: { is: 'loading', version: '1.5.0', share: 0.25 } } })
      expect(await part.getByRole('progressbar').getAttribute('value')).toBe('0.25')
      await app.tell({ type: 'updates', state: { ...state, phase: { is: 'failed', why: 'untrusted' } } })
      await part.getByText('it is not signed by the developers of this app', { exact: false }).waitFor()
      const notes = 'A [link](https://example.org/) <img src=x onerror="document.title=1"> <b id="raw">bold</b>'
      await app.tell({ type: 'updates', state: { ...state, phase: { is: 'ready', version: '1.5.0', notes } } })
      await part.getByRole('link', { name: 'link' }).waitFor()
      expect(await part.locator('img, #raw').count()).toBe(0)
      expect(await axeFindings(inside)).toEqual([])
      await part.getByRole('button', { name: 'Restart now' }).press('Enter')
      await expect
        .poll(() => app.calls.filter(({ name }) => name.startsWith('updates.')))
        .toEqual([
          { name: 'updates.state', input: undefined },
          { name: 'updates.choose', input: { on: true } },
          { name: 'updates.look', input: undefined },
          { name: 'updates.restart', input: undefined },
        ])
    }))

  it('the update settings have no controls when the operating system is responsible for updating the app', () =>
    within({ 'updates.state': { ...state, by: 'system' } }, async (inside) => {
      const part = inside.getByRole('region', { name: 'Updates' })
      await part.getByText('Your system updates this app.', { exact: false }).waitFor()
      expect(await part.locator('button, input').count()).toBe(0)
    }))
})

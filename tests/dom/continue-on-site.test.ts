import { cleanup, render } from '@testing-library/react'
import { createElement as h } from 'react'
import { IntlProvider } from 'react-intl'
import { afterEach, expect, it, vi } from 'vitest'
import { ContinueOnSite } from '../../renderer/components/continue-on-site.tsx'
import english from '../../renderer/messages/en/index.ts'
import { press, screen, user } from '../kit/dom/app.ts'

afterEach(() => {
  cleanup()
  Reflect.deleteProperty(window, 'vivim')
  vi.restoreAllMocks()
})

it.each([
  ['opens the site in a browser', false],
  ['only links to the site in the app, whose save dialog it would cover', true],
])('after saving a long chat, %s', async (_, isApp) => {
  if (isApp) Reflect.set(window, 'vivim', {})
  const open = vi.spyOn(window, 'open').mockReturnValue(null)
  const download = vi.spyOn(HTMLAnchorElement.prototype, 'click').mockReturnValue()
  vi.spyOn(URL, 'createObjectURL').mockReturnValue('blob:chat')
  const prepared = { title: 'Beds', prompt: 'word '.repeat(10_000), omitted: 0, budget: 0, missingFiles: [] }
  render(h(IntlProvider, { locale: 'en', messages: english }, h(ContinueOnSite, { prepared })))
  await press('Claude')
  expect((await screen.findByRole('link')).getAttribute('href')).toBe('https://claude.ai/new')
  expect([download.mock.calls.length, open.mock.calls.length]).toEqual([1, isApp ? 0 : 1])
})

it.each([
  ['Claude', 1],
  [english['agents.continue.file'], 0],
])('saves one file after a double click on “%s”', async (name, tabs) => {
  const open = vi.spyOn(window, 'open').mockReturnValue(null)
  const download = vi.spyOn(HTMLAnchorElement.prototype, 'click').mockReturnValue()
  vi.spyOn(URL, 'createObjectURL').mockReturnValue('blob:chat')
  const prepared = { title: 'Beds', prompt: 'word '.repeat(10_000), omitted: 0, budget: 0, missingFiles: [] }
  render(h(IntlProvider, { locale: 'en', messages: english }, h(ContinueOnSite, { prepared })))
  await user.dblClick(screen.getByRole('button', { name }))
  expect([download.mock.calls.length, open.mock.calls.length]).toEqual([1, tabs])
})

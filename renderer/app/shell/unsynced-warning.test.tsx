import { renderToStaticMarkup } from 'react-dom/server'
import { IntlProvider } from 'react-intl'
import { expect, it } from 'vitest'
import english from '../../messages/en/index.ts'
import { EvictionWarning } from './unsynced-warning.tsx'

const shown = (waiting: number, persisted: boolean): string =>
  renderToStaticMarkup(
    <IntlProvider locale="en" messages={english}>
      <EvictionWarning figures={{ waiting, persisted }} />
    </IntlProvider>,
  )

it('warns that pending changes may be lost when the browser has not granted persistent storage', () => {
  expect(shown(2, false)).toContain('2 changes are unsent and may be lost if the browser runs out of space')
  expect(shown(2, true)).toBe('')
  expect(shown(0, false)).toBe('')
})

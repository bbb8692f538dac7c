import { render } from '@testing-library/react'
import { createElement, useEffect } from 'react'
import { IntlProvider } from 'react-intl'
import { expect, it } from 'vitest'
import { ToastProvider, useToast } from '../../renderer/components/overlays/toasts.tsx'

function Sender() {
  const toast = useToast()
  useEffect(() => {
    for (const words of ['Ready', 'Saved', 'Ready']) toast({ words })
  }, [toast])
  return null
}

it('replaces a toast that has the same words', () => {
  const toasts = createElement(ToastProvider, null, createElement(Sender))
  const { container, unmount } = render(createElement(IntlProvider, { locale: 'en', messages: { 'app.close': 'Close' } }, toasts))
  expect([...container.querySelectorAll('p')].map(({ textContent }) => textContent)).toEqual(['Saved', 'Ready'])
  unmount()
})

import { useLayoutEffect } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it, vi } from 'vitest'
import { lazyComponent } from './lazy-component.tsx'

/** As much of a document as React asks for where what it draws has no elements. */
function emptyPlace(): HTMLElement {
  const node = { addEventListener: () => undefined }
  vi.stubGlobal('window', { HTMLIFrameElement: class {} })
  return Object.assign(Object.create(node), {
    nodeType: 1,
    tagName: 'DIV',
    ownerDocument: Object.assign(Object.create(node), { nodeType: 9, defaultView: window }),
  })
}

/** Code that was on its way already arrives here. */
function Ahead({ begin }: { begin: () => Promise<unknown> }) {
  useLayoutEffect(() => void begin(), [begin])
  return null
}

it('renders a lazy-loaded React component when its code arrives after the first render but before effects run', async () => {
  const shown = vi.fn(() => null)
  const { Part, begin } = lazyComponent(async () => ({ default: shown }))
  createRoot(emptyPlace()).render([<Part key="part" />, <Ahead key="ahead" begin={begin} />])
  await expect.poll(() => shown.mock.calls.length).toBeGreaterThan(0)
})

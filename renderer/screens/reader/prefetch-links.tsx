import { useQueryClient } from '@tanstack/react-query'
import { useEffect } from 'react'
import { useClient } from '../../app/client-context.tsx'
import { lazyReader } from './reader-part.ts'

/** A pointer or a key that only passes over a link asks for nothing. */
const restMs = 40

/** Prefetches the conversation of any link that the pointer or the focus rests on. Posts are left alone: a read can use up a view. */
export default function PrefetchLinks() {
  const client = useClient()
  const queries = useQueryClient()
  useEffect(() => {
    const abort = new AbortController()
    let timer: ReturnType<typeof setTimeout> | undefined
    let last: string | null | undefined
    function load(address: string): void {
      const asking = import('./prefetch.ts').then(({ prefetch }) => prefetch(queries, client, address))
      void Promise.allSettled([asking, lazyReader.begin()])
    }
    function reached({ type, target }: Event): void {
      const link = target instanceof Element ? target.closest('a[href^="/c/"]:not([role="checkbox"])') : null
      const address = link?.getAttribute('href')
      if (address === last) return
      last = address
      clearTimeout(timer)
      if (address) timer = setTimeout(load, type === 'focusin' ? 3 * restMs : restMs, address)
    }
    for (const type of ['pointerover', 'focusin'])
      document.addEventListener(type, reached, { passive: true, signal: abort.signal })
    return () => {
      abort.abort()
      clearTimeout(timer)
    }
  }, [queries, client])
  return null
}

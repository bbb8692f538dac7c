/** Has the node ready for a share's preview while someone reads the conversation. */
import { useEffect } from 'react'
import { shares } from '../../node-core/contract/api/social/shares.ts'
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { useClient } from '../app/client-context.tsx'

/** The conversation appears first, and one that is only leafed through costs nothing. */
const FIRST_MS = 2000
/** The node stays ready for 30 seconds. */
const REPEAT_MS = 20_000
const signsOfUse = ['pointermove', 'keydown', 'scroll'] as const

/** The request is repeated only after a sign of use, so that the node behind an unattended window is idle. */
export function usePreparedPreview(conversation: ConversationId): void {
  const { call } = useClient()
  useEffect(() => {
    const left = new AbortController()
    let isDue = false
    let timer = setTimeout(prepare, FIRST_MS)
    function prepare(): void {
      isDue = false
      timer = setTimeout(() => {
        isDue = true
      }, REPEAT_MS)
      // The preview works without this, and reports its own errors.
      call(shares['shares.prepare'], { conversation }, left.signal).catch(() => undefined)
    }
    for (const type of signsOfUse)
      document.addEventListener(type, () => isDue && prepare(), { capture: true, passive: true, signal: left.signal })
    return () => {
      clearTimeout(timer)
      left.abort()
    }
  }, [call, conversation])
}

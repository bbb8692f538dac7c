import { useEffect, useState } from 'react'
import { useLocationProperty } from 'wouter/use-browser-location'
import type { ChatMessage } from '../../../node-core/contract/api/social/chats.ts'
import type { Pages } from '../../queries/social.ts'

/** The search for a message stops after loading this many. */
export const MAX_MESSAGES = 5000

/** Returns a function that scrolls to a message, after loading earlier ones if necessary. Starts at the URL's fragment. */
export function useReveal({ items, more }: Pages<ChatMessage>): (message: string) => void {
  const fragment = useLocationProperty(() => location.hash.slice(1))
  const [wanted, setWanted] = useState(fragment)
  useEffect(() => setWanted(fragment), [fragment])
  const count = items?.length
  // biome-ignore lint/correctness/useExhaustiveDependencies: `more` is new at each render, and must run once for each page.
  useEffect(() => {
    if (!wanted || count === undefined) return
    const bubble = document.getElementById(`message-${wanted}`)
    if (!bubble && more && count < MAX_MESSAGES) return more()
    setWanted('')
    bubble?.setAttribute('data-revealed', '')
    bubble?.scrollIntoView({ block: 'center' })
    // A dialog that is closing returns the focus first.
    requestAnimationFrame(() => bubble?.focus({ preventScroll: true }))
  }, [wanted, count])
  return setWanted
}

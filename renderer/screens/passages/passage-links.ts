import { useSyncExternalStore } from 'react'

let shownTag = ''
const listeners = new Set<() => void>()

/** Sets the tag that the page of passages shows, or the starred ones for ''. A tag is the user's text, so no address holds it. */
export function presetTag(tag: string): void {
  shownTag = tag
  for (const listener of listeners) listener()
}

function subscribe(changed: () => void): () => void {
  listeners.add(changed)
  return () => listeners.delete(changed)
}
export const useShownTag = (): string => useSyncExternalStore(subscribe, () => shownTag)

/** The place of a conversation, a message or a unit in the reader. */
export function passageAddress(target: string, isStarred: boolean): string {
  const [conversation, message, unit = 0] = target.split('-')
  return `/c/${conversation}${message ? `?${isStarred ? 'starred&' : ''}unit=${conversation}-${message}-${unit}` : ''}`
}

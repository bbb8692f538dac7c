import { useSyncExternalStore } from 'react'
import type { Drafts } from './drafts.ts'
import { requiredContext } from './required-context.ts'

/** The store of unsaved drafts. */
export const [DraftsProvider, useDrafts] = requiredContext<Drafts>('drafts')

/** Like `useState('')`, but the text survives unmounting. `place` is a unique key. */
export function useDraft(place: string): readonly [string, (text: string) => void] {
  const drafts = useDrafts()
  const text = useSyncExternalStore(drafts.subscribe, () => drafts.text(place))
  return [text, (next) => drafts.write(place, next)]
}

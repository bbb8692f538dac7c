import { createContext, useContext, useSyncExternalStore } from 'react'
import type { Drafts } from './drafts.ts'

const Context = createContext<Drafts | undefined>(undefined)
export const DraftsProvider = Context

/** The store of unsaved drafts. */
export function useDrafts(): Drafts {
  const drafts = useContext(Context)
  if (!drafts) throw new Error('There are no drafts above this component.')
  return drafts
}

/** Like `useState('')`, but the text survives unmounting. `place` is a unique key. */
export function useDraft(place: string): readonly [string, (text: string) => void] {
  const drafts = useDrafts()
  const text = useSyncExternalStore(drafts.subscribe, () => drafts.text(place))
  return [text, (next) => drafts.write(place, next)]
}

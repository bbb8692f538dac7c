/** Holds unsaved drafts in memory across the reload caused by locking, and returns them to the same window after unlocking. */
import { VivimError } from '../../node-core/contract/errors.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'

/** Maximum drafts per window. The least recently edited one is evicted. */
const maxDrafts = 50

export interface Drafts {
  readonly handlers: Pick<ShellHandlers<{ sender: object }>, 'drafts.load' | 'drafts.keep'>
  /** Whether a locked window has drafts, which its renderer cannot warn about on close. */
  withheld(contents: object): boolean
}

/** @param open whether the windows are unlocked */
export function createDrafts(open: () => boolean): Drafts {
  // Keyed by `WebContents`, which survives reloads and is released with the window.
  const windows = new WeakMap<object, Map<string, string>>()
  const handlers: Drafts['handlers'] = {
    'drafts.load': (_, { sender }) => {
      if (!open()) throw new VivimError('locked')
      return Object.fromEntries(windows.get(sender) ?? [])
    },
    // Accepted while locked, because the last keystrokes may still be in flight.
    'drafts.keep': ({ place, text }, { sender }) => {
      const drafts = windows.getOrInsertComputed(sender, () => new Map())
      drafts.delete(place)
      if (text === '') return
      drafts.set(place, text)
      const [oldest] = drafts.keys()
      if (drafts.size > maxDrafts && oldest !== undefined) drafts.delete(oldest)
    },
  }
  return {
    handlers,
    withheld: (contents) => !open() && [...(windows.get(contents)?.values() ?? [])].some((text) => text.trim() !== ''),
  }
}

/**
 * What a person is writing in a window and has not kept yet. A lock loads every page anew, so that nothing of the library stays
 * in it; this outlives that here, in memory alone, and goes back to the same window once it is open.
 */
import { VivimError } from '../../node-core/contract/errors.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'

/** Of one window; the one that was written in longest ago is forgotten first. */
const maxDrafts = 50

export interface Drafts {
  readonly handlers: Pick<ShellHandlers<{ sender: object }>, 'drafts.load' | 'drafts.keep'>
  /** Whether text waits here that a window's page cannot have now, and so cannot ask about as it is closed. */
  withheld(contents: object): boolean
}

/** @param open whether windows show the library */
export function createDrafts(open: () => boolean): Drafts {
  // By each window's contents, which outlive its pages and end with it.
  const windows = new WeakMap<object, Map<string, string>>()
  const handlers: Drafts['handlers'] = {
    'drafts.load': (_, { sender }) => {
      if (!open()) throw new VivimError('locked')
      return Object.fromEntries(windows.get(sender) ?? [])
    },
    // Also while they lock: the last letters may be on their way.
    'drafts.keep': ({ place, text }, { sender }) => {
      const drafts = windows.get(sender) ?? new Map<string, string>()
      windows.set(sender, drafts)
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

/**
 * Unsaved text, by key. Drafts survive navigation, and on desktop also reloads, because the main process has an in-memory
 * copy. They are never written to disk, and to browser storage only for the reload in `lost-database.ts`.
 */
import { MAX_DRAFT_LENGTH } from '../../node-core/contract/desktop/shell.ts'
import type { Host } from './host.ts'

export interface Drafts {
  /** Empty if there is no draft. */
  text(place: string): string
  all(): Record<string, string>
  /** An empty string removes the draft. */
  write(place: string, text: string): void
  /** Restores this window's drafts from the main process after unlock. */
  restore(): Promise<void>
  forget(): void
  subscribe(changed: () => void): () => void
  /** The saves to the node that wait, by place. They outlive a form, so that sending a text and leaving still discards its draft. */
  readonly timers: Map<string, ReturnType<typeof setTimeout>>
  /** The last save of each place. The next one waits for it, so that an older text never replaces a newer one. */
  readonly saves: Map<string, Promise<void>>
}

/** @param page prompts before unloading with unsaved drafts */
export function createDrafts(host: Pick<Host, 'offers' | 'call'>, page: EventTarget): Drafts {
  const texts = new Map<string, string>()
  const listeners = new Set<() => void>()
  /** Whether changes are mirrored to the main process. False until restored, so its copy is not overwritten. */
  let shared = false
  const at = (place: string) => texts.get(place) ?? ''
  const tell = (place: string) => {
    // biome-ignore lint/plugin: the store of drafts is no component, and saves without being asked.
    if (shared) void host.call('drafts.keep', { place, text: at(place).slice(0, MAX_DRAFT_LENGTH) }).catch(() => undefined)
  }
  const write = (place: string, text: string) => {
    if (text === at(place)) return
    if (text === '') texts.delete(place)
    else texts.set(place, text)
    tell(place)
    for (const listener of listeners) listener()
  }
  page.addEventListener('beforeunload', (event) => {
    if ([...texts.values()].some((text) => text.trim() !== '')) event.preventDefault()
  })
  return {
    timers: new Map(),
    saves: new Map(),
    text: at,
    all: () => Object.fromEntries(texts),
    write,
    async restore() {
      if (shared || !host.offers('drafts.load')) return
      // Fails if the window was locked again; the next unlock retries.
      // biome-ignore lint/plugin: a read before anything is shown.
      const held = await host.call('drafts.load', undefined).catch(() => undefined)
      if (!held || shared) return
      // Append anything the user typed while the node was starting.
      for (const [place, text] of Object.entries(held)) write(place, [text, at(place)].filter(Boolean).join(' '))
      shared = true
      for (const place of texts.keys()) tell(place)
    },
    forget() {
      for (const place of [...texts.keys()]) write(place, '')
    },
    subscribe(changed) {
      listeners.add(changed)
      return () => listeners.delete(changed)
    },
  }
}

/** UI preferences. Stored only in this browser or app, and never contain library content. */
import { useSyncExternalStore } from 'react'
import { z } from 'zod'
import { languages } from './language/languages.ts'

const shape = z.object({
  theme: z.enum(['system', 'light', 'dark']).catch('system'),
  language: z.enum(['system', ...languages, 'pseudo']).catch('system'),
  textSize: z.enum(['usual', 'large', 'larger']).catch('usual'),
  readingFont: z.enum(['sans', 'serif']).catch('sans'),
  /** How much of an agent's work the last share included: no tool calls, the calls, or their output too. */
  sharedSteps: z.enum(['none', 'calls', 'output']).catch('none'),
  sidebarFolded: z.boolean().optional().catch(undefined),
  /** How many rows the sidebar's projects took, so that it can keep room for them while they load. */
  projectRows: z.int().min(0).max(10).optional().catch(undefined),
  /** Whether the user closed the outline that stands beside a conversation in a wide window. */
  outlineClosed: z.boolean().optional().catch(undefined),
  /** Whether onboarding was completed or skipped. */
  welcomed: z.boolean().catch(false),
  /** Acknowledged devices, encoded by `known-devices.ts`. */
  devicesKnown: z.string().catch(''),
  /** Fork warnings up to this time (Unix ms) were dismissed. */
  devicesSeen: z.number().catch(0),
  /** Whether to cache conversations offline when this browser is paired. */
  holds: z.boolean().catch(true),
  /** Whether that cache takes older conversations too. */
  keepsAll: z.boolean().catch(true),
  /** Whether to offer installing the app and notifications. Pairing sets it. */
  offersSetup: z.boolean().optional().catch(undefined),
  /** Whether a cache existed. Used to detect eviction by the browser. */
  held: z.boolean().catch(false),
  /** Why this browser's key was deleted, for the sign-in screen after a reload. */
  signedOut: z.enum(['left', 'left-offline', 'revoked', 'forgotten']).optional().catch(undefined),
  /** Whether the account had friends at the last start. If so, the code that picks the first page loads at once. */
  hadFriends: z.boolean().optional().catch(undefined),
  /** Whether this device has said that it is ready to work offline. */
  saidReady: z.boolean().optional().catch(undefined),
  /** `here` if this device is paired with a home server. Otherwise the address of one that it could use. */
  homeServer: z.string().optional().catch(undefined),
  /** Whether the user declined the offer of the browser extension. */
  declinedExtension: z.boolean().optional().catch(undefined),
  /** Whether the user was told of assistants that read everything although nobody chose that. */
  saidReaders: z.boolean().optional().catch(undefined),
})
export type Preferences = z.output<typeof shape>
/** The display language. `pseudo` exposes untranslated strings. */
export type Language = Exclude<Preferences['language'], 'system'>

/** Persists preferences in browser storage or the desktop app. */
export interface PreferenceStore {
  load(): Promise<string | null>
  /** Saves only these keys, because other tabs may have changed the rest. */
  save(some: Partial<Preferences>): void
  /** Calls `onMessage` with the stored JSON when another tab changes it. */
  follow(onMessage: (text: string | null) => void): void
}

export interface PreferenceManager {
  readonly current: Preferences
  change(some: Partial<Preferences>): void
  subscribe(changed: () => void): () => void
}

/** Loads preferences, using defaults for invalid values. */
export async function loadPreferences(store: PreferenceStore): Promise<PreferenceManager> {
  let current = shape.parse(readJson(await store.load()))
  const listeners = new Set<() => void>()
  const become = (next: Preferences) => {
    current = next
    for (const listener of listeners) listener()
  }
  store.follow((text) => become(shape.parse(readJson(text))))
  return {
    get current() {
      return current
    },
    change(some) {
      become({ ...current, ...some })
      store.save(some)
    },
    subscribe(changed) {
      listeners.add(changed)
      return () => listeners.delete(changed)
    },
  }
}

const storageKey = 'preferences'

/** The part of `Window` that preferences need. */
interface StorageWindow {
  readonly localStorage: Pick<Storage, 'getItem' | 'setItem'>
  addEventListener(type: 'storage', onMessage: (event: Pick<StorageEvent, 'key' | 'newValue'>) => void): void
}

/** Uses localStorage. If it is blocked, preferences last until the page closes. */
export const browserPreferences = (page: StorageWindow): PreferenceStore => ({
  async load() {
    try {
      return page.localStorage.getItem(storageKey)
    } catch {
      return null
    }
  },
  save(some) {
    try {
      const { localStorage: storage } = page
      storage.setItem(storageKey, JSON.stringify({ ...readJson(storage.getItem(storageKey)), ...some }))
    } catch {
      // Storage is blocked or full. The values stay in memory.
    }
  },
  follow(onMessage) {
    page.addEventListener('storage', ({ key, newValue }) => {
      if (key === storageKey) onMessage(newValue)
    })
  },
})

export const usePreferences = (keeper: PreferenceManager): Preferences =>
  useSyncExternalStore(keeper.subscribe, () => keeper.current)

/** Sets the data attributes that the style sheets use. */
export function applyPreferences({ theme, textSize, readingFont }: Preferences, root: HTMLElement): void {
  root.dataset['theme'] = theme
  root.dataset['textSize'] = textSize
  root.dataset['readingFont'] = readingFont
}

function readJson(text: string | null): object {
  try {
    const value: unknown = JSON.parse(text ?? '{}')
    return typeof value === 'object' && value !== null ? value : {}
  } catch {
    return {}
  }
}

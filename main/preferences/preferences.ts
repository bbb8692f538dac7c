/** Persists UI preferences to a file, because the renderer's own storage is in memory only. */
import { readFileSync } from 'node:fs'
import { z } from 'zod'
import { attempt } from '../../node-core/contract/attempt.ts'
import { shellMethods } from '../../node-core/contract/desktop/shell.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import { replaceFileSync } from '../small-file.ts'

const chosen = z.object({ language: z.string() })
const text = shellMethods['preferences.save'].input

export interface Preferences {
  readonly handlers: Pick<ShellHandlers, 'preferences.load' | 'preferences.save'>
  /** The chosen UI language. Undefined means the system language. */
  readonly language: string | undefined
  /** Calls `changed` whenever another language was chosen. */
  onLanguage(changed: () => void): void
}

/**
 * Stores UI preferences at `path`.
 * @param tell receives all preferences after each change, to broadcast to the windows
 */
export function createPreferences(path: string, tell: (kept: string) => void): Preferences {
  const listeners = new Set<() => void>()
  // First run or corrupt file: use the defaults.
  const load = () => attempt(() => text.parse(readFileSync(path, 'utf8'))) ?? null
  let language = languageOf(load())
  return {
    handlers: {
      'preferences.load': load,
      'preferences.save': (changed) => {
        // Merge the changed keys, so that changes from other windows are not overwritten.
        const kept = text.parse(JSON.stringify({ ...JSON.parse(load() ?? '{}'), ...JSON.parse(changed) }))
        replaceFileSync(path, kept)
        tell(kept)
        const next = languageOf(kept)
        if (next === language) return
        language = next
        for (const listener of listeners) listener()
      },
    },
    get language() {
      return language
    },
    onLanguage(changed) {
      listeners.add(changed)
    },
  }
}

function languageOf(kept: string | null): string | undefined {
  const { data } = chosen.safeParse(JSON.parse(kept ?? '{}'))
  return data?.language === 'system' ? undefined : data?.language
}

/**
 * iOS can cut a page off from IndexedDB after a return from the background. Only a reload helps, and a Home Screen app has no button
 * for that. Drafts cross the reload in `sessionStorage`, and are removed from there as the page starts.
 */
import { z } from 'zod'
import { attempt } from '../../node-core/contract/attempt.ts'
import type { Drafts } from './drafts.ts'

const KEY = 'vivim-reloaded'
/** If a reload did not help, the next one waits this long. */
const RELOAD_PAUSE_MS = 10 * 60_000
const record = z.object({ at: z.number(), drafts: z.record(z.string(), z.string()).optional() })

export interface ReloadDeps {
  readonly drafts: Pick<Drafts, 'all' | 'write' | 'forget'>
  /** A function, because reading `sessionStorage` can throw. */
  storage(): Pick<Storage, 'getItem' | 'setItem'>
  /** The texts in the page's text areas. */
  typed(): string[]
  now(): number
  reload(): void
}

/** Restores the drafts from before a reload. Returns the function to call with each failure to open the database. */
export function reloadWhenDatabaseIsLost({ drafts, storage, typed, now, reload }: ReloadDeps): (error: unknown) => void {
  const save = (value: z.output<typeof record>): boolean =>
    attempt(() => storage().setItem(KEY, JSON.stringify(value)) ?? true) ?? false
  const before = attempt(() => record.parse(JSON.parse(storage().getItem(KEY) ?? '')))
  for (const [place, text] of Object.entries(before?.drafts ?? {})) drafts.write(place, text)
  if (before?.drafts) save({ at: before.at })
  let reloadedAt = before?.at ?? Number.NEGATIVE_INFINITY
  return (error) => {
    if (!String(error).includes('Indexed Database server lost') || now() - reloadedAt < RELOAD_PAUSE_MS) return
    const kept = drafts.all()
    // Do not reload while typed text is in no draft; a later failure tries again. Some drafts are JSON.
    const isKept = (text: string) => Object.values(kept).some((draft) => draft === text || draft.includes(JSON.stringify(text)))
    if (typed().some((text) => text.trim() !== '' && !isKept(text))) return
    if (!save({ at: now(), drafts: kept })) return
    reloadedAt = now()
    // Otherwise the browser would ask whether to leave the page.
    drafts.forget()
    reload()
  }
}

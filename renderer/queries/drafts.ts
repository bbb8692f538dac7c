/**
 * Half-written messages, notes and posts. The node keeps them encrypted, so they survive a reload without reaching browser
 * storage. Until the node has saved a text, the window holds it in memory. A text with a recovery phrase or an invite link stays
 * there, because the node refuses it. The node cannot recognize a passphrase, so never use this for a passphrase field.
 */
import { queryOptions, useQuery, useQueryClient } from '@tanstack/react-query'
import { useCallback, useEffect, useReducer } from 'react'
import { drafts } from '../../node-core/contract/api/social/drafts.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import { useClient } from '../app/client-context.tsx'
import { useDraft, useDrafts } from '../app/drafts-context.tsx'
import { useHasQueue } from '../app/offline-context.tsx'
import type { Client } from '../client.ts'
import { EARLY } from '../offline/social/unsent.ts'

const SAVE_DELAY_MS = 300
const RETRY_DELAY_MS = 2000

/** The place of a copy of the newest draft with several parts. A reload loses the selection that leads to the draft itself. */
export const NEWEST_COLLECTION = 'newest collection'

/** The new text, or a function of the current text. */
export type DraftChange = string | ((current: string) => string)

const draftQuery = (call: Client['call'], place: string) =>
  queryOptions({
    queryKey: ['drafts', place],
    meta: { shows: [] },
    queryFn: async () => (await call(drafts['drafts.get'], { place })).text,
    retry: false,
  })

interface DraftRead {
  /** Why it is not known whether the node has a draft. */
  error: Error | null
  /** Resolves to the text that the node has now. */
  again(): Promise<string | undefined>
}

/** Combines the stored draft with what was typed before it was read. */
type Join = (stored: string, typed: string) => string

export const joinLines: Join = (stored, typed) => [stored, typed].filter(Boolean).join('\n')

const applied = (change: DraftChange, current: string): string => (typeof change === 'string' ? change : change(current))

/** Returns a function that shows a change at once, and stores it after a pause. */
function useSave(place: string): (change: DraftChange) => void {
  const { call } = useClient()
  const queries = useQueryClient()
  const unsavedDrafts = useDrafts()
  // A query tells its components of a change only later, and a field must show each change at once.
  const [, render] = useReducer((count: number) => count + 1, 0)

  return useCallback(
    (change: DraftChange): void => {
      const { queryKey } = draftQuery(call, place)
      const { timers, saves } = unsavedDrafts
      const text = applied(change, unsavedDrafts.text(place) || (queries.getQueryData(queryKey) ?? ''))
      let timer: ReturnType<typeof setTimeout>
      function remember(): void {
        void queries.cancelQueries({ queryKey })
        queries.setQueryData(queryKey, text)
      }
      async function send(): Promise<void> {
        const { withheld } = await call(drafts['drafts.set'], { place, text })
        if (timers.get(place) !== timer) return
        timers.delete(place)
        if (withheld) return
        remember()
        unsavedDrafts.write(place, '')
      }
      // The node still has an older draft. After a reload, that would bring back what the user has since hidden or left out.
      function retry(error: unknown): void {
        const isCurrent = timers.get(place) === timer && unsavedDrafts.text(place) === text
        if (isCurrent && isVivimError(error, 'unavailable')) saveAfter(RETRY_DELAY_MS)
      }
      function saveAfter(delayMs: number): void {
        clearTimeout(timers.get(place))
        timer = setTimeout(() => saves.set(place, (saves.get(place) ?? Promise.resolve()).then(send).catch(retry)), delayMs)
        timers.set(place, timer)
      }
      saveAfter(text ? SAVE_DELAY_MS : 0)
      remember()
      unsavedDrafts.write(place, text)
      render()
    },
    [call, place, queries, unsavedDrafts],
  )
}

/**
 * The text is undefined while it loads, and empty if it cannot be read. Typing is possible in both cases: that text stays
 * apart until the stored draft is read, so that it cannot overwrite the draft. A paired device stores it meanwhile.
 * Without `join`, the two are never combined: the stored draft returns once the typed one is sent or discarded.
 */
export function useSavedDraft(
  place: string,
  join?: Join,
): readonly [string | undefined, (change: DraftChange) => void, DraftRead] {
  const { call } = useClient()
  const queries = useQueryClient()
  const unsavedDrafts = useDrafts()
  const hasQueue = useHasQueue()
  const earlyPlace = EARLY + place
  const [save, saveEarly] = [useSave(place), useSave(earlyPlace)]
  const [[unsaved], [unsavedEarly]] = [useDraft(place), useDraft(earlyPlace)]
  const onDevice = useQuery({ ...draftQuery(call, earlyPlace), enabled: hasQueue })
  // While a save waits, a read of the device's text may be out of date.
  const early = unsavedEarly || (unsavedDrafts.timers.has(earlyPlace) ? '' : (onDevice.data ?? ''))
  const waits = early !== '' && join !== undefined
  const { data, error, refetch } = useQuery({ ...draftQuery(call, place), refetchInterval: waits && RETRY_DELAY_MS })
  const textAt = useCallback(
    (at: string): string | undefined =>
      unsavedDrafts.text(at) || (unsavedDrafts.timers.has(at) ? '' : queries.getQueryData(draftQuery(call, at).queryKey)),
    [call, queries, unsavedDrafts],
  )
  const writeEarly = useCallback(
    (text: string): void => (hasQueue ? saveEarly(text) : unsavedDrafts.write(earlyPlace, text)),
    [hasQueue, saveEarly, earlyPlace, unsavedDrafts],
  )
  const write = useCallback(
    (change: DraftChange): void => {
      const typed = textAt(earlyPlace) ?? ''
      if (textAt(place) !== undefined && !typed) save(change)
      else writeEarly(applied(change, typed))
    },
    [place, earlyPlace, textAt, save, writeEarly],
  )
  useEffect(() => {
    if (unsavedDrafts.text(place)) save(unsavedDrafts.text(place))
  }, [place, unsavedDrafts, save])
  const canJoin = waits && data !== undefined
  useEffect(() => {
    const typed = canJoin && textAt(earlyPlace)
    if (!typed || !join) return
    writeEarly('')
    save((stored) => (stored ? join(stored, typed) : typed))
  }, [canJoin, earlyPlace, textAt, writeEarly, save, join])
  const read = { error: unsaved || data !== undefined ? null : error, again: async () => (await refetch()).data }
  return [early || unsaved || (onDevice.isLoading ? undefined : (data ?? (error ? '' : undefined))), write, read]
}

/** Removes a text that was just saved or sent from its draft, and keeps what was typed since. */
export const withoutSaved =
  (saved: string) =>
  (current: string): string =>
    current.startsWith(saved) ? current.slice(saved.length).trimStart() : current

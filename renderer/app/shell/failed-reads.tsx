import { type Query, useQueryClient } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { errorText, isShown } from '../../components/errors.ts'
import { ToastItem } from '../../components/overlays/toasts.tsx'
import { useText } from '../language/language.tsx'
import { useReachable } from '../live-context.tsx'
import { useIsAway } from '../offline-context.tsx'

/** Lets the screen render an error before it counts as not shown. */
const RENDER_MS = 100

/** A refusal such as “not found” is an answer. */
const hasFailed = ({ state: { error } }: Query): boolean =>
  error !== null && (!isVivimError(error) || error.retryable || error.status >= 500)

/** Says that a read of this screen has failed, if no part of the screen does. Otherwise its absence would look like an answer. */
export function FailedReads() {
  const text = useText()
  const queries = useQueryClient()
  const [error, setError] = useState<unknown>()
  const [dismissed, dismiss] = useState<unknown>()
  // The top bar already says that nothing can be read.
  const isReachable = useReachable()
  const isAway = useIsAway()
  useEffect(() => {
    const cache = queries.getQueryCache()
    let timer: ReturnType<typeof setTimeout> | undefined
    function check(): void {
      timer = undefined
      const failed = cache.getAll().find((query) => hasFailed(query) && query.isActive() && !isShown(query.state.error))
      setError(failed?.state.error)
    }
    const stop = cache.subscribe(() => {
      timer ??= setTimeout(check, RENDER_MS)
    })
    return () => {
      stop()
      clearTimeout(timer)
    }
  }, [queries])
  if (!error || error === dismissed || !isReachable || isAway) return null
  const action = { words: text('app.again'), act: () => void queries.refetchQueries({ type: 'active', predicate: hasFailed }) }
  const words = `${text('form.unread')} ${errorText(error, text)}`
  return <ToastItem toast={{ words, action, isError: true }} close={() => dismiss(error)} />
}

import { useEffect, useRef, useState } from 'react'
import { imports } from '../../../node-core/contract/api/library/imports.ts'
import type { ImportId } from '../../../node-core/contract/ids.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { useLive } from '../../app/live-context.tsx'
import { useImportsChanged } from './imports.ts'

type Event = Output<(typeof imports)['imports.events']>
export type ImportProgress = Extract<Event, { event: 'progress' }>['data']

/** Streams import progress while `followed`. Undefined until the first event. */
export function useImportProgress(id: ImportId, followed: boolean): ImportProgress | undefined {
  const live = useLive()
  const [progress, setProgress] = useState<ImportProgress>()
  const changed = useRef(useImportsChanged()).current
  useEffect(() => {
    if (!followed) return
    const abort = new AbortController()
    const receive = ({ event, data }: Event): void => {
      if (event === 'progress') setProgress(data)
      else {
        abort.abort()
        void changed()
      }
    }
    void live.follow(imports['imports.events'], () => ({ import: id }), receive, abort.signal)
    return () => abort.abort()
  }, [live, id, followed, changed])
  return progress
}

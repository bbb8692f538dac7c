/** Client for the syntax highlighting worker, which starts on first use. */
import { startTransition, useEffect, useState } from 'react'
import { LONGEST_HIGHLIGHTED } from '../../../../node-core/view/code/frame.ts'
import type { Run } from '../../../../node-core/view/code/runs.ts'

export interface HighlightRequest {
  readonly id: number
  readonly code: string
  readonly language: string
}
export interface HighlightResponse {
  readonly id: number
  /** Undefined where the language is not known. */
  readonly runs: Run[] | undefined
}

/** Number of cached results. */
const cacheSize = 60

let worker: Worker | undefined
let asked = 0
const waiting = new Map<number, (runs: Run[] | undefined) => void>()
const known = new Map<string, Promise<Run[] | undefined>>()

function requestHighlight(code: string, language: string): Promise<Run[] | undefined> {
  const key = `${language}\n${code}`
  const before = known.get(key)
  if (before) return before
  if (!worker) {
    worker = new Worker(new URL('./highlight.worker.ts', import.meta.url), { type: 'module' })
    worker.addEventListener('message', ({ data }: MessageEvent<HighlightResponse>) => {
      waiting.get(data.id)?.(data.runs)
      waiting.delete(data.id)
    })
  }
  const answer = new Promise<Run[] | undefined>((resolve) => waiting.set(++asked, resolve))
  worker.postMessage({ id: asked, code, language } satisfies HighlightRequest)
  known.set(key, answer)
  const oldest = known.keys().next()
  if (known.size > cacheSize && !oldest.done) known.delete(oldest.value)
  return answer
}

/** Highlight runs for `code`. Undefined while loading or if unsupported. */
export function useHighlight(code: string, language: string | undefined): readonly Run[] | undefined {
  const [found, setFound] = useState<{ code: string; runs: readonly Run[] | undefined }>()
  useEffect(() => {
    if (!language || code.length > LONGEST_HIGHLIGHTED || typeof Worker === 'undefined') return
    let current = true
    void requestHighlight(code, language.toLowerCase()).then((runs) => {
      if (current) startTransition(() => setFound({ code, runs }))
    })
    return () => {
      current = false
    }
  }, [code, language])
  return found?.code === code ? found.runs : undefined
}

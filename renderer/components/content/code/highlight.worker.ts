/** Highlights code off the main thread. */
import { common, createLowlight } from 'lowlight'
import type { HighlightRequest, HighlightResponse } from './highlight.ts'
import { type Run, runsOf } from './runs.ts'

const lowlight = createLowlight(common)

self.addEventListener('message', ({ data }: MessageEvent<HighlightRequest>) => {
  const answer: HighlightResponse = { id: data.id, runs: runs(data) }
  self.postMessage(answer)
})

function runs({ code, language }: HighlightRequest): Run[] | undefined {
  try {
    return lowlight.registered(language) ? runsOf(lowlight.highlight(language, code)) : undefined
  } catch {
    // Fall back to plain text if the grammar throws.
    return undefined
  }
}

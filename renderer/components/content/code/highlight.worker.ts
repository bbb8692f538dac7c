/** Highlights code off the main thread. */
import { highlight } from '../../../../node-core/view/code/highlight.ts'
import type { HighlightRequest, HighlightResponse } from './highlight.ts'

self.addEventListener('message', ({ data }: MessageEvent<HighlightRequest>) => {
  self.postMessage({ id: data.id, runs: highlight(data.code, data.language) } satisfies HighlightResponse)
})

import { useState } from 'react'
import type { z } from 'zod'
import { snippets } from '../../../node-core/contract/api/library/snippets.ts'
import { backoff } from '../../../node-core/contract/backoff.ts'
import { ignoreErrors } from '../../../node-core/contract/errors.ts'
import type { WriteOptions } from '../write.ts'
import { useWrite } from '../write.ts'
import type { Summary } from './listing.ts'

type Snippet = z.input<(typeof snippets)['library.capture']['input']>

/** Saves a snippet, retrying while the node is unreachable. Its key makes retries idempotent. */
export function useCapture(options: WriteOptions<Snippet, Summary>) {
  const [isRetrying, setRetrying] = useState(false)
  const write = useWrite(async (call, snippet: Snippet) => {
    for (let failures = 1; ; failures++) {
      setRetrying(failures > 1)
      const saved = await call(snippets['library.capture'], snippet).catch(ignoreErrors('unavailable'))
      if (saved) return saved
      setRetrying(true)
      await new Promise((resolve) => setTimeout(resolve, backoff({ first: 500, most: 5000 }, failures)))
    }
  }, options)
  return { ...write, isRetrying: isRetrying && write.isPending }
}

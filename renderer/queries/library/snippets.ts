import { useMutation, useQueryClient } from '@tanstack/react-query'
import { snippets } from '../../../node-core/contract/api/library/snippets.ts'
import { backoff } from '../../../node-core/contract/backoff.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import type { Input } from '../../../node-core/contract/method.ts'
import { useClient } from '../../app/client-context.tsx'

/** Saves a snippet, retrying while the node is unreachable. Its key makes retries idempotent. */
export function useCapture() {
  const { call } = useClient()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (snippet: Input<(typeof snippets)['library.capture']>) => call(snippets['library.capture'], snippet),
    retry: (_, error) => isVivimError(error, 'unavailable'),
    retryDelay: (failures) => backoff({ first: 500, most: 5000 }, failures + 1),
    onSuccess: () => {
      for (const resource of ['conversations', 'facets', 'status']) void queries.invalidateQueries({ queryKey: [resource] })
    },
  })
}

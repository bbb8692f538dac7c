import { snippets } from '../../../node-core/contract/api/library/snippets.ts'
import { backoff } from '../../../node-core/contract/backoff.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useReload, useWrite } from '../api.ts'

/** Saves a snippet, retrying while the node is unreachable. Its key makes retries idempotent. */
export function useCapture() {
  const reload = useReload('conversations', 'facets', 'status')
  return useWrite(snippets['library.capture'], {
    retry: (_, error) => isVivimError(error, 'unavailable'),
    retryDelay: (failures) => backoff({ first: 500, most: 5000 }, failures + 1),
    onSuccess: () => void reload(),
  })
}

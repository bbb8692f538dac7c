/** Looks up API methods, and loads only as many schemas as that takes. */
import type { Api } from '../../contract/api/index.ts'
import { search } from '../../contract/api/library/search.ts'

/** An `import()` resolves its path at every call. */
let loaded: Partial<Api> = search

export async function loadMethod<Name extends keyof Api>(name: Name): Promise<Api[Name]> {
  const method = loaded[name]
  if (method) return method
  const { api } = await import('../../contract/api/index.ts')
  loaded = api
  return api[name]
}

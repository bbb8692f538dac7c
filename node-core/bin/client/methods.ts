/** Looks up API methods. Building the schemas of all of them takes longer than a search, so those that read the library load alone. */
import type { Api } from '../../contract/api/index.ts'
import { search } from '../../contract/api/library/search.ts'

export async function loadMethod<Name extends keyof Api>(name: Name): Promise<Api[Name]> {
  const searching: Partial<Api> = search
  const reading = async (): Promise<Partial<Api>> => (await import('../../contract/api/library/conversations.ts')).conversations
  return searching[name] ?? (await reading())[name] ?? (await import('../../contract/api/index.ts')).api[name]
}

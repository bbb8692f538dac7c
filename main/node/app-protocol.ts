/** Handler for the `app://` protocol: serves UI files and proxies API requests. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { toProblem, VivimError } from '../../node-core/contract/errors.ts'
import { headersOf, mediaTypeOf, routeOf } from '../windows/policy.ts'
import { forward, problem } from './forward.ts'
import type { NodeProcess } from './node-process.ts'

/**
 * Handles one renderer request.
 * @param folder the built UI's folder
 */
export async function handleAppRequest(
  request: Request,
  folder: string,
  node: Pick<NodeProcess, 'address' | 'refused'>,
  send: typeof fetch,
  signal: AbortSignal = request.signal,
): Promise<Response> {
  const route = routeOf(request.url)
  if (route.to === 'node') return await forward(request, route.target, node, send, signal)
  const mediaType = route.to === 'page' ? mediaTypeOf(route.path) : undefined
  if (route.to === 'page' && mediaType && request.method === 'GET') {
    // The installed folder is read-only, so a path accepted by `routeOf` cannot escape it.
    const file = await readFile(join(folder, route.path)).catch(() => undefined)
    if (file) return new Response(new Uint8Array(file), { headers: { ...headersOf(route.path), 'content-type': mediaType } })
  }
  return problem(toProblem(new VivimError('not-found')))
}

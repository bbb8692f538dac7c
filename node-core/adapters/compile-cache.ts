/** Passes the process's cache of compiled code on to a thread, which does not inherit it. */
import { getCompileCacheDir } from 'node:module'
import { dirname } from 'node:path'

export function compileCacheFolder(): string | undefined {
  const cache = getCompileCacheDir()
  return cache && dirname(cache)
}

export const threadEnvironment = (cache = compileCacheFolder()): NodeJS.ProcessEnv =>
  cache ? { ...process.env, NODE_COMPILE_CACHE: cache } : process.env

const { NODE_COMPILE_CACHE } = process.env

/** Passes the compile cache of `vitest.config.ts` to a child process. Empty in benchmarks, which measure ordinary starts. */
export const compileCache: Readonly<Record<string, string>> = NODE_COMPILE_CACHE ? { NODE_COMPILE_CACHE } : {}

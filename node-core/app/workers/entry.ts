/** Locates a worker's entry point, either as source or beside the bundle. */
export type ThreadName = 'writer' | 'importer' | 'import-process' | 'search-thread' | 'model-process'

export const threadEntry = (name: ThreadName): URL =>
  new URL(import.meta.url.endsWith('.ts') ? `./${name}.ts` : `./${name}.js`, import.meta.url)

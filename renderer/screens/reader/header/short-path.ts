const endOf = (path: string, parts: number): string => path.split(/[\\/]/).slice(-parts).join('/')

/** A file's folder and name, with more folders if another of `paths` ends alike. */
export function shortPath(path: string, paths: readonly string[], parts = 2): string {
  const end = endOf(path, parts)
  const isAmbiguous = end.length < path.length && paths.some((other) => other !== path && endOf(other, parts) === end)
  return isAmbiguous ? shortPath(path, paths, parts + 1) : end
}

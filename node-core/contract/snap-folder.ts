/** The name of the snap in whose folder `path` is. */
export const snapOf = (path: string): string | undefined =>
  /\/(?:snap|\.snap\/data)\/([a-z\d_-]+)\/(?:x?\d+|current|common)(?:\/|$)/.exec(path)?.[1]

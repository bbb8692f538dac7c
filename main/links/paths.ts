/** Groups files opened together into imports. */
import { basename } from 'node:path'

/** Matches the manifest of a multi-part export. */
const partsManifest = /^manifest-.*\.json$/i

/** Returns one group per file, or a single group if a multi-part manifest is present. */
export const groupPaths = (paths: readonly string[]): string[][] =>
  paths.length > 1 && paths.some((path) => partsManifest.test(basename(path))) ? [[...paths]] : paths.map((path) => [path])

// @ts-check
// Compares a packed archive with the staged files, because packagers apply their own filters.
import { listPackage } from '@electron/asar'
import { filesIn } from './stage.mjs'

/** The system loads these files itself, and cannot read them inside an asar archive. */
export const nativeEndings = ['.node', '.dll']

/**
 * Returns one message per problem.
 * @param {string} archive path of `app.asar`, next to `app.asar.unpacked`
 * @param {string} folder staged by stage.mjs
 */
export function inspectPacked(archive, folder) {
  const staged = filesIn(folder)
  const folders = new Set(staged.flatMap(foldersOf))
  const packed = listPackage(archive, { isPack: false }).map((path) => path.slice(1).replaceAll('\\', '/'))
  const code = staged.filter((path) => nativeEndings.some((ending) => path.endsWith(ending)))
  const outside = filesIn(`${archive}.unpacked`)
  return [
    ...staged.filter((path) => !packed.includes(path)).map((path) => `${path} was not packed`),
    ...packed.filter((path) => !staged.includes(path) && !folders.has(path)).map((path) => `${path} was packed but not staged`),
    ...code
      .filter((path) => packed.includes(path) && !outside.includes(path))
      .map((path) => `${path} is inside the archive, where it cannot be loaded`),
    ...outside.filter((path) => !code.includes(path)).map((path) => `${path} lies outside the archive`),
  ]
}

/** @param {string} path */
const foldersOf = (path) => {
  const parts = path.split('/').slice(0, -1)
  return parts.map((_, index) => parts.slice(0, index + 1).join('/'))
}

/** Locates files relative to the entry point, in a checkout or an installation. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** Finds the built UI: next to the built node, or in `out/` when running from source. */
export const findPage = (folder: string): string | undefined =>
  [join(folder, '../renderer'), join(folder, '../../out/renderer')].find((page) => existsSync(join(page, 'index.html')))

/** Reads the version from package.json. */
export const findVersion = (folder: string): string =>
  String(JSON.parse(readFileSync(join(folder, '../../package.json'), 'utf8')).version)

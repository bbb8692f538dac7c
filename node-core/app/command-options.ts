/** Builds the options that point a suggested `vivim` command at one node and account. */
import { type Config, dataDirectoryOf } from '../config/config.ts'
import type { Did } from '../contract/ids.ts'

/** Returns shell-quoted options with a leading space, or an empty string if the defaults apply. */
export function commandOptions({ dataDirectory, platform }: Pick<Config, 'dataDirectory' | 'platform'>, account?: Did): string {
  // The user's shell may lack this process's variables, so compare with the default that needs none.
  const data = dataDirectory === dataDirectoryOf(undefined, {}, platform) ? '' : ` --data ${quote(dataDirectory, platform)}`
  return `${account ? ` --account ${account}` : ''}${data}`
}

function quote(path: string, platform: NodeJS.Platform): string {
  if (platform === 'win32') return `"${path}"`
  return /^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", `'\\''`)}'`
}

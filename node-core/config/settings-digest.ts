import { hash } from 'node:crypto'
import { type Config, type Settings, settings } from './config.ts'

/** Equal for two processes that would do a command's work in the same way: same release, settings, proxy and agents' folders. */
export function settingsDigest(config: Config): string {
  const values = Object.keys(settings.shape).map((key) => config[key as keyof Settings])
  return hash('sha256', JSON.stringify([config.version, values, config.forwardProxy(), config.agentFolders]))
}

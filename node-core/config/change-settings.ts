/** Writes settings to config.json in the data directory. They take effect at the node's next start. */

import { makeFolder, replaceFile } from '../adapters/durable-file.ts'
import { VivimError } from '../contract/errors.ts'
import { createLock } from '../util/lock.ts'
import { readSettings, type Settings, settings, settingsFile, validateSetting } from './config.ts'

type Changes = Readonly<Partial<Record<keyof Settings, unknown>>>

/** Changes run one at a time, so that none overwrites another. */
const exclusive = createLock()

/**
 * Applies `changes` atomically. Other settings are not validated, so an invalid one can still be fixed. An undefined value
 * resets a setting to its default. Error: `bad-request`, naming the setting and the expected value.
 */
export function changeSettings(dataDirectory: string, changes: Changes): Promise<void> {
  return exclusive(() => writeChanges(dataDirectory, changes))
}

async function writeChanges(dataDirectory: string, changes: Changes): Promise<void> {
  const kept = new Map(Object.entries(readSettings(dataDirectory)))
  for (const [key, value] of Object.entries(changes)) {
    const fault = value === undefined ? undefined : validateSetting(key, value)
    if (fault) throw new VivimError('bad-request', fault)
    if (value === undefined) kept.delete(key)
    else kept.set(key, settings.shape[key as keyof Settings].parse(value))
  }
  await makeFolder(dataDirectory)
  await replaceFile(settingsFile(dataDirectory), Buffer.from(`${JSON.stringify(Object.fromEntries(kept), null, 2)}\n`))
}

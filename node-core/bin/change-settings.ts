/** Writes the settings in the data directory's config.json; a running node takes them at its next start. */
import { makeFolder, replaceFile } from '../adapters/durable-file.ts'
import { readSettings, type Settings, settings, settingsFile, validateSetting } from '../config.ts'
import { VivimError } from '../contract/errors.ts'

/**
 * Changes these together and leaves the others as they are, be they good or not: that is how a bad one is put right.
 * What is undefined goes back to its usual value. Error: `bad-request` that names the setting and what it takes.
 */
export async function changeSettings(
  dataDirectory: string,
  changes: Readonly<Partial<Record<keyof Settings, unknown>>>,
): Promise<void> {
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

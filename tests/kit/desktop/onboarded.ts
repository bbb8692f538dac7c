/** Marks the first run as finished, so that the app opens the library. For the `prepare` option of `launchApp`. */
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Place } from '../../electron/launched.ts'

export async function markOnboarded({ userData }: Place): Promise<void> {
  await mkdir(userData, { recursive: true })
  await writeFile(join(userData, 'preferences.json'), '{"welcomed":true}')
}

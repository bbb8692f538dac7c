/** The record that `npm start` adds to the manifest of the app that it installs. Downloaded packages have no such record. */
import { z } from 'zod'
import { attempt } from '../../node-core/contract/attempt.ts'
import { versionPattern } from '../../node-core/contract/versions.ts'

const manifest = z.object({
  version: z.string().regex(versionPattern),
  local: z.object({
    /** Tells builds of one version apart. */
    build: z.string(),
    /** The arguments that select the library. They are kept here because macOS passes none to an app. */
    options: z.array(z.string()),
  }),
})
export type LocalInstall = z.output<typeof manifest>['local'] & { readonly version: string }

/** @param read returns the text of the app's `package.json` */
export function readLocalInstall(read: () => string): LocalInstall | undefined {
  const found = attempt(() => manifest.parse(JSON.parse(read())))
  return found && { ...found.local, version: found.version }
}

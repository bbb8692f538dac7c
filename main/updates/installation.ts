/** Detects how the app was installed, which determines how it is updated. */
import { z } from 'zod'
import { attempt } from '../../node-core/contract/attempt.ts'
import type { UpdatedBy } from '../../node-core/contract/desktop/updates.ts'

/** The update configuration in the packaged manifest. See resources/package/updates.mjs. */
const manifest = z.object({ updates: z.object({ url: z.url({ protocol: /^https$/ }), key: z.string() }).exactOptional() })
export type UpdateFeed = NonNullable<z.output<typeof manifest>['updates']>

/** Returns the update URL and public key, or undefined if the package has none. */
export function parseUpdateFeed(text: string): UpdateFeed | undefined {
  // An invalid configuration disables updates.
  return attempt(() => manifest.parse(JSON.parse(text)).updates)
}

/** Facts that identify the installation type. */
export interface InstallationFacts {
  readonly packaged: boolean
  readonly platform: NodeJS.Platform
  readonly environment: Readonly<Record<string, string | undefined>>
  /** Whether this is an app store build. */
  readonly store: boolean
  /** Whether the package has an update URL and public key. */
  readonly keyed: boolean
  /** Whether the build names a site that announces new versions. */
  readonly hasSite?: boolean
}

/** Determines the update mechanism. On Linux only an AppImage updates itself. An unsigned Mac app is built without a key. */
export function updatedByOf({ packaged, platform, environment, store, keyed, hasSite }: InstallationFacts): UpdatedBy {
  if (!packaged) return 'source'
  if (store || environment['SNAP'] || environment['FLATPAK_ID']) return 'system'
  if (platform === 'linux' && !environment['APPIMAGE']) return hasSite ? 'download' : 'system'
  if (environment['PORTABLE_EXECUTABLE_DIR']) return hasSite ? 'download' : 'portable'
  return keyed ? 'app' : hasSite ? 'download' : 'keyless'
}

/** Restores a library before the desktop node opens its store. */
import { systemClock as clock, systemRandom as random } from '../../adapters/clock.ts'
import type { FromNode } from '../../contract/desktop/desktop.ts'
import type { StartKeys } from '../../contract/desktop/desktop-keys.ts'
import { toProblem } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Context, OpenKeychainOptions } from '../cli/context.ts'
import type { NodeClient } from '../client/client.ts'

export interface RestoreLibraryDeps {
  readonly context: Pick<Context, 'config' | 'keychain'>
  readonly wishes: OpenKeychainOptions
  readonly post: (message: FromNode) => void
  /** Aborted when the user cancels or the node stops. */
  readonly signal: AbortSignal
}

/** Stages the restored library for the next open. A failure is reported to the app and leaves the current store unchanged. */
export async function restoreLibrary(
  { phrase: typed, backup, merge }: NonNullable<StartKeys['restore']>,
  { context, wishes, post, signal }: RestoreLibraryDeps,
): Promise<void> {
  const phrase = new TextDecoder().decode(typed)
  typed.fill(0)
  let reported = -1
  const onProgress = (done: number, total: number) => {
    const share = Math.floor((done / total) * 200)
    if (share === reported) return
    reported = share
    post({ type: 'restoring', done, total })
  }
  try {
    const { stageRestore } = await import('../../app/restore/restore-in-place.ts')
    const config = context.config()
    const { dataDirectory, deviceName: name, deviceKind: kind } = config
    const { keychain } = await context.keychain(config, wishes)
    await stageRestore(
      { dataDirectory, phrase, keychain, clock, random, device: { name, kind }, onProgress, signal },
      backup,
      merge,
    )
    post({ type: 'restoring', done: 0, total: 0 })
  } catch (error) {
    const { code, title, detail } = toProblem(error)
    post({ type: 'not-restored', code, text: detail ?? title })
  }
}

/** Whether the library has conversations, notes or pending imports. */
export async function hasUserData({ call }: Pick<NodeClient, 'call'>): Promise<boolean> {
  const { account, imports } = await call('status.get', {})
  if (account.conversations + imports.running + imports.waiting > 0) return true
  return (await call('notes.list', { limit: 1 })).items.length > 0
}

/** Summarizes a restored library: whether it has content, and which devices predate this one. */
export async function restoredLibrary(client: Pick<NodeClient, 'call'>): Promise<{ holds: boolean; devices: Did[] }> {
  const { items } = await client.call('devices.list', {})
  return { holds: await hasUserData(client), devices: devicesBefore(items) }
}

/** Returns the devices before this one in authorization order. Later devices are announced to the user as new. */
export function devicesBefore(items: readonly { did: Did; current: boolean }[]): Did[] {
  const own = items.findIndex(({ current }) => current)
  return items.slice(0, Math.max(own, 0)).map(({ did }) => did)
}

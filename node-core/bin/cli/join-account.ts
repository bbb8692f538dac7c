/** Copies an account from another node into a data directory that has none. */
import { setTimeout } from 'node:timers/promises'
import { systemClock, systemRandom } from '../../adapters/clock.ts'
import { createProxies } from '../../adapters/web/proxies.ts'
import type { JoinDeps, JoinedAccount } from '../../app/join.ts'
import type { Config } from '../../config/config.ts'
import { refuseLostStore, storeState } from '../secrets/lost-store.ts'
import { readMarker } from '../secrets/marker.ts'
import type { Context, OpenKeychainOptions } from './context.ts'

interface JoinOptions extends Pick<JoinDeps, 'agree' | 'onApproved' | 'onFingerprint' | 'onProgress'> {
  wishes: OpenKeychainOptions
  silences?: readonly number[]
  /** The folder from which a home server restores itself. */
  backups?: { folder: string; onRestoring(): void }
}

/** The marker means that a node has opened this store, so it is complete. */
export const hasAccount = async (directory: string): Promise<boolean> =>
  (await storeState(directory)) === 'there' && (await readMarker(directory)) !== undefined

/** Returns undefined if the directory already has an account. Errors: those of `joinStore`. */
export async function joinAccount(
  context: Context,
  config: Config,
  request: { url: string; code: string | undefined },
  { wishes, silences, backups, ...listeners }: JoinOptions,
): Promise<JoinedAccount | undefined> {
  const { dataDirectory } = config
  const { joinStore } = await import('../../app/join.ts')
  const { migrations } = await import('../../app/migrations.ts')
  const { createOutbound } = await import('../../app/network/outbound.ts')
  await refuseLostStore(dataDirectory)
  const { keychain, remember } = await context.keychain(config, wishes)
  const network = createOutbound(config, createProxies(config), () => null).mail
  const deps: JoinDeps = {
    ...listeners,
    keychain,
    migrations,
    proxies: config,
    mail: { network, settingsIn: dataDirectory, ...(silences && { silences }) },
    clock: systemClock,
    random: systemRandom,
    device: { name: config.deviceName, kind: config.deviceKind },
    wait: (milliseconds, signal) => setTimeout(milliseconds, undefined, { signal }),
  }
  if (backups)
    deps.restore = async (approval) => {
      backups.onRestoring()
      const { restoreServer } = await import('../../app/restore/restore-server.ts')
      await restoreServer({ backups: backups.folder, dataDirectory }, approval, deps, context.signal)
    }
  const joined = await joinStore(dataDirectory, request, deps, context.signal)
  if (joined) await remember()
  return joined
}

/** Recovers a store's keys from the recovery phrase while the node is stopped. */
import { type RecoverDeps, type Recovered, recoverStore } from '../../app/restore/recover.ts'
import type { Context, OpenKeychainOptions } from '../cli/context.ts'
import { refuseLostStore } from './lost-store.ts'

/**
 * Recreates the account's keys in the existing keychain, or a new one if it is gone. This node becomes a new device.
 * Errors: `phrase-invalid`, `phrase-mismatch`, `store-locked`, `storage-corrupt` and keychain errors.
 */
export async function recoverKeys(
  context: Context,
  phrase: string,
  {
    vouch,
    keepUnsynced = true,
    ...wishes
  }: Omit<OpenKeychainOptions, 'recovering'> & Pick<RecoverDeps, 'vouch' | 'keepUnsynced'> = {},
): Promise<Recovered & { keychain: string }> {
  const { systemClock: clock, systemRandom: random } = await import('../../adapters/clock.ts')
  const config = context.config()
  // Do not silently replace a lost store with an empty one.
  await refuseLostStore(config.dataDirectory)
  const { keychain, remember } = await context.keychain(config, { ...wishes, recovering: true })
  const recovered = await recoverStore(config.dataDirectory, phrase, {
    keychain,
    clock,
    random,
    device: { name: config.deviceName, kind: config.deviceKind },
    keepUnsynced,
    ...(vouch && { vouch }),
  })
  await remember()
  return { ...recovered, keychain: keychain.name }
}

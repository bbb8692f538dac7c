/** The self-test's check of the OS keychain. */
import type { RandomBytes } from '../../ports/clock.ts'
import { classifyKeychainError } from './classify-error.ts'
import { openOsKeychain } from './keychain.ts'

/** Writes, reads and deletes one random entry, under a service name that holds no real keys. */
export async function checkOsKeychain(random: RandomBytes): Promise<{ unavailable: string } | undefined> {
  try {
    await openOsKeychain({ random, service: 'vivim-self-test' })
    return undefined
  } catch (error) {
    const failure = classifyKeychainError(error)
    if (failure === 'none') return { unavailable: 'This system has no keychain, so VIVIM keeps its keys in a passphrase file.' }
    if (failure === 'locked') return { unavailable: 'The keychain is locked. Unlock it, or keep the keys in a passphrase file.' }
    throw error
  }
}

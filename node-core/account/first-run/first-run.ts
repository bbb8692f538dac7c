/**
 * Gives the owner's browser the recovery phrase, a folder chooser and the restore.
 * Invariant: every call needs a direct loopback connection, a session from a sign-in link, and a fresh proof.
 */

import { mkdir, rmdir } from 'node:fs/promises'
import { basename, join } from 'node:path'
import type { ContextWith, Feature } from '../../base/feature.ts'
import { elsewhere, ownSession } from '../../base/own-computer.ts'
import { BACKUP_FOLDER } from '../../contract/api/backups.ts'
import type { firstRun } from '../../contract/api/first-run.ts'
import type { Api } from '../../contract/api/index.ts'
import { MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Call, Encoded, type Handlers, type SessionId } from '../../contract/method.ts'
import { passphraseBytes } from '../../crypto/passphrase.ts'
import type { Keychain, MovableKeychain } from '../../ports/keychain.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { absolute, listFolders } from './folders.ts'

type FirstRunCall = Call<(typeof firstRun)['first-run.state']>

interface FirstRunDeps {
  keychain: Keychain & Partial<Pick<MovableKeychain, 'changePassphrase' | 'checkPassphrase' | 'place'>>
  /** When the session was opened with a link from the owner's own command line. */
  provenAt(session: SessionId): number | undefined
  /** Restores a backup. The caller must have checked that the request is the owner's. */
  restore: Handlers<typeof firstRun>['first-run.restore']
  handlers: Handlers<Pick<Api, 'account.phrase' | 'account.confirm-phrase' | 'backups.schedule' | 'backups.set-schedule'>>
}

const PROOF_MS = 30 * MINUTE
const ATTEMPTS_PER_HOUR = 10

export function createFirstRun(
  { clock, config }: ContextWith<'clock' | 'config'>,
  { keychain, provenAt, restore, handlers }: FirstRunDeps,
): Feature<typeof firstRun> {
  const mayTry = createRateLimiter(clock, ATTEMPTS_PER_HOUR)
  /** When each session last gave the passphrase. */
  const passphraseAt = new Map<SessionId, number>()
  const isFresh = (time: number | undefined): boolean => time !== undefined && Math.abs(clock.now() - time) < PROOF_MS

  function stateOf(call: FirstRunCall) {
    const session = ownSession(call, config)
    if (!session) return 'elsewhere'
    if (isFresh(provenAt(session)) || isFresh(passphraseAt.get(session))) return 'proven'
    return keychain.checkPassphrase && keychain.place !== 'os' ? 'needs-passphrase' : 'needs-link'
  }
  function requireProof(call: FirstRunCall): void {
    const state = stateOf(call)
    if (state === 'elsewhere') throw elsewhere()
    if (state !== 'proven') throw new VivimError('forbidden', 'Enter the passphrase, or sign in with a new link.')
  }

  return {
    handlers: {
      'first-run.state': async (_, call) => ({ state: stateOf(call) }),
      async 'first-run.prove'({ passphrase }, call) {
        const session = ownSession(call, config)
        if (!session) throw elsewhere()
        if (!keychain.checkPassphrase) throw new VivimError('keychain-unavailable', 'This node has no passphrase.')
        if (!mayTry(call.account)) throw new VivimError('too-many-requests')
        await keychain.checkPassphrase(passphraseBytes(passphrase))
        for (const [other, time] of passphraseAt) if (!isFresh(time)) passphraseAt.delete(other)
        passphraseAt.set(session, clock.now())
        return {}
      },
      async 'first-run.phrase'(_, call) {
        requireProof(call)
        return await handlers['account.phrase']({}, call)
      },
      async 'first-run.confirm'(input, call) {
        requireProof(call)
        return await handlers['account.confirm-phrase'](input, call)
      },
      async 'first-run.folders'({ path }, call) {
        requireProof(call)
        return await listFolders(path)
      },
      async 'first-run.data-folder'(_, call) {
        if (!ownSession(call, config)) throw elsewhere()
        return { path: config.dataDirectory }
      },
      async 'first-run.change-passphrase'({ current, next }, call) {
        if (!ownSession(call, config)) throw elsewhere()
        // The desktop app keeps its own record of how the keys are unlocked.
        if (config.deviceKind === 'desktop') throw new VivimError('forbidden', 'Change it in the desktop app.')
        if (!keychain.changePassphrase) throw new VivimError('keychain-unavailable', 'This node has no passphrase.')
        if (!mayTry(call.account)) throw new VivimError('too-many-requests')
        await keychain.changePassphrase(passphraseBytes(current), passphraseBytes(next))
        return {}
      },
      async 'first-run.check-backup'({ path, phrase }, call) {
        requireProof(call)
        const { verifyWholeBackup } = await import('../backup/index.ts')
        return { created: await verifyWholeBackup(absolute(path), phrase, call.signal) }
      },
      'first-run.restore'({ path, ...request }, call) {
        requireProof(call)
        // The phrase would leave the root key on the server.
        if (config.homeServer !== undefined)
          throw new VivimError('forbidden', 'A home server is restored from your own computer, under Devices.')
        return restore({ ...request, path: path && absolute(path) }, call)
      },
      async 'first-run.back-up'({ path }, call) {
        requireProof(call)
        const current = await handlers['backups.schedule']({}, call)
        if (current instanceof Encoded) throw new TypeError('expected a plain schedule')
        const folder = basename(path) === BACKUP_FOLDER ? absolute(path) : join(absolute(path), BACKUP_FOLDER)
        const created = await mkdir(folder, { mode: 0o700 }).then(
          () => true,
          (cause: NodeJS.ErrnoException) => {
            if (cause.code === 'EEXIST') return false
            throw new VivimError('not-writable', undefined, { cause })
          },
        )
        try {
          await handlers['backups.set-schedule']({ folder, every: current.every, keep: current.keep }, call)
        } catch (error) {
          if (created) await rmdir(folder)
          throw error
        }
        return { folder }
      },
    },
  }
}

/**
 * `vivim serve --join LINK`: joins an account before the node starts. A home server has no terminal, so it shows each step on a page.
 * Invariants: an empty data directory never gets an account of its own, and a link that has worked is not tried again. A home
 * server that has backups never starts empty.
 */
import { once } from 'node:events'
import { chmod, mkdir, mkdtemp, rmdir } from 'node:fs/promises'
import { dirname, join, relative, sep } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { setStoreAside } from '../../../account/backup/staged-restore.ts'
import { pathExists } from '../../../adapters/optional-file.ts'
import { changeSettings } from '../../../config/change-settings.ts'
import { type Config, readSettings } from '../../../config/config.ts'
import { attempt } from '../../../contract/attempt.ts'
import { MINUTE } from '../../../contract/durations.ts'
import { ignoreErrors, isVivimError, throwIfCancelled, toProblem, VivimError } from '../../../contract/errors.ts'
import { isComputerLink } from '../../../contract/pairing.ts'
import { type JoinStep, listenForJoin, REFRESH_SECONDS } from '../../../http/join-page.ts'
import { noticeMessages } from '../../../http/notice-messages.ts'
import { parseComputerLink } from '../../../network/pairing/link.ts'
import type { Context } from '../../cli/context.ts'
import { hasAccount, joinAccount } from '../../cli/join-account.ts'
import { openLog } from '../../cli/log.ts'
import { inProcessClient } from '../../client/in-process.ts'
import { backupsStamp, hasLostKey } from './lost-data.ts'

/** The laptop may sleep for hours. A request waits in its mailbox, so repeating it often would only fill that. */
const SILENCES_MS = [0.25, 0.5, 1, 2, 5, 15, 30, 60].map((minutes) => minutes * MINUTE)
const RETRY_MS = { folder: 3000, network: 30_000 }

type Show = (step: JoinStep, detail?: string) => void

/** Errors: `cancelled`, `cannot-listen`, and without a page those of joining. */
export async function joinBeforeServing(context: Context, config: Config, generate: boolean): Promise<void> {
  const { terminal, signal } = context
  const { dataDirectory, homeServer, homeServerBackups, join: link } = config
  const isKeyLost = async (): Promise<boolean> => homeServer !== undefined && (await hasLostKey(context, config))
  const hasData = async (): Promise<boolean> => (await hasAccount(dataDirectory)) && !(await isKeyLost())
  const { restore = false, expires = Infinity } = attempt(() => parseComputerLink(link ?? '')) ?? {}
  // A server that has its data needs no restore, and would only wait in vain for an answer to an expired link.
  const isNeedless = link === undefined || restore || (homeServer !== undefined && expires < Date.now())
  const isUsed = (): boolean => link === readSettings(dataDirectory)['join']
  const isJoined = async (): Promise<boolean> => (isNeedless || isUsed()) && (await hasData())
  if (!(await firstUnusable(dataDirectory)) && (await isJoined())) return

  await using page = homeServer === undefined ? undefined : await listenForJoin(config, openLog())
  if (page) terminal.say(`This server’s page: http://${homeServer}`)
  let said = ''
  const show: Show = (step, detail = '') => {
    page?.show(step, detail)
    const line = `${noticeMessages.en[step].join('. ')} ${detail}`.trim()
    if (line !== said) terminal.say(line)
    said = line
  }
  const pause = (milliseconds: number) => setTimeout(milliseconds, undefined, { signal }).catch(() => throwIfCancelled(signal))
  const keyFolder = (context.passphraseFile ?? config.credentialsDirectory) ? undefined : config.configDirectory

  for (;;) {
    const folder = page && (await firstUnusable(dataDirectory, keyFolder, homeServerBackups))
    if (folder) {
      show('unwritable', `${await nameOnHost(config, folder)} (UID ${process.getuid?.() ?? '?'})`)
      await pause(RETRY_MS.folder)
      continue
    }
    const backups = page ? await backupsStamp(homeServerBackups) : ''
    async function untilBackupsChange(): Promise<void> {
      while ((await backupsStamp(homeServerBackups)) === backups) await pause(RETRY_MS.folder)
    }
    try {
      if (await isJoined()) return
      if (restore && !page) throw new VivimError('bad-request', 'That link restores a home server. Add --home-server ADDRESS.')
      // The Compose file still holds the link of an earlier restore. If only the key is missing, that used link must not set the
      // data aside.
      const mustWait = backups === '' ? restore : !restore || isUsed()
      if (mustWait && !(await hasData())) {
        if (backups === '') show('no-backups', await nameOnHost(config, homeServerBackups ?? ''))
        else show('backups')
        await untilBackupsChange()
        continue
      }
      if (restore) await setStoreAside(dataDirectory, `before-restore-${Date.now()}`, await isKeyLost())
      const outcome = await joinByLink(context, config, { generate, restore }, show)
      if (outcome === 'joined') break
      if (outcome === 'spent') await changeSettings(dataDirectory, { join: link })
      return terminal.say('The join link did not work. Starting with the account that this node already has.')
    } catch (error) {
      throwIfCancelled(signal)
      if (!page) throw error
      if (isVivimError(error, 'backup-damaged', 'backup-incomplete', 'backup-unknown', 'phrase-mismatch')) {
        const [file] = /[\w-]+\.backup\b/.exec(error.detail ?? '') ?? []
        show(file ? 'damaged' : 'unopened', file)
        await untilBackupsChange()
        continue
      }
      if (isVivimError(error, 'unavailable', 'peer-unreachable')) {
        show(error.code === 'unavailable' ? 'waiting' : 'offline')
        await pause(RETRY_MS.network)
        continue
      }
      show(...explain(error, restore))
      // A container that exits is restarted, and its page would never be seen.
      await once(signal, 'abort')
      throw new VivimError('cancelled')
    }
  }
  await changeSettings(dataDirectory, { join: link, ...(page && { homeServer }) })
  show('joined')
  if (page) await pause(1500 * REFRESH_SECONDS)
}

/** Joins the account of `config.join`. If nobody answers the link, a node that already has an account must still start. */
async function joinByLink(
  context: Context,
  config: Config,
  { generate, restore }: { generate: boolean; restore: boolean },
  show: Show,
): Promise<'joined' | 'spent' | 'unanswered'> {
  const { join: url, homeServer, homeServerBackups: folder } = config
  if (url === undefined) throw new VivimError('pairing-invalid')
  const wishes = { generate, unattended: homeServer !== undefined }
  show('waiting')
  if (await hasAccount(config.dataDirectory)) {
    await using node = inProcessClient((await context.open(config, wishes)).node, context.account)
    // The user approves this very node again, so its changes since a revocation are kept.
    const pairAgain = async (): Promise<void> => {
      for await (const { event, data } of node.events('nodes.add', { url, changes: 'bring' }, context.signal))
        if (event === 'confirm') show('confirm', data.fingerprint)
    }
    try {
      await pairAgain().catch(ignoreErrors('already-there'))
      return 'joined'
    } catch (error) {
      if (!isVivimError(error, 'pairing-invalid', 'unavailable', 'peer-unreachable')) throw error
      return error.code === 'pairing-invalid' ? 'spent' : 'unanswered'
    }
  }
  const mayWait = wishes.unattended && isComputerLink(url) && parseComputerLink(url).expires > Date.now()
  await joinAccount(
    context,
    config,
    { url, code: undefined },
    {
      wishes,
      ...(mayWait && { silences: SILENCES_MS }),
      ...(restore && folder !== undefined && { backups: { folder, onRestoring: () => show('restoring') } }),
      agree: async () => false,
      onFingerprint: (fingerprint) => show('confirm', fingerprint),
      onApproved: () => show('copying'),
      onProgress() {},
    },
  )
  return 'joined'
}

function explain(error: unknown, isRestore: boolean): Parameters<Show> {
  if (isRestore && isVivimError(error, 'pairing-invalid', 'forbidden')) return ['backups']
  if (isVivimError(error, 'pairing-invalid')) return ['invalid']
  if (isVivimError(error, 'forbidden')) return ['denied']
  if (isVivimError(error, 'other-account')) return ['other-account']
  const { title, detail } = toProblem(error)
  return ['failed', detail ?? title]
}

/** A container's folder as the NAS's file manager shows it. If the folder does not exist, returns its parent. */
async function nameOnHost({ dataDirectory, homeServerFolder }: Config, folder: string): Promise<string> {
  const [inner] = relative(dirname(dataDirectory), folder).split(sep)
  if (!inner || inner === '..') return folder
  // A Compose file of 0.8.0 has the path only in its list of volumes.
  const outer = homeServerFolder ?? (dirname(dataDirectory) === '/vivim' ? '[volumes: …:/vivim]' : dirname(dataDirectory))
  const exists = await pathExists(join(dirname(dataDirectory), inner)).catch(() => false)
  return exists ? join(outer, inner) : outer
}

/** The first folder that cannot be written. The data folder must also be this user's own, so that it can be made private. */
async function firstUnusable(data: string, ...others: (string | undefined)[]): Promise<string | undefined> {
  for (const folder of [data, ...others].filter((one) => one !== undefined)) {
    try {
      await mkdir(folder, { recursive: true, mode: 0o700 })
      await rmdir(await mkdtemp(join(folder, '.write-test-')))
      if (folder === data) await chmod(folder, 0o700)
    } catch (error) {
      // A node on a full disk still serves what it has.
      if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') return folder
    }
  }
  return undefined
}

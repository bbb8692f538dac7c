/** Serves the list of problems, and adds those that follow from the state of several features. */

import { realpath } from 'node:fs/promises'
import type { ApiCall } from '../assistants/host.ts'
import type { ContextWith, Feature } from '../base/feature.ts'
import { sampleName } from '../contract/api/library/imports.ts'
import type { problems as methods } from '../contract/api/problems.ts'
import { DAY } from '../contract/durations.ts'
import type { Did } from '../contract/ids.ts'
import { describeProblem, problemKinds, type UserProblem } from '../contract/problem-kinds.ts'
import { snapOf } from '../contract/snap-folder.ts'
import { syncServiceOf } from '../contract/synced-folders.ts'

interface ProblemListDeps {
  apiOf(account: Did): ApiCall
  /** The options that point a `vivim` command at this node and account. */
  optionsFor(account: Did): string
  /** The signed-in devices that were paired at an address which the node has lost. */
  strandedDevices(account: Did): Did[]
}

/** Shorter than the time for which a relay keeps the mail between computers. */
const NOT_SYNCED_MS = 14 * DAY
const SERVER_BACKUP_MS = 7 * DAY
/** Saving a sheet deletes the node's copy of the phrase, and a file in a container would be lost with the container. */
const SAVE_PHRASE_IN_CONTAINER = 'Run “vivim account phrase”, write the words down, and run “vivim account confirm”.'

/** The sample can be imported again. */
async function hasSomethingToLose(call: ApiCall): Promise<boolean> {
  const { conversations } = (await call('status.get', {})).account
  const sample = (await call('imports.list', { limit: 5 })).items.find(
    ({ name, state }) => name === sampleName && (state === 'done' || state === 'importing'),
  )
  if (sample?.state !== 'importing' && conversations > (sample?.conversations ?? 0)) return true
  const { profile } = await call('profile.get', {})
  return Boolean(profile && profile.following + profile.followers > 0)
}

/** A server's backups hold this computer's conversations only while the two sync. */
async function isBackedUpByServer(call: ApiCall, now: number): Promise<boolean> {
  const { items } = await call('servers.list', {})
  return items.some(
    ({ here, lastBackup, lastSynced }) => !here && now - Math.min(lastBackup ?? 0, lastSynced ?? 0) < SERVER_BACKUP_MS,
  )
}

async function deviceProblems(call: ApiCall): Promise<UserProblem[]> {
  const kinds = new Set<UserProblem['kind']>((await call('status.get', {})).warnings.map(({ code }) => code))
  const { revoked, clock } = await call('delivery.status', {})
  if (revoked) kinds.add('device-revoked')
  if (clock) kinds.add(clock.aheadMs > 0 ? 'clock-ahead' : 'clock-behind')
  return [...kinds].map((kind) => ({ kind }))
}

/** Only the home node sends, so a hold matters nowhere else. */
async function heldGroups(call: ApiCall): Promise<UserProblem[]> {
  const { held } = await call('reconcile.status', {})
  if (held.length === 0) return []
  const { home, revoked } = await call('delivery.status', {})
  return revoked || (home.device && !home.here) ? [] : held.map(({ name }) => ({ kind: 'members-unconfirmed', subject: name }))
}

async function silentComputers(call: ApiCall, now: number): Promise<UserProblem[]> {
  const others = (await call('devices.list', {})).items.filter(
    ({ current, state, kind }) => !current && state === 'active' && (kind === 'desktop' || kind === 'server'),
  )
  const byMail = others.length > 0 ? (await call('computers.list', {})).items : []
  return others.flatMap(({ did, name, granted, lastSeen, lastSynced }) => {
    const heard = Math.max(granted, lastSeen ?? 0, lastSynced ?? 0, byMail.find(({ id }) => id === did)?.lastHeard ?? 0)
    return now - heard > NOT_SYNCED_MS ? { kind: 'not-synced' as const, subject: name, since: heard } : []
  })
}

async function goneAddresses(call: ApiCall, stranded: readonly Did[]): Promise<UserProblem[]> {
  const devices = stranded.length > 0 ? (await call('devices.list', {})).items : []
  return devices.flatMap(({ did, name }) => (stranded.includes(did) ? { kind: 'address-gone' as const, subject: name } : []))
}

export function createProblemList(
  { problems, clock, config }: ContextWith<'clock' | 'config' | 'problems'>,
  { apiOf, optionsFor, strandedDevices }: ProblemListDeps,
): Feature<typeof methods> {
  problems.derive((account) => deviceProblems(apiOf(account)))
  problems.derive((account) => silentComputers(apiOf(account), clock.now()))
  problems.derive((account) => heldGroups(apiOf(account)))
  problems.derive((account) => goneAddresses(apiOf(account), strandedDevices(account)))
  problems.derive(async () => {
    const subject = syncServiceOf(await realpath(config.dataDirectory))
    return subject ? [{ kind: 'data-folder-synced', subject }] : []
  })
  problems.derive(async () => {
    const subject = snapOf(await realpath(config.dataDirectory))
    return subject ? [{ kind: 'data-folder-in-snap', subject }] : []
  })
  const actionFor = (kind: UserProblem['kind']): string =>
    kind === 'phrase-unconfirmed' && config.isInContainer ? SAVE_PHRASE_IN_CONTAINER : problemKinds[kind].action
  return {
    handlers: {
      async 'problems.list'(input, { account }) {
        // A cluster has no backup schedule. Its operator backs up the database.
        const isBackedUp =
          config.databaseUrl !== undefined || (await isBackedUpByServer(apiOf(account), clock.now()).catch(() => false))
        const all = (await problems.list(account)).filter(({ kind }) => kind !== 'no-backup' || !isBackedUp)
        const faults = all.filter(({ kind }) => !problemKinds[kind].isPrecaution)
        // A library that is too damaged to be counted must still get its list.
        const showsAll = faults.length < all.length && (input.all || (await hasSomethingToLose(apiOf(account)).catch(() => true)))
        return {
          items: (showsAll ? all : faults).map(({ kind, subject = '', cause = '', since = null }) => ({
            kind,
            subject,
            cause,
            since,
            text: describeProblem({ kind, subject, cause }),
            action: actionFor(kind).replaceAll(/“vivim [^”]+/g, (line) => line + optionsFor(account)),
          })),
          next: null,
        }
      },
    },
  }
}

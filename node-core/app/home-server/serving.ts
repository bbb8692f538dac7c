/** A home server's own side: it takes the home role, makes backups, reports its state, and lets the user's computers manage it. */
import { setTimeout } from 'node:timers/promises'
import type { z } from 'zod'
import { type FreshKeys, freshKeys } from '../../account/identity/index.ts'
import { isInContainerVolume } from '../../adapters/container-volume.ts'
import { makeFolder } from '../../adapters/durable-file.ts'
import type { ApiCall } from '../../assistants/host.ts'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import { addressRequest, personRequest, type ServerWebAddress, type servers } from '../../contract/api/servers.ts'
import { attempt } from '../../contract/attempt.ts'
import { HOUR, MINUTE } from '../../contract/durations.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { canHaveFullAccess } from '../../contract/pairing.ts'
import { problemKindOf } from '../../contract/problem-kinds.ts'
import type { LanAccess } from '../network/lan-access.ts'
import type { Newcomers } from '../newcomers.ts'
import type { Renewal } from '../renewal.ts'
import { ANSWER_MS, type Request } from './client.ts'
import { createHousehold } from './household.ts'
import { mayManageServers, readServers, writeReport } from './reports.ts'

const SETUP_POLL_MS = 3000
/** The laptop's dialog waits to hear that an approved phone has signed in. */
const REPORTS_AFTER_PAIRING_MS = [2000, 5000, 15_000]
/** By then the new person's phone is paired, and their friendship with the owner is made. */
const BACKUP_AFTER_JOIN_MS = 5000
const MAX_PROBLEMS = 20
const CONNECT_MS = { step: 20, most: 3000 }

function parsed<T>(schema: z.ZodType<T>, input: unknown): T {
  const { success, data } = schema.safeParse(input)
  if (!success) throw new VivimError('bad-request')
  return data
}

interface ServingDeps extends Pick<Renewal, 'reauthorized'> {
  /** The operator's account. */
  account: Did
  apiOf(account: Did): ApiCall
  newcomers: Pick<Newcomers, 'befriend' | 'onJoined'>
  lan: Pick<LanAccess, 'tls'>
  lacksContent(): Promise<boolean>
}

export function createServing(
  context: ContextWith<'clock' | 'config' | 'failed' | 'instance' | 'problems' | 'random' | 'records' | 'scheduler' | 'storage'>,
  { account, apiOf, newcomers, lan, lacksContent, reauthorized }: ServingDeps,
): Feature<Pick<typeof servers, 'servers.manage'>> {
  const { config, clock, instance } = context
  const { homeServer: address, homeServerBackups: folder } = config
  const call: ApiCall = (name, input) => apiOf(account)(name, input)
  const tasks = context.scheduler.scope('running as a home server')
  /** Each step runs once for each join link, so that the user's later choices stay. */
  const finished = createCache<true>(context, {
    name: 'servers.setup',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: 30, bytes: Infinity }),
  })
  const household = createHousehold(context, {
    owner: account,
    apiOf,
    newcomers,
    reported: async () => (await readServers(context, account)).flatMap(({ people }) => people ?? []),
  })
  newcomers.onJoined(() => {
    tasks.run('report', report)
    if (address !== undefined) tasks.later('backup', BACKUP_AFTER_JOIN_MS, () => backUp().catch(ignoreErrors()))
  })
  let nextKeys: FreshKeys | undefined

  if (address !== undefined) {
    const inVolumes = Promise.all([config.dataDirectory, config.configDirectory].map(isInContainerVolume))
    context.problems.derive(async () => ((await inVolumes).includes(true) ? [{ kind: 'server-volumes' }] : []))
  }

  /** A step that must wait returns false. */
  const steps: Record<string, () => Promise<boolean>> = {
    async schedule() {
      const { folder: chosen, every, keep } = await call('backups.schedule', {})
      if (chosen !== null || folder === undefined) return true
      await makeFolder(folder).catch(() => {})
      return !!(await call('backups.set-schedule', { folder, every, keep }).catch(ignoreErrors('bad-request')))
    },
    home: async () => !!(await call('computers.prefer', {}).catch(ignoreErrors('conflict', 'not-found', 'profile-needed'))),
    // A scheduled backup may come before the library has arrived, and the next one only a day later.
    async backup() {
      if (await lacksContent()) return false
      await call('backups.run', {}).catch(ignoreErrors())
      return true
    },
  }
  async function setUp(): Promise<void> {
    for (const [name, step] of Object.entries(steps)) {
      const key = `${instance.did} ${config.join} ${name}`
      if (await finished.get(account, key)) continue
      if (await step()) await finished.put(account, key, true).then(report)
      else tasks.later('setup', SETUP_POLL_MS, setUp)
    }
  }

  /** A failure also shows among the reported problems. */
  const backUp = (): Promise<unknown> => call('backups.run', {}).finally(report)

  /**
   * Makes a backup if a person is not in the last one: after a restart just after they joined, after a failed backup, or because
   * they joined under 0.8.0.
   */
  async function backUpNewPeople(): Promise<void> {
    const { last, trouble } = await call('backups.schedule', {})
    if (!last || (trouble && clock.now() - trouble.at < HOUR)) return
    if ((await household.list(last.created)).some(({ notBackedUp }) => notBackedUp)) await backUp().catch(ignoreErrors())
  }

  async function report(): Promise<void> {
    if (address === undefined) return
    const root = lan.tls()?.root
    const { items } = await call('problems.list', {})
    const seen = (await call('devices.list', {})).items.flatMap(({ did, kind, state, granted, lastSeen }) =>
      lastSeen === null || state === 'revoked' || canHaveFullAccess(kind)
        ? []
        : [[did, Math.max(granted, lastSeen - (lastSeen % HOUR))]],
    )
    const lastBackup = (await call('backups.schedule', {})).last?.created ?? null
    const path = config.homeServerFolder
    await writeReport(context, account, {
      seen: Object.fromEntries(seen),
      instance: instance.did,
      address,
      ...(root && { authority: root.bytes.toBase64() }),
      people: await household.list(lastBackup),
      ...(path && { folder: { path, owner: `${process.getuid?.()}:${process.getgid?.()}` } }),
      web: await webAddress(),
      version: config.version,
      lastBackup,
      // The laptop has its own list of the problems between devices, and `people` says who is locked.
      problems: items
        .filter(({ kind }) => kind !== 'home-replaced' && kind !== 'keys-missing')
        .filter(({ kind }) => problemKindOf(kind)?.screen !== '/settings/devices' && !problemKindOf(kind)?.isPrecaution)
        .slice(0, MAX_PROBLEMS),
    }).catch(ignoreErrors('event-revoked'))
  }

  async function webAddress(): Promise<ServerWebAddress | undefined> {
    const { url, level, reachability } = await call('tunnel.status', {})
    return url && level ? { url, level, reachability } : undefined
  }

  /** The other providers would run a program on the server, which the owner's computer must not be able to ask for. */
  async function setAddress({ url, level }: z.output<typeof addressRequest>): Promise<object> {
    if (config.publicUrl !== undefined)
      throw new VivimError('conflict', 'The server has VIVIM_PUBLIC_URL in its Compose file. Remove that line first.')
    if (url === null) await call('tunnel.down', {})
    else {
      await call('tunnel.up', { provider: 'proxy', url, level })
      for (let waited = 0; waited < CONNECT_MS.most; waited += CONNECT_MS.step) {
        if ((await call('tunnel.status', {})).state === 'up') break
        await setTimeout(CONNECT_MS.step)
      }
      // The laptop stops waiting before a silent address has timed out. The next report has that result.
      await Promise.race([call('tunnel.check', {}), setTimeout(ANSWER_MS / 2, undefined, { ref: false })])
    }
    await report()
    return { web: (await webAddress()) ?? null }
  }

  async function run({ action, input }: Request): Promise<unknown> {
    if (action === 'new-key' || action === 'use-key') return await replaceKey(action === 'use-key' ? input : undefined)
    if (action === 'back-up') {
      if (!(await call('backups.schedule', {})).folder) throw new VivimError('conflict', 'The server’s backups are turned off.')
      // The laptop stops waiting before a large backup has ended.
      return { done: await Promise.race([backUp().then(() => true), setTimeout(ANSWER_MS / 2, false, { ref: false })]) }
    }
    const asked = attempt(() => JSON.parse(input))
    if (action === 'add-person') return await household.invite(parsed(personRequest, asked).circle)
    if (action === 'set-address') return await setAddress(parsed(addressRequest, asked))
    return await call(action, { ...asked, via: undefined })
  }

  async function replaceKey(grant?: string): Promise<object> {
    const { id, device } = context.accountOf(account)
    if (!(await readServers(context, account)).some((one) => one.device.did === device && one.needsAuthorization))
      throw new VivimError('conflict', 'This server is authorized.')
    if (grant === undefined) {
      nextKeys = freshKeys(context.random)
      return { device: nextKeys.device, encryption: Buffer.from(nextKeys.encryption).toString('base64url') }
    }
    if (!nextKeys) throw new VivimError('conflict', 'The server has restarted. Try again.')
    await reauthorized(id, { seeds: nextKeys.seeds, grant: Buffer.from(grant, 'base64url'), vouches: false })
    nextKeys = undefined
    await report()
    return {}
  }

  return {
    handlers: {
      async 'servers.manage'({ action, input }, { account: asked, device }) {
        if (address === undefined || asked !== account) throw new VivimError('not-found', 'This node is not a home server.')
        if (!device || !(await mayManageServers(context, account, device))) throw new VivimError('forbidden')
        const result = await run({ action, input })
        if (action === 'pairings.confirm')
          for (const delay of REPORTS_AFTER_PAIRING_MS) tasks.later(`report ${delay}`, delay, report)
        return { result: JSON.stringify(result) }
      },
    },
    start() {
      if (address === undefined) return
      tasks.run('setup', setUp)
      tasks.repeat('report', { everyMs: MINUTE }, report)
      tasks.repeat('new people', { everyMs: MINUTE }, backUpNewPeople)
    },
    stop: tasks.stop,
  }
}

/**
 * The side of the user's other computers: they sync with each home server, show its state, and pair devices through it.
 * Invariant: only the operator's account has servers, so a hosted user's records cannot make this node dial a private address.
 */
import { z } from 'zod'
import type { ApiCall } from '../../assistants/host.ts'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import { did } from '../../contract/api/fields.ts'
import type { Api } from '../../contract/api/index.ts'
import { missingOn } from '../../contract/api/nodes.ts'
import { pairings } from '../../contract/api/pairings.ts'
import { type JoiningServer, personCode, type serverPairingMethods, servers } from '../../contract/api/servers.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { decoded, type Handlers } from '../../contract/method.ts'
import type { UserProblem } from '../../contract/problem-kinds.ts'
import type { Peers } from '../../ports/peer-transport.ts'
import { createLock } from '../../util/lock.ts'
import type { Sync } from '../sync.ts'
import { ANSWER_MS, createServerClient, nodeAddressOf, type Request, unreachable } from './client.ts'
import { type ReportedServer, readServers } from './reports.ts'

/** Replaced by the bundler. */
declare const VIVIM_IMAGE: string | undefined
const builtImage = typeof VIVIM_IMAGE === 'string' ? VIVIM_IMAGE : ''

const MAX_SERVERS = 30

const newKey = z.object({ device: did, encryption: z.string() })

type Extended = Pick<Api, (typeof serverPairingMethods)[number] | 'devices.list'>
type Action = Request['action']
type Routed = { via?: Did | undefined; restore?: boolean | undefined; backupKey?: string | undefined }

interface ManagingDeps {
  /** The operator's account. */
  account: Did
  call: ApiCall
  sync: Pick<Sync, 'following'>
  peers: Pick<Peers, 'at'>
  /** The handlers that know only this node. */
  local: Handlers<Extended>
}

export function createManaging(
  context: ContextWith<'clock' | 'config' | 'instance' | 'onCommit' | 'problems' | 'records' | 'scheduler' | 'storage'>,
  { account, call, sync, peers, local }: ManagingDeps,
): Feature<Omit<typeof servers, 'servers.manage'> & Extended> {
  const { clock, config, instance, accountOf } = context
  const { following } = sync
  const tasks = context.scheduler.scope('connecting to your home server')
  const exclusive = createLock()
  /** Each address is added once, so that the user can remove or replace it. */
  const added = createCache<string>(context, {
    name: 'servers.followed',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: MAX_SERVERS, bytes: Infinity }),
  })
  /** By device: the servers that were approved here, until their first report arrives. */
  const joining = createCache<JoiningServer>(context, {
    name: 'servers.joining',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: MAX_SERVERS, bytes: Infinity }),
  })
  const isCluster = config.databaseUrl !== undefined
  const serversOf = async (asked: Did) => (asked === account && !isCluster ? await readServers(context, account) : [])
  const isHere = (server: ReportedServer): boolean => server.device.did === accountOf(account).device
  const nodeOf = async (server: ReportedServer) =>
    (await following.list(accountOf(account).id)).find((node) => node.instance === server.instance)

  const follow = (server: ReportedServer) => following.add(accountOf(account), nodeAddressOf(server), { again: true })
  async function followNew(): Promise<void> {
    for (const server of await serversOf(account)) {
      const [key, value] = [`${instance.did} ${server.device.did}`, `${server.address} ${server.authority}`]
      if (server.address === config.homeServer) {
        // A restored server must not sync with itself. The lost server's report has the same address.
        const node = await nodeOf(server)
        if (node) await following.remove(accountOf(account).id, node.id)
      } else if (server.instance !== instance.did && (await added.get(account, key)) !== value) {
        await follow(server)
        await added.put(account, key, value)
      }
    }
  }

  /**
   * Revokes the servers that a restored server replaces. A revocation voids their events that have not arrived here, so this
   * waits for the restored server's report, which arrives after those events.
   */
  async function revokeReplaced(): Promise<void> {
    const all = await serversOf(account)
    for (const server of all) {
      const joined = await joining.get(account, server.device.did)
      if (!joined) continue
      // The key is gone rather than stolen, so the chats in Delta Chat stay.
      for (const device of joined.replaces.filter((one) => all.some((other) => other.device.did === one)))
        await call('delta-chat.revoke-device', { device }).catch(ignoreErrors('keys-missing'))
      await joining.delete(account, joined.id)
    }
  }

  async function find(asked: Did, device: Did): Promise<ReportedServer> {
    const server = (await serversOf(asked)).find((one) => one.device.did === device && !isHere(one))
    if (!server) throw new VivimError('not-found', 'The account has no such home server.')
    return server
  }
  async function syncWith(server: ReportedServer): Promise<void> {
    if (!(await nodeOf(server))) await follow(server)
    const node = await nodeOf(server)
    const synced = node && following.sync(accountOf(account).id, node.id, AbortSignal.timeout(ANSWER_MS))
    if ((await synced?.catch(() => undefined))?.trouble !== null) throw unreachable()
  }
  const client = createServerClient(peers, clock, tasks.signal)
  const ask = (server: ReportedServer, action: Action, input: string) => client(accountOf(account), server, { action, input })
  /** Passes a pairing method on to the server that `via` names. */
  const routed =
    <Asked extends Routed, Caller extends { account: Did }, Result, Remote>(
      name: Action,
      output: z.ZodType<Remote>,
      here: (input: Asked, caller: Caller) => Promise<Result>,
    ) =>
    async (input: Asked, caller: Caller): Promise<Result | Remote> => {
      if (!input.via) return await here(input, caller)
      if (input.restore || input.backupKey) throw new VivimError('bad-request', 'A restore cannot go through a home server.')
      return output.parse(await ask(await find(caller.account, input.via), name, JSON.stringify(input)))
    }

  const createPairing: (typeof local)['pairings.create'] = async (input, caller) => {
    if (input.restore && (input.homeServer === undefined || caller.account !== account))
      throw new VivimError('bad-request', 'restore: needs homeServer, and the operator’s account.')
    // Only the home node collects the server's requests, and the lost server may still have that role.
    if (input.restore) await call('delivery.set-home', {}).catch(ignoreErrors('profile-needed'))
    return await local['pairings.create'](input, caller)
  }
  const confirmPairing: (typeof local)['pairings.confirm'] = async (input, caller) => {
    const { items } = decoded(await local['pairings.list']({}, caller))
    const { restore, homeServer, device } = items.find(({ pairing }) => pairing === input.pairing) ?? {}
    const confirmed = await local['pairings.confirm'](input, caller)
    if (homeServer && device && caller.account === account) {
      const all = restore ? await serversOf(account) : []
      const former = all.filter(({ address }) => all.length === 1 || address === homeServer).map((one) => one.device.did)
      await joining.put(account, device.did, { id: device.did, replaces: former.filter((one) => one !== device.did) })
    }
    return confirmed
  }

  async function authorize(server: ReportedServer): Promise<{ id: Did; formerRevoked: boolean }> {
    if (!server.needsAuthorization) throw new VivimError('conflict', 'That server is authorized.')
    const { did: former, name, grant: before } = server.device
    await syncWith(server)
    const keys = newKey.parse(await ask(server, 'new-key', ''))
    const { grant } = await call('devices.grant', { ...keys, name, kind: 'server', capabilities: before.capabilities })
    await syncWith(server)
    await ask(server, 'use-key', grant)
    // A revocation voids the events that have not arrived here.
    await syncWith(server)
    await followNew()
    // The key was not lost, so the chats in Delta Chat stay.
    const revoked = await call('delta-chat.revoke-device', { device: former }).catch(ignoreErrors('keys-missing'))
    return { id: keys.device, formerRevoked: revoked !== undefined }
  }

  context.problems.derive(async (asked) =>
    (await serversOf(asked)).flatMap((server): UserProblem[] => {
      const subject = server.device.name
      if (server.needsAuthorization) return [{ kind: 'server-unauthorized', subject }]
      return server.problems.length > 0 && !isHere(server) ? [{ kind: 'server-problem', subject }] : []
    }),
  )

  return {
    handlers: {
      async 'servers.list'(_, { account: asked, capabilities }) {
        const items = (await serversOf(asked)).map(async (server) => {
          const { device, address, version, lastBackup, needsAuthorization } = server
          const synced = (await call('devices.list', {})).items.find((one) => one.did === device.did)?.lastSynced
          const node = await nodeOf(server)
          return {
            id: device.did,
            instance: server.instance,
            name: device.name,
            address,
            here: isHere(server),
            version,
            lastSynced: synced ?? null,
            lastBackup,
            missing: node && !node.trouble ? missingOn(node) : null,
            authority: node?.authority ?? null,
            folder: (capabilities.includes('admin') && server.folder) || null,
            problems: capabilities.includes('admin') ? server.problems : [],
            needsAuthorization,
            people: capabilities.includes('admin') ? (server.people ?? []) : [],
            web: server.web ?? null,
          }
        })
        return {
          items: await Promise.all(items),
          next: null,
          image: builtImage ? `${builtImage}:${config.version}` : null,
          joining: asked === account ? (await joining.list(account, { limit: MAX_SERVERS })).items : [],
        }
      },
      async 'devices.list'(input, caller) {
        const { items } = decoded(await local['devices.list'](input, caller))
        // A damaged report must not keep the user from revoking a device.
        const reports = (await serversOf(caller.account).catch(ignoreErrors())) ?? []
        const seenAt = (device: Did): number[] => reports.map(({ seen }) => seen[device] ?? 0)
        return { items: items.map((one) => ({ ...one, lastSeen: Math.max(one.lastSeen ?? 0, ...seenAt(one.did)) || null })) }
      },
      'servers.authorize': ({ device }, caller) => exclusive(async () => await authorize(await find(caller.account, device))),
      async 'servers.add-person'({ device, circle }, caller) {
        const server = await find(caller.account, device)
        if (!(await call('profile.get', {})).profile) throw new VivimError('profile-needed')
        // The circle may be new.
        await syncWith(server)
        const { code, expires } = personCode.parse(await ask(server, 'add-person', JSON.stringify({ circle })))
        const { certificate } = pairings['pairings.list'].output.parse(await ask(server, 'pairings.list', '{}'))
        // The same port serves the certificate's page over plain HTTP.
        return { link: `http://${server.address}/#join=${code}`, expires, fingerprint: certificate?.fingerprint ?? null }
      },
      async 'servers.set-address'({ device, ...address }, caller) {
        const server = await find(caller.account, device)
        const result = servers['servers.set-address'].output.parse(await ask(server, 'set-address', JSON.stringify(address)))
        await syncWith(server)
        return result
      },
      async 'servers.back-up'({ device }, caller) {
        const server = await find(caller.account, device)
        await syncWith(server)
        const answer = await ask(server, 'back-up', '')
        await syncWith(server)
        return servers['servers.back-up'].output.parse(answer)
      },
      'pairings.create': routed('pairings.create', pairings['pairings.create'].output, createPairing),
      'pairings.list': routed('pairings.list', pairings['pairings.list'].output, local['pairings.list']),
      'pairings.confirm': routed('pairings.confirm', pairings['pairings.confirm'].output, confirmPairing),
      'pairings.cancel': routed('pairings.cancel', pairings['pairings.cancel'].output, local['pairings.cancel']),
    },
    start() {
      if (isCluster) return
      const review = (): void => tasks.soon('follow', 500, () => exclusive(() => followNew().then(revokeReplaced)))
      // Reports arrive by sync, whose commits do not list their records.
      context.onCommit((_, contentOnly, records) => {
        if (!contentOnly && !records) review()
      })
      review()
    },
    stop: tasks.stop,
  }
}

/**
 * Lets apps sign in to `/mcp` by OAuth. This file holds only the switch: the rest loads on first use.
 * Invariant: the routes exist only while one of the node's own accounts has turned them on, and only at its lasting public addresses.
 */

import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Tokens } from '../../account/tokens/index.ts'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { auth } from '../../contract/api/auth.ts'
import type { ConnectorStatus, connectors } from '../../contract/api/connectors.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Call, Handler } from '../../contract/method.ts'
import type { HttpClient } from '../../ports/web.ts'
import type { OnAccess } from '../host.ts'
import { type AddressDeps, checkAddress, originsOf } from './address.ts'
import type { AuthorizationServer } from './authorization-server.ts'
import { MCP_PATH, oauthPaths, SCOPE } from './paths.ts'

interface ConnectorDeps extends AddressDeps {
  tokens: Pick<Tokens, 'grants' | 'handlers' | 'list' | 'revoke'>
  onAccess: OnAccess
  isHosted(account: Did): Promise<boolean>
  createClient(): HttpClient & { close(): void }
}
/** Signing out everywhere also voids an approval that the app has not used yet, so this feature wraps that method. */
type EndAll = Pick<typeof auth, 'sessions.end-all'>
type OwnerCall = Call<(typeof connectors)['connectors.status']>

export interface Connectors extends Feature<typeof connectors & EndAll> {
  /** The `WWW-Authenticate` header that leads an app to sign in, if it can at this host. */
  challengeAt(host: string): Promise<string | undefined>
}

/** No request of the protocol comes near it. */
const BODY_LIMIT = 16 << 10

export function createConnectors(
  context: ContextWith<'accounts' | 'clock' | 'config' | 'random' | 'storage'>,
  deps: ConnectorDeps,
): Connectors {
  const { tokens } = deps
  const switches = createCache<number>(context, {
    name: 'connectors.on',
    source: 'none',
    subject: 'none',
    time: (since) => since,
    limits: () => ({ items: 1, bytes: 1 << 10 }),
  })
  const known = new Map<Did, boolean>()
  let loaded: Promise<AuthorizationServer> | undefined

  function server(): Promise<AuthorizationServer> {
    loaded ??= import('./authorization-server.ts').then((code) => code.createAuthorizationServer(context, deps))
    return loaded
  }
  async function isOn(account: Did): Promise<boolean> {
    const stored = known.get(account) ?? (await switches.get(account, '')) !== undefined
    // The switch may have changed during the read.
    return known.getOrInsert(account, stored)
  }
  async function issuerAt(host: string): Promise<string | undefined> {
    const origin = `https://${host}`
    if (!originsOf(context.config, deps).includes(origin)) return undefined
    for (const { did } of context.accounts()) if (await isOn(did)) return origin
    return undefined
  }

  const connectionsOf = async (account: Did) => (await tokens.list(account)).filter(({ connector }) => connector)
  const statusOf = async (account: Did): Promise<ConnectorStatus> => ({
    on: await isOn(account),
    openUntil: (await loaded)?.requests.openUntil(account) ?? null,
    connections: await connectionsOf(account),
  })
  const close = async (account: Did): Promise<void> => (await loaded)?.requests.close(account)

  const forOwner =
    <Input, Output>(handler: (input: Input, call: OwnerCall) => Promise<Output>) =>
    async (input: Input, call: OwnerCall): Promise<Output> => {
      if (context.config.databaseUrl !== undefined || (await deps.isHosted(call.account)))
        throw new VivimError('forbidden', 'A hosted account cannot connect apps. Use an API token.')
      if (!call.device && !call.capabilities.includes('admin'))
        throw new VivimError('forbidden', 'This needs the “admin” scope, or a paired device.')
      return await handler(input, call)
    }
  const endAll: Handler<EndAll['sessions.end-all']> = async (input, call) => {
    await close(call.account)
    return await tokens.handlers['sessions.end-all'](input, call)
  }

  return {
    async challengeAt(host) {
      const issuer = await issuerAt(host)
      return issuer && `Bearer resource_metadata="${issuer}${oauthPaths.mcpResource.url}", scope="${SCOPE}"`
    },
    async closeAccount({ did }) {
      known.delete(did)
      await close(did)
    },
    handlers: {
      'sessions.end-all': endAll,
      'connectors.status': forOwner((_, { account }) => statusOf(account)),
      'connectors.address': forOwner(() => checkAddress(context.config, deps)),
      'connectors.open': forOwner(async (_, { account }) => {
        if (originsOf(context.config, deps).length === 0)
          throw new VivimError('conflict', 'The node needs a lasting public HTTPS address first. See “vivim tunnel up”.')
        const { requests } = await server()
        await switches.put(account, '', context.clock.now())
        known.set(account, true)
        requests.open(account)
        return await statusOf(account)
      }),
      'connectors.find': forOwner(async ({ number }, { account }) => (await server()).requests.find(account, number)),
      'connectors.answer': forOwner(async ({ number, approve, save, ...limits }, { account, capabilities, device }) => {
        if (save && !capabilities.includes('write')) throw new VivimError('forbidden', 'You cannot grant more than you have.')
        const { requests } = await server()
        const access = { ...limits, scopes: save ? ['read' as const, 'write' as const] : ['read' as const] }
        if (approve) requests.approve(number, { account, access, device: capabilities.includes('admin') ? undefined : device })
        else requests.refuse(account, number)
        return await statusOf(account)
      }),
      'connectors.turn-off': forOwner(async (_, { account }) => {
        await close(account)
        for (const { id } of await connectionsOf(account)) await tokens.revoke(account, id)
        await switches.delete(account, '')
        known.set(account, false)
        return await statusOf(account)
      }),
    },
    async routes(app) {
      app.addContentTypeParser('application/x-www-form-urlencoded', { parseAs: 'string' }, (_request, body, done) =>
        done(null, new URLSearchParams(body as string)),
      )
      app.addHook('onRequest', async ({ hostName }) => {
        if (!(await issuerAt(hostName))) throw new VivimError('not-found')
      })
      for (const name of Object.keys(oauthPaths) as (keyof typeof oauthPaths)[]) {
        const handler = async (request: FastifyRequest, reply: FastifyReply): Promise<unknown> => {
          const issuer = `https://${request.hostName}`
          return await (await server()).handle(name, { request, reply, issuer, resource: issuer + MCP_PATH })
        }
        app.route({ ...oauthPaths[name], bodyLimit: BODY_LIMIT, handler })
      }
    },
  }
}

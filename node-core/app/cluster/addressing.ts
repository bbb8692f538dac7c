/** Finds the account that a request addresses, so that it can run where that account is held. Grants nothing. */

import { hash } from 'node:crypto'
import type { NodeKey } from '../../account/sign-ins/index.ts'
import { createTokens } from '../../account/sign-ins/tokens.ts'
import { TOKEN_PREFIX } from '../../account/tokens/tokens.ts'
import { isVivimError } from '../../contract/errors.ts'
import { asDid, type Did, fromBase32 } from '../../contract/ids.ts'
import type { AnonymousRequest } from '../../http/cluster/router.ts'
import { parseObject } from '../../network/delivery/wire/encoding.ts'
import { PICKUP_PATH } from '../../network/pickup/wire.ts'
import type { StoreWith } from '../storage/store.ts'
import type { Aliases } from './aliases.ts'

const fieldsOf = (value: unknown): Record<string, unknown> => (typeof value === 'object' && value ? { ...value } : {})
const text = (value: unknown): string => (typeof value === 'string' ? value : '')
const didIn = (url: string): Did | undefined => asDid(/\/actor\/(did:key:\w+)/.exec(url.replaceAll(/%3A/gi, ':'))?.[1])

export function createAddressing(
  { reader, clock, config, first }: StoreWith<'clock' | 'config' | 'first' | 'reader'>,
  aliases: Aliases,
  nodeKey: NodeKey,
) {
  const tokens = createTokens({ clock, nodeKey })
  const accountBy = async (table: string, column: string, value: Uint8Array): Promise<Did | undefined> =>
    (
      await reader.get<{ did: Did }>(`SELECT a.did FROM ${table} t JOIN account a ON a.id = t.account WHERE t.${column} = ?`, [
        value,
      ])
    )?.did

  /** A WebFinger resource: `acct:handle@host`, a profile page or an actor. */
  async function ofResource(resource: string): Promise<Did | undefined> {
    const handle = /^(?:acct:)?@?([^@/]+)@|\/@([^/]+)$/.exec(resource)
    if (handle) return await aliases.find('handle', (handle[1] ?? handle[2] ?? '').toLowerCase())
    return didIn(resource) ?? asDid(resource)
  }

  /** An envelope names its recipient. An ActivityPub activity goes to the first local actor that it mentions. */
  function ofActivity(body: Buffer): Did | undefined {
    const activity = parseObject(body) ?? {}
    const [, local] = JSON.stringify(activity).split(`${config.publicUrl}/actor/`)
    return asDid([activity['to']].flat()[0]) ?? (local === undefined ? undefined : didIn(`/actor/${local}`))
  }

  return {
    /** Undefined for an invalid token, which any process can reject. */
    async ofToken(token: string): Promise<Did | undefined> {
      if (token.startsWith(TOKEN_PREFIX)) return await accountBy('api_token', 'hash', hash('sha256', token, 'buffer'))
      try {
        return (await tokens.verify(token)).account
      } catch (error) {
        if (isVivimError(error, 'unauthenticated')) return undefined
        throw error
      }
    },

    async ofAnonymous({ route, ...request }: AnonymousRequest): Promise<Did | undefined> {
      if (route === PICKUP_PATH) return first.did
      const [params, query] = [fieldsOf(request.params), fieldsOf(request.query)]
      const named = asDid(params['did']) ?? asDid(query['did'])
      if (named) return named
      if (params['handle']) return await aliases.find('handle', text(params['handle']).toLowerCase())
      if (params['id']) return await aliases.find('id', text(params['id']))
      if (query['resource']) return await ofResource(text(query['resource']))
      if (Buffer.isBuffer(request.body)) return route.endsWith('/inbox') ? ofActivity(request.body) : undefined
      const body = fieldsOf(request.body)
      const secret = text(body['secret'] ?? body['ticket'])
      if (secret) return await aliases.find('secret', secret)
      const session = /^[a-z2-7]{25}[aeimquy4]\b/.exec(text(body['session'] ?? body['refreshToken']))?.[0]
      return session ? await accountBy('session', 'id', fromBase32(session)) : asDid(body['did'])
    },
  }
}

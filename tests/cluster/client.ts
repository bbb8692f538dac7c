/** A signed-in HTTP client that can be pointed at any process of a cluster. */
import type { InputOf, Named, OutputOf } from '../../node-core/bin/client/client.ts'
import { api } from '../../node-core/contract/api/index.ts'
import { toRequest } from '../../node-core/contract/http/request.ts'
import type { Did } from '../../node-core/contract/ids.ts'

export function send(origin: string, name: Named<'json'>, input: object, token?: string): Promise<Response> {
  const { verb, target, body } = toRequest(api[name], { ...input })
  return fetch(origin + target, {
    method: verb,
    headers: { ...(token && { authorization: `Bearer ${token}` }), ...(body && { 'content-type': 'application/json' }) },
    body: body ?? null,
  })
}

/** Throws an error with the fields of the problem document. */
export async function call<Name extends Named<'json'>>(
  origin: string,
  name: Name,
  input: InputOf<Name>,
  token?: string,
): Promise<OutputOf<Name>> {
  const response = await send(origin, name, input, token)
  const text = await response.text()
  if (!response.ok) throw Object.assign(new Error(`${name}: ${text}`), text.startsWith('{') ? JSON.parse(text) : {})
  return JSON.parse(text)
}

export interface User {
  readonly did: Did
  readonly token: string
  call<Name extends Named<'json'>>(origin: string, name: Name, input: InputOf<Name>): Promise<OutputOf<Name>>
}

export async function signIn(origin: string, link: string): Promise<User> {
  const { accessToken: token, account } = await call(origin, 'auth.link', { secret: link.replace(/^.*=/, '') })
  return { did: account, token, call: (at, name, input) => call(at, name, input, token) }
}

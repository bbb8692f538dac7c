/** Hosted users, who reach a node only over HTTP. */
import { randomBytes } from 'node:crypto'
import { type InputOf, type OutputOf, parseOutput } from '../../../node-core/bin/client/client.ts'
import { type Api, api } from '../../../node-core/contract/api/index.ts'
import { errorOf } from '../../../node-core/contract/errors.ts'
import { toRequest } from '../../../node-core/contract/http/request.ts'
import { newPhrase } from '../../../node-core/crypto/phrase.ts'

export function httpCaller(url: string, token?: string) {
  async function send<Name extends keyof Api>(name: Name, input: InputOf<Name>, bytes?: Uint8Array): Promise<Response> {
    const { verb, target, body } = toRequest(api[name], input)
    const headers = new Headers(token ? { authorization: `Bearer ${token}` } : {})
    if (bytes ?? body) headers.set('content-type', bytes ? 'application/octet-stream' : 'application/json')
    const response = await fetch(url + target, { method: verb, headers, body: bytes ? Buffer.from(bytes) : (body ?? null) })
    if (response.ok) return response
    const { code, detail = '' } = (await response.json()) as { code: string; detail?: string }
    throw errorOf({ code, text: detail })
  }
  const call = async <Name extends keyof Api>(name: Name, input: InputOf<Name>, bytes?: Uint8Array): Promise<OutputOf<Name>> =>
    parseOutput(name, await (await send(name, input, bytes)).json())
  return { send, call }
}

export async function redeem(url: string, link: string) {
  const { accessToken } = await httpCaller(url).call('auth.link', { secret: link.slice(link.indexOf('=') + 1) })
  return { ...httpCaller(url, accessToken), accessToken }
}

export async function signUp(url: string, code: string) {
  const phrase = newPhrase(randomBytes)
  const { did, link } = await httpCaller(url).call('hosting.sign-up', { code, phrase })
  return { did, phrase, ...(await redeem(url, link)) }
}

export const signInWithPhrase = async (url: string, phrase: string) =>
  await redeem(url, (await httpCaller(url).call('hosting.recover', { phrase })).link)

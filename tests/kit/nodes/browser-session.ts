/** A session from a sign-in link, which calls a node over HTTP as a browser does. */
import { request } from 'node:http'
import { json } from 'node:stream/consumers'
import type { SocialNode } from './social-node.ts'

export function callOver(url: string, token?: string) {
  // biome-ignore lint/suspicious/noExplicitAny: tests read whatever the node answered.
  return (route: string, body?: object, headers: Record<string, string> = {}): Promise<any> =>
    new Promise((resolve, reject) => {
      const [method, path] = route.split(' ')
      const all = {
        ...(body && { 'content-type': 'application/json' }),
        ...(token && { authorization: `Bearer ${token}` }),
        ...headers,
      }
      request(`${url}/api/v1/${path}`, { method, headers: all, agent: false }, (response) => resolve(json(response)))
        .on('error', reject)
        .end(body && JSON.stringify(body))
    })
}

export async function browserSession(node: SocialNode, options: { proof?: boolean } = {}) {
  const { link } = await node.call('links.create', options)
  const { accessToken } = await callOver(node.url)('POST auth/link', { secret: link.split('=')[1] })
  return callOver(node.url, accessToken)
}

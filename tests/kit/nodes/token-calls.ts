/** Calls any method of the contract as an API token, with inputs that are made from its schema. */
import type { z } from 'zod'
import { sessionOf } from '../../../node-core/app/bearer-tokens.ts'
import type { Access } from '../../../node-core/contract/api/tokens.ts'
import { toProblem } from '../../../node-core/contract/errors.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import { API_TOKEN_SESSION, decoded, type Method } from '../../../node-core/contract/method.ts'
import type { Caller } from '../../../node-core/dispatch/dispatch.ts'
import { opened, textOf } from '../store/exported.ts'
import type { SocialNode } from './social-node.ts'

export const tokenCaller = (account: Did): Caller => ({
  kind: 'session',
  account,
  session: `${API_TOKEN_SESSION}test` as never,
  capabilities: ['read', 'write', 'share'],
  permissions: ['messages', 'secret-links'],
})

/** The caller that the HTTP server makes of a new token. */
export const callerWith = async (node: SocialNode, scopes: Access['scopes']): Promise<Caller> => ({
  kind: 'session',
  ...sessionOf(node.did, await node.call('tokens.create', { name: 'test', scopes })),
})

const accepts = (schema: z.ZodType, value: unknown): boolean => schema.safeParse(value).success
const fitting = (schema: z.ZodType, value: unknown): unknown => [value, [value]].find((one) => accepts(schema, one))

/** The required fields, each with the first of `values` that it accepts. */
export function leastInput({ shape }: z.ZodObject, values: readonly unknown[]): Record<string, unknown> {
  const required = Object.entries<z.ZodType>(shape).filter(([, schema]) => !accepts(schema, undefined))
  return Object.fromEntries(
    required.map(([field, schema]) => [
      field,
      [...values, ...(Reflect.get(schema, 'options') ?? [])]
        .map((value) => fitting(schema, value))
        .find((one) => one !== undefined),
    ]),
  )
}

/** The fields that take this id, with the id or a list of it. Free text would only come back, so it is left out. */
export const placesFor = ({ shape }: z.ZodObject, id: string): [field: string, value: unknown][] =>
  Object.entries<z.ZodType>(shape).flatMap(([field, schema]) => {
    const value = fitting(schema, id)
    const isFreeText = fitting(schema, 'Any text!') !== undefined && field !== 'project'
    return value === undefined || isFreeText || field === 'cursor' ? [] : [[field, value]]
  })

/** All that the answer holds as text: a download's files, or the events that a stream has ready. */
export async function answerOf(
  node: SocialNode,
  name: string,
  input: object,
  caller = tokenCaller(node.did),
): Promise<{ code?: string; text: string }> {
  const { kind }: Method = node.node.dispatch.methods[name]
  const ending = new AbortController()
  const { signal } = ending
  try {
    const body = kind === 'files' ? { files: [] } : { bytes: [], size: 0 }
    const answer = await node.node.dispatch.call(name, input, caller, { signal, body })
    if (kind === 'events') {
      const events = Array.fromAsync(answer)
      await Promise.race([events, node.call('status.get', {}).then(() => node.node.idle())])
      ending.abort()
      return { text: JSON.stringify(await events) }
    }
    if (kind !== 'download') return { text: JSON.stringify(decoded(answer)) }
    const bytes = Buffer.concat(await Array.fromAsync(answer.open(undefined, signal)))
    const files = answer.mediaType === 'application/zip' ? (await opened(bytes)).files : []
    const texts = await Promise.all(files.map(async (file) => `${file.path} ${await textOf(file)}`))
    return { text: [answer.filename, bytes.toString('latin1'), ...texts].join() }
  } catch (error) {
    const problem = toProblem(error)
    return { code: problem.code, text: JSON.stringify(problem) }
  }
}

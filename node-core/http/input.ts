/** Merges a request's path, query and body into one input object. */
import type { IncomingHttpHeaders } from 'node:http'
import { z } from 'zod'
import { VivimError } from '../contract/errors.ts'
import { addressOf, type Method } from '../contract/method.ts'
import { isObject } from '../util/is-object.ts'

export interface InputDeps {
  readonly params: unknown
  readonly query: unknown
  readonly body: unknown
  readonly headers: IncomingHttpHeaders
}
type Coerce = (value: unknown) => unknown

/** Builds a method's input reader. `dispatch` validates the result. */
export function inputReader(method: Method): (parts: InputDeps) => Record<string, unknown> {
  const { pathFields, rest } = addressOf(method)
  const coercions = new Map(Object.entries(method.input.shape).map(([field, type]) => [field, coercion(type)]))
  const resumes = method.kind === 'events' && 'lastEventId' in method.input.shape
  return ({ params, query, body, headers }) => {
    // Without a prototype, a field named `__proto__` is a field like any other.
    const input: Record<string, unknown> = Object.create(null)
    if (rest === 'query') {
      for (const [field, value] of entriesOf(query)) input[field] = coercions.get(field)?.(value) ?? value
    } else {
      if (body !== undefined && !isObject(body)) throw new VivimError('bad-request', 'The body must be a JSON object.')
      for (const [field, value] of entriesOf(body)) input[field] = value
      if (entriesOf(query).length > 0) throw new VivimError('bad-request', 'This method does not accept query parameters.')
    }
    if (pathFields.length > 0) {
      for (const [field, value] of entriesOf(params)) input[field] = coercions.get(field)?.(value) ?? value
    }
    const last = headers['last-event-id']
    if (resumes && last !== undefined && input.lastEventId === undefined) input.lastEventId = last
    return input
  }
}

const entriesOf = (value: unknown): [string, unknown][] => (isObject(value) ? Object.entries(value) : [])

/** Converts query strings to numbers, booleans or arrays according to the schema. */
function coercion(type: unknown): Coerce {
  if (type instanceof z.ZodOptional || type instanceof z.ZodDefault || type instanceof z.ZodNullable)
    return coercion(type.unwrap())
  if (type instanceof z.ZodNumber)
    return (value) => (typeof value === 'string' && /^-?\d{1,17}(\.\d{1,9})?$/.test(value) ? Number(value) : value)
  if (type instanceof z.ZodBoolean || (type instanceof z.ZodLiteral && (type.values.has(false) || type.values.has(true))))
    return (value) => (value === 'true' || value === '1' ? true : value === 'false' || value === '0' ? false : value)
  if (type instanceof z.ZodArray) {
    const one = coercion(type.element)
    return (value) => (Array.isArray(value) ? value : [value]).map(one)
  }
  return (value) => value
}

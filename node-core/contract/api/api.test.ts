import { describe, expect, expectTypeOf, it } from 'vitest'
import { z } from 'zod'
import { catalogue } from '../errors.ts'
import type { ConversationId, Did } from '../ids.ts'
import { addressOf, type Call, type Handler, type Input, type Method } from '../method.ts'
import { type Api, api } from './index.ts'

const methods: [string, Method][] = Object.entries(api)

describe('the API method definitions', () => {
  it.each(methods)(
    'give the method %s a well-formed name and route, and an input schema that rejects unknown fields',
    (name, method) => {
      expect(name).toMatch(/^[a-z]+(-[a-z]+)*\.[a-z]+(-[a-z]+)*$/)
      expect(method.summary).toMatch(/\.$/)
      const { path, pathFields } = addressOf(method)
      expect(path).toMatch(/^\/api\/v1(\/[a-z0-9-]+|\/\{[a-z]+\})+$/)
      for (const field of pathFields) expect(Object.keys(method.input.shape)).toContain(field)
      for (const code of method.errors) expect(Object.keys(catalogue)).toContain(code)
      // Deny by default: every method that a session may call needs a capability, except signing out.
      if (!method.capability) expect(method.callers !== 'session' || ['auth.end', 'devices.sign-out'].includes(name)).toBe(true)
      if (method.callers === 'open')
        expect(name).toMatch(
          /^auth\.|^pairings\.(claim|progress|backup-key)$|^hosting\.(info|check-code|sign-up|recover)$|^extension\.info$/,
        )
      // Unknown fields are refused.
      expect(z.toJSONSchema(method.input, { io: 'input' })).toMatchObject({ additionalProperties: false })
    },
  )

  it('contain no duplicate routes', () => {
    const addresses = methods.map(([, method]) => method.http.replaceAll(/\{\w+\}/g, '{}'))
    expect(new Set(addresses).size).toBe(addresses.length)
  })

  it('give every paginated method a cursor and a page size of at most 200, except conversations.tree and .outline', () => {
    for (const [name, method] of methods) {
      if (!('limit' in method.input.shape)) continue
      expect(Object.keys(method.input.shape), name).toContain('cursor')
      const limit = method.input.shape.limit as z.ZodType
      const most = { 'conversations.tree': 5000, 'conversations.outline': 2000 }[name] ?? 200
      expect(limit.safeParse(most + 1).success, name).toBe(false)
    }
  })

  it('give each handler the TypeScript input and output types of its method', () => {
    expectTypeOf<Input<Api['conversations.get']>>().toEqualTypeOf<{ conversation: ConversationId }>()
    expectTypeOf<Call<Api['conversations.get']>['account']>().toEqualTypeOf<Did>()
    expectTypeOf<Call<Api['accounts.list']>>().not.toHaveProperty('account')
    expectTypeOf<Call<Api['imports.upload']>>().toHaveProperty('body')
    expectTypeOf<ReturnType<Handler<Api['auth.end']>>>().resolves.toExtend<object>()
  })
})

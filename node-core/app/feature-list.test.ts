import { hash } from 'node:crypto'
import { expect, it } from 'vitest'
import type { FeatureContext, FeatureHooks } from '../base/feature.ts'
import { api } from '../contract/api/index.ts'
import { createCleanupStack } from './cleanup.ts'
import { featureList } from './feature-list.ts'
import { hostedAccess } from './features.ts'
import { migrations } from './migrations.ts'

it('creates the node’s feature modules in order, each with access to earlier modules, and stops them in reverse order', async () => {
  const stopped: string[] = []
  const named = (name: string) => ({ stop: () => void stopped.push(name) })
  const core = { closing: createCleanupStack(() => {}), hooks: [] as FeatureHooks[] }
  const { handlers } = await featureList<typeof core>()
    .add('first', { create: async () => ({ ...named('first'), value: 1, handlers: { a: 1 }, tasks: [named('task')] }) })
    .add('second', { create: async (_, { first }) => ({ ...named('second'), handlers: { b: first.value + 1 } }) })
    .create({} as FeatureContext, core)
  expect(handlers).toEqual({ a: 1, b: 2 })
  expect(core.hooks).toHaveLength(3)
  await core.closing.close()
  expect(stopped).toEqual(['second', 'task', 'first'])
})

it('has only existing API resources and methods in the allowlist of calls for users of a multi-user node', () => {
  const known = new Set(Object.keys(api).flatMap((name) => [name, name.split('.')[0]]))
  expect([...hostedAccess].filter((name) => !known.has(name))).toEqual([])
})

it('matches the SQL of the released database migrations against fixed hashes, so that none can be edited', () => {
  const digests = migrations
    .filter(({ version }) => version <= 29)
    .map((step) => hash('sha256', 'sql' in step ? step.sql : '').slice(0, 16))
  expect(digests).toEqual([
    '6f35de030047f60b',
    '81300666c2aa9eda',
    'bf93fb4bb1b6cdf9',
    '5e613b3bcf206b4d',
    '57387cdfa9c7466a',
    '1c1e901a137b349f',
    '4150c7a421b86dd9',
    '7b15a4504f165514',
    'f56c51b65f578f1a',
    '2f27d14f2af7f018',
    '2f9ff4827a5478c2',
    '8c293499dd65200d',
    'dc231d70c7ace568',
    'f0de63056191ee69',
  ])
})

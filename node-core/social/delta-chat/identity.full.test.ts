import { expect, it } from 'vitest'
import { socialNode } from '../../../tests/kit/nodes/social-node.ts'
import { createIdentities } from './identity.ts'
import { identities } from './records.ts'

it('keeps the current identity when a revoked computer’s old one comes back, and never uses an old one', async () => {
  await using node = await socialNode({ handle: 'ada' })
  const current = { fingerprint: 'current', accountKey: (await node.delivery.card(node.did)).key.toHex() }
  const [old, older] = ['old', 'older'].map((name) => ({ fingerprint: name, accountKey: name }))
  async function chosenOf(...concurrent) {
    const records = () => ({ ...node.context.records(node.did), cached: async () => concurrent.reduce(identities.merge) })
    const deps = { context: { ...node.context, records }, delivery: node.delivery }
    return (await createIdentities(deps, new AbortController().signal).current(node.did))?.fingerprint
  }
  expect(await chosenOf(old, current)).toBe('current')
  expect(await chosenOf(current, old, older)).toBe('current')
  expect(await chosenOf(older, old)).toBeUndefined()
})

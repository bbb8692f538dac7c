/** `vivim delete` and the copies of the conversation. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { newMachine } from '../kit/nodes/machine.ts'
import { type ProcessNode, userOn } from '../kit/nodes/process-node.ts'
import { linkHost } from '../kit/social/link-host.ts'

let ada: ProcessNode
beforeAll(async () => {
  ada = await userOn(await newMachine(), 'ada')
})
afterAll(() => ada[Symbol.asyncDispose]())

async function withDraft() {
  const { id } = await ada.call('library.capture', { title: 'Sourdough', text: 'Rest the dough overnight.' })
  const input = { items: [id] }
  await ada.call('assistant.call', { name: 'agent', scopes: ['read', 'write'], tool: 'draft_share', input })
  return id
}
const drafts = async () => (await ada.call('shares.list', { drafts: true })).items.map(({ id }) => id)

it('erases an assistant’s draft with --revoke, and otherwise only lists it', async () => {
  const erased = await ada.machine.done(['delete', await withDraft(), '--revoke', '--yes'])
  expect(erased.stderr).toContain('Erased 1 draft')
  expect(await drafts()).toEqual([])
  const kept = await ada.machine.done(['delete', await withDraft(), '--yes', '--json'])
  expect(kept.json()).toEqual({ drafts: await drafts() })
})

it('exits with 3 while a link host has not confirmed the revocation', async () => {
  await using host = await linkHost()
  const conversation = await withDraft()
  const { id: share } = await ada.call('shares.create', { items: [conversation], policy: { link: true } })
  await ada.call('web-links.upload', { share, host: host.url })
  host.settings.fault = (_, response) => response.destroy()
  const { code, stderr } = await ada.machine.vivim(['delete', conversation, '--revoke', '--yes'])
  expect([code, stderr]).toEqual([3, expect.stringContaining('has not confirmed the deletion')])
  expect(stderr).not.toContain('revoked 1 share')
  await expect(ada.call('conversations.get', { conversation })).rejects.toMatchObject({ code: 'not-found' })
  host.reset()
  await ada.machine.done(['share', 'revoke', share])
  expect(host.documents.size).toBe(0)
})

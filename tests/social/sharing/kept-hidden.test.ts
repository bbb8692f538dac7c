/** Shares and their sources across imports, edits and answers about the user's name. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { forTest, testFolder } from '../../kit/cleanup.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'

let node: SocialNode
beforeEach(async () => {
  node = forTest(await socialNode({ handle: 'ada' }))
})
const capture = async (text: string): Promise<string> => (await node.call('library.capture', { title: 'Notes', text })).id
const textOf = async (share: string): Promise<string> => JSON.stringify((await node.call('shares.preview', { share })).content)

it('does not call a share outdated because it hides a home folder and a login', async () => {
  const exported = readFileSync(join(import.meta.dirname, '../../fixtures/steps/codex-export.md'), 'utf8')
  const path = join(testFolder(), 'export.md')
  writeFileSync(path, exported.replace(/(## User\s+)/, '$1Open /home/mirela/shop/app.ts\n\nmirela@laptop:~/shop$ ls\n\n'))
  async function importAgain(): Promise<string> {
    const { id } = await node.call('imports.open', { paths: [path] })
    await expect.poll(async () => (await node.call('imports.get', { import: id })).state, { timeout: 20_000 }).toBe('done')
    return id
  }
  await importAgain()
  const items = (await node.call('conversations.list', {})).items.map(({ id }) => id)
  const { id } = await node.call('shares.create', { items, policy: { link: true } })
  expect(await textOf(id)).toContain('Open ~/shop/app.ts')
  expect((await node.call('imports.report', { import: await importAgain() })).outdatedShares).toBeUndefined()
})

it('shows what the rules no longer hide only after a preview', async () => {
  // Removing an always-hidden word changes what is hidden, as new rules do.
  await node.call('shares.set-words', { words: ['Larkspur'] })
  const items = [await capture('The Larkspur order goes to jo@firma.de.')]
  const create = async () => (await node.call('shares.create', { items, policy: { link: true } })).id
  const [unseen, previewed] = [await create(), await create()]
  await node.call('shares.set-words', { words: [] })

  await node.call('shares.edit', { share: unseen, redact: ['order'] })
  expect(await textOf(unseen)).toContain('The [redacted] [redacted] goes')
  const { digest } = await node.call('shares.preview', { share: previewed, comment: 'Look' })
  await node.call('shares.edit', { share: previewed, comment: 'Look', digest })
  expect(await textOf(previewed)).toContain('Larkspur')
})

it('marks a name in other conversations once the user has called it their own', async () => {
  const signed = { items: [await capture('# Oluwaseyi Nkemelu - dev42@posta.it\nimport os')] }
  const other = { items: [await capture('print("built by Nkemelu")')] }
  expect((await node.call('shares.preview', other)).uncertain).toEqual([])
  const { ownName } = await node.call('shares.preview', signed)
  await node.call('shares.set-words', { names: [{ name: ownName?.text ?? '', isOwn: true }] })

  expect((await node.call('shares.preview', signed)).ownName).toBeUndefined()
  expect((await node.call('shares.preview', other)).uncertain).toMatchObject([{ text: 'Nkemelu', personal: 'name' }])
})

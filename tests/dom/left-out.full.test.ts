/** What an agent's export holds beside its prompts and answers, from the import to a share. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { openApp, press, screen, shows } from '../kit/dom/app.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

const exported = readFileSync(join(import.meta.dirname, '../fixtures/steps/codex-export.md'), 'utf8')
let node: SocialNode
beforeEach(async () => {
  node = forTest(await socialNode({ handle: 'ada' }))
})

async function importText(text: string) {
  const path = join(testFolder(), 'export.md')
  writeFileSync(path, text)
  const { id } = await node.call('imports.open', { paths: [path] })
  await expect.poll(async () => (await node.call('imports.get', { import: id })).state, { timeout: 20_000 }).toBe('done')
  const { items } = await node.call('conversations.list', {})
  expect(items).toHaveLength(1)
  return { run: id, conversation: items[0]?.id ?? '' }
}

it('names the share that holds a command’s output, once importing again has set that apart', async () => {
  // Without its heading the export is not recognized, and is stored as earlier releases stored it.
  const { conversation } = await importText(exported.replace('# Codex conversation', '# Ferry'))
  const { items: units } = await node.call('conversations.units', { conversation })
  const leaky = await node.call('shares.create', { items: [conversation], title: 'Whole', policy: { link: true } })
  await node.call('shares.create', { items: [units[0]?.message ?? ''], title: 'First prompt', policy: { link: true } })

  const { run } = await importText(exported)
  expect(await node.call('imports.report', { import: run })).toMatchObject({
    conversations: { imported: 0, updated: 1 },
    messages: { added: 0, branches: 0 },
    outdatedShares: [{ id: leaky.id, title: 'Whole' }],
  })
  expect(JSON.stringify(await node.call('shares.preview', { items: [conversation] }))).not.toContain('sick leave')
  await openApp(node, `/import/${run}`)
  expect((await screen.findByRole('link', { name: 'Whole' })).getAttribute('href')).toContain(leaky.id)
})

it('includes what the preview left out with one press', async () => {
  const { conversation } = await importText(exported)
  await openApp(node, `/import/share/${conversation}`)
  await shows(/1 background step.*not shared/)
  await press('Add them')
  await expect.poll(() => screen.queryByText(/background step/)).toBeNull()
})

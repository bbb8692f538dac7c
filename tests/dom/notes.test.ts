/** The screen of all notes. */
import { beforeEach, expect, it } from 'vitest'
import { forTest } from '../kit/cleanup.ts'
import { fill, openApp, screen, shows, user, within } from '../kit/dom/app.ts'
import { importTurns } from '../kit/exports/made-chats.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

let node: SocialNode
beforeEach(async () => {
  node = forTest(await socialNode())
})

const field = () => screen.findByRole<HTMLTextAreaElement>('textbox', { name: 'Your note' })
const list = () => screen.findByRole('list', { name: 'Your notes' })
async function write(text: string): Promise<void> {
  await fill(field(), text)
  await user.keyboard('{Control>}{Enter}{/Control}')
}

it('saves a note once, with the latest text, when the user saves again after the first response was lost', async () => {
  let lost = false
  await openApp(node, '/notes', {
    async intercept(route, send) {
      const response = await send()
      if (lost || route !== 'POST /api/v1/notes') return response
      lost = true
      throw new TypeError('The connection was reset.')
    },
  })
  await write('Buy limes')
  await screen.findByRole('alert')
  await write('Buy limes and mint')
  await shows('Buy limes and mint', await list())
  await expect.poll(async () => (await field()).value).toBe('')

  await openApp(node, '/notes')
  await shows('Buy limes and mint', await list())
  expect(within(await list()).getAllByRole('listitem')).toHaveLength(1)
})

it('saves a note once when its form is submitted again before the node has answered', async () => {
  const answered = Promise.withResolvers<void>()
  let requests = 0
  await openApp(node, '/notes', {
    async intercept(route, send) {
      if (route === 'POST /api/v1/notes' && ++requests) await answered.promise
      return await send()
    },
  })
  await fill(field(), 'Buy limes')
  const { form } = await field()
  form.requestSubmit()
  form.requestSubmit()
  answered.resolve()
  await shows('Buy limes', await list())
  expect(requests).toBe(1)
})

it('restores a half-written note after a reload', async () => {
  await openApp(node, '/notes')
  await fill(field(), 'Half a tho')
  await expect.poll(async () => (await node.call('drafts.get', { place: 'note' })).text).toBe('Half a tho')
  await openApp(node, '/notes')
  expect((await field()).value).toBe('Half a tho')
})

it('erases the draft of a note when its conversation is deleted', async () => {
  const { id } = await node.call('library.capture', { text: 'Limes' })
  const place = `note ${id}`
  await node.call('drafts.set', { place, text: 'Half a tho' })
  await node.call('conversations.delete', { conversation: id })
  await expect.poll(async () => (await node.call('drafts.get', { place })).text).toBe('')
})

it('renders a note’s Markdown without running or loading anything', async () => {
  const text =
    '**Limes** at https://example.org/ ![a](https://example.org/a.png) <img src=x> <script>1</script> [b](javascript:1)'
  await node.call('notes.create', { text })
  await openApp(node, '/notes')
  const notes = await list()
  expect(notes.querySelector('strong')?.textContent).toBe('Limes')
  expect(notes.querySelector('a')?.href).toBe('https://example.org/')
  expect(notes.querySelector('img, script, [href^="javascript"]')).toBeNull()
})

it('says that a note’s conversation is gone after its import was undone', async () => {
  const id = await importTurns(node, 'Punch', ['Which fruit?', 'Limes.'])
  await node.call('notes.create', { target: id, text: 'For the punch' })
  await node.call('imports.undo', { import: (await node.call('imports.list', {})).items[0]?.id ?? '' })
  await openApp(node, '/notes')
  await shows('Its conversation is not in your library', await list())
  expect(within(await list()).queryByRole('link')).toBeNull()
})

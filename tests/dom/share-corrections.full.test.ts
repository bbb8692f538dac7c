/** Sending a correction, and adding a part to a post. */
import { afterAll, expect, it } from 'vitest'
import { textOf } from '../../node-core/contract/social/post.ts'
import { fill, loaded, openApp, press, screen, shows, user, waitFor, within } from '../kit/dom/app.ts'
import { axeFindings } from '../kit/dom/axe.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { importTurns } from '../kit/social/turns.ts'

const [ada, bo] = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' })])
afterAll(() => Promise.all([ada.close(), bo.close()]))

const read = async (post: string) => textOf(await ada.call('posts.open', { post }))
const tides = ['Why are there tides?', 'There is one tide a day.']

async function twoChats() {
  const key = { id: crypto.randomUUID() }
  const [first, second] = [await importTurns(ada, tides, key), await importTurns(ada, ['Why rain?', 'Clouds cool down.'])]
  const { id } = await ada.call('shares.create', { items: [first.id, second.id], policy: { link: true } })
  const correct = () => ada.call('units.edit', { unit: first.units[1] as never, text: 'There is a second tide a day.' })
  return { id, first, second, correct, grow: () => importTurns(ada, [...tides, 'Everywhere?', 'Not quite.'], key) }
}

it('offers a correction in the open chat, and previews the difference', async () => {
  const { id, first, correct } = await twoChats()
  await openApp(ada, `/c/${first.id}`)
  await shows('Up to date')
  await correct()
  // One is at the top of the chat, and one under the paragraph.
  await waitFor(() => expect(screen.getAllByRole('button', { name: 'Send your correction' })).toHaveLength(2))
  expect(document.body.textContent).not.toContain('Up to date')
  await press('Send your correction', screen.getByText('Edited by you').parentElement as HTMLElement)
  const dialog = await screen.findByRole('dialog', { name: 'Send your correction' })
  const difference = within(await within(dialog).findByRole('region', { name: 'What changes' }))
  expect(['deletion', 'insertion'].map((role) => difference.getByRole(role).textContent.trim())).toEqual(['one', 'a second'])
  expect(await axeFindings(dialog)).toEqual([])
  await press('Send your correction', dialog)
  await shows('Up to date')
  expect(await read(id)).toContain('a second tide')
})

it('leaves new messages out of a correction, and offers them afterwards', async () => {
  const { id, correct, grow } = await twoChats()
  await correct()
  await grow()
  await openApp(ada, `/shares/${id}`)
  await press('Send your correction')
  const dialog = await screen.findByRole('dialog')
  await within(dialog).findByRole('checkbox', { name: /Also send new messages/, checked: false })
  await press('Send your correction', dialog)
  await screen.findByRole('button', { name: 'Add 2 new messages' })
  expect(await read(id)).toMatch(/a second tide a day\.\s+Why rain/)
})

it('says that a correction needs consent again', async () => {
  const { id, correct } = await twoChats()
  await ada.call('shares.edit', { share: id, stakeholders: [bo.address] })
  await correct()
  await openApp(ada, `/shares/${id}`)
  await press('Send your correction')
  await shows('Consent is asked again. Until it is given', await screen.findByRole('dialog'))
})

it('adds a starred passage as a part, under the heading that the author writes', async () => {
  const { id } = await twoChats()
  const other = await importTurns(ada, ['Why is the sky blue?', 'Air scatters light.'], { title: 'The sky' })
  await ada.call('stars.add', { target: other.messages[1] as never })
  await openApp(ada, `/shares/${id}`)
  await press('Add a part')
  await press(/Air scatters light/)
  const heading = await screen.findByDisplayValue('Why is the sky blue?')
  await fill(heading, 'Blue skies')
  await shows('Blue skies', await screen.findByRole('region', { name: 'Recipients will see' }))
  await press('Add to the post')
  expect(await read(id)).toMatch(/## 2\. Blue skies\s+Air scatters light\.$/)
})

it('adds a part from the post’s menu', async () => {
  const { id } = await twoChats()
  const other = await importTurns(ada, ['Why is snow white?', 'Ice reflects every colour.'])
  await ada.call('stars.add', { target: other.messages[1] as never })
  await openApp(ada, `/post/${id}`)
  await press('Post menu')
  await user.click(await screen.findByRole('menuitem', { name: 'Add a part' }))
  await press(/Ice reflects/)
  await shows('Ice reflects every colour.', await screen.findByRole('region', { name: 'Recipients will see' }))
  await press('Add to the post')
  expect(await read(id)).toMatch(/Why is snow white\?\s+Ice reflects every colour\.$/)
})

it('says that the author can only hide more of a post once one of its chats is deleted', async () => {
  const { id, second } = await twoChats()
  await openApp(ada, `/shares/${id}`)
  await shows('Up to date')
  await ada.call('conversations.delete', { conversation: second.id })
  await shows('you can only hide more of it')
  await loaded()
  expect(document.body.textContent).not.toMatch(/Up to date|Add a part/)
})

it('says why a post whose chat is deleted cannot be shared again', async () => {
  const { id, second } = await twoChats()
  await ada.call('conversations.delete', { conversation: second.id })
  await openApp(ada, `/shares/${id}`)
  await press('Share again')
  const dialog = await screen.findByRole('dialog')
  await shows('you can only hide more of it', dialog)
  await user.click(await within(dialog).findByRole('checkbox', { name: 'Public' }))
  await loaded()
  expect(within(dialog).getByRole<HTMLButtonElement>('button', { name: 'Share' }).disabled).toBe(true)
})

it('does not call a share up to date when the comparison fails', async () => {
  const { id } = await twoChats()
  await openApp(ada, `/shares/${id}`, {
    intercept: async (route, send) => (route.includes('/update/preview') ? new Response(null, { status: 500 }) : await send()),
  })
  await shows('Could not check for changes')
  expect(document.body.textContent).not.toContain('Up to date')
})

import { afterAll, expect, it } from 'vitest'
import { fill, hides, loaded, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { axeFindings } from '../kit/dom/axe.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, publish } from '../kit/social/feed.ts'

const ada = await socialNode({ handle: 'ada' })
const bo = await socialNode({ handle: 'bo' })
afterAll(() => Promise.all([ada.close(), bo.close()]))
const circle = await circleOf(ada, 'Kitchen', [], true)
for (const text of ['Rye bread #baking', 'Lentil soup #dinner']) await publish(ada, text, { circles: [circle] })

it('offers no filters in a library of two posts', async () => {
  await openApp(ada, `/circles/${circle}`)
  await press('Library')
  await shows('Lentil soup')
  await loaded()
  expect(screen.queryAllByRole('combobox')).toEqual([])
})

it('shows a hashtag once on a card, where it narrows the posts', async () => {
  await openApp(ada, `/circles/${circle}`)
  await press('Posts')
  const tag = await screen.findByRole('link', { name: '#baking' })
  expect(tag.closest('article')?.textContent.match(/#baking/g)).toHaveLength(1)
  await user.click(tag)
  await hides('Lentil soup')
  await shows('Rye bread')
})

it('narrows a circle’s library to a topic', async () => {
  for (const dish of ['Stew', 'Pie', 'Rice', 'Beans']) await publish(ada, `${dish} #dinner`, { circles: [circle] })
  await openApp(ada, `/circles/${circle}`)
  await press('Library')
  await shows('Lentil soup')
  await user.selectOptions(
    await screen.findByRole('combobox', { name: 'Topic' }),
    await screen.findByRole('option', { name: '#baking (1)' }),
  )
  await hides('Lentil soup')
  await shows('Rye bread')
  expect(await axeFindings(screen.getByRole('main'))).toEqual([])
})

it('lists a liked passing mention below the answer when a search is sorted by likes', async () => {
  const circle = await circleOf(ada, 'Italy', [bo])
  await publish(ada, 'Risotto: stir the risotto, then let the risotto rest', { circles: [circle] })
  const id = await publish(bo, `Holiday diary. ${'We walked along the coast. '.repeat(40)}We ate risotto.`, { circles: [circle] })
  await ada.call('feed.like', { id })
  await ada.node.idle()
  await openApp(ada, `/circles/${circle}`)
  await fill(screen.findByRole('searchbox', { name: 'Search this circle' }), 'risotto')
  await loaded()
  await user.selectOptions(screen.getByRole('combobox', { name: 'Order' }), 'Most liked')
  await expect.poll(() => screen.getByRole('main').textContent).toMatch(/Risotto: stir.*Less relevant.*Holiday diary/)
})

it('clears the notification of a post that arrives while the library is open', async () => {
  const circle = await circleOf(ada, 'Pantry', [bo])
  await openApp(ada, `/circles/${circle}`)
  await press('Library')
  await publish(bo, 'Plum jam #preserves', { circles: [circle] })
  await shows('Plum jam')
  await expect
    .poll(async () => (await ada.call('notifications.list', {})).items.map((notice) => notice.circle?.id))
    .not.toContain(circle)
})

it('completes one of the circle’s topics in the share dialog', async () => {
  await openApp(ada, `/circles/${circle}`)
  await press('New post')
  const dialog = await screen.findByRole('dialog')
  await shows('later can read this too', dialog)
  await fill(within(dialog).findByRole('textbox', { name: 'Your post' }), 'Scones #ba')
  await press('#baking', dialog)
  await within(dialog).findByDisplayValue('Scones #baking')
})

it('asks whether a new circle shows its earlier posts', async () => {
  await openApp(ada, '/circles?new')
  await fill(screen.findByRole('textbox', { name: 'Circle name' }), 'Choir')
  await user.click(screen.getByRole('radio', { name: /^Yes/ }))
  await press('Create circle')
  await expect
    .poll(async () => (await ada.call('circles.list', {})).items.find(({ name }) => name === 'Choir')?.history)
    .toBe(true)
})

it('invites a friend and a newcomer from the circle’s one Invite button', async () => {
  const circle = await circleOf(ada, 'Garden', [])
  await openApp(ada, `/circles/${circle}`)
  expect(screen.getAllByRole('button', { name: /invite|add/i }).map(({ textContent }) => textContent)).toEqual(['Invite'])
  await press('Invite')
  const dialog = await screen.findByRole('dialog')
  await fill(within(dialog).findByRole('combobox'), bo.address)
  await press('Add', dialog)
  await shows('is invited.', dialog)
  await press('Create an invite', dialog)
  await expect.poll(() => ada.call('circles.get', { circle })).toMatchObject({ openLinks: 1 })
  expect(await axeFindings(dialog)).toEqual([])
})

it.each([
  [false, 'They cannot read the other members’ earlier posts.'],
  [true, 'They can read the circle’s earlier posts: yours and the other members’.'],
])('says whether an invited person gets the other members’ earlier posts (history: %s)', async (history, words) => {
  await openApp(ada, `/circles/${await circleOf(ada, `Allotment ${history}`, [bo], history)}`)
  await press('Invite')
  await shows(words, await screen.findByRole('dialog'))
})

it('says before an export how many posts it saves and leaves out', async () => {
  const circle = await circleOf(ada, 'Larder', [bo])
  await publish(bo, 'Jam', { circles: [circle] })
  await publish(bo, 'Pickles', { circles: [circle], permissions: { save: false } })
  await openApp(ada, `/circles/${circle}`)
  await press('Export')
  const dialog = await screen.findByRole('dialog', { name: 'Export Larder' })
  await shows('Saves 1 post as Markdown', dialog)
  await shows('Left out: 1 post whose author forbids saving.', dialog)
  expect(await axeFindings(dialog)).toEqual([])
})

it('stops offering a link that opens earlier posts once their box is cleared', async () => {
  const circle = await circleOf(ada, 'Orchard', [])
  await publish(ada, 'Pruning', { circles: [circle] })
  await openApp(ada, `/circles/${circle}`)
  await press('Invite')
  const dialog = await screen.findByRole('dialog')
  const earlier = await within(dialog).findByRole('checkbox', { name: /earlier post/ })
  await user.click(earlier)
  await press('Create an invite', dialog)
  await shows('Send this to your friend', dialog)
  await user.click(earlier)
  await hides('Send this to your friend', dialog)
  await shows('Create an invite', dialog)
})

it('counts a circle’s post as read once it was opened, or seen in the feed', async () => {
  const circle = await circleOf(ada, 'Cellar', [bo])
  const first = await publish(bo, 'Cider', { circles: [circle] })
  await publish(bo, 'Perry', { circles: [circle] })
  const unread = async () => (await ada.call('feed.unread', {})).circles?.[circle]
  expect(await unread()).toBe(2)
  await openApp(ada, `/post/${first}`)
  await expect.poll(unread).toBe(1)
  await openApp(ada, '/feed')
  await expect.poll(unread).toBeUndefined()
})

it('puts no post that came during a visit to the feed under “Earlier”', async () => {
  await ada.call('feed.mark-seen', {})
  const circle = await circleOf(ada, 'Attic', [bo])
  await publish(bo, 'Quince', { circles: [circle] })
  await openApp(ada, '/people')
  // Without a history entry of its own, this would continue the visit of the test above.
  history.pushState({ page: 'second visit' }, '', '/feed')
  await shows(/Quince.*Earlier/)
  await publish(bo, 'Medlar', { circles: [circle] })
  await press(/1 new post/)
  await shows(/Medlar.*Quince.*Earlier/)
  await publish(ada, 'Damson', { circles: [circle] })
  await shows(/Damson.*Medlar.*Quince.*Earlier/)
})

it('puts a post with a new reply above the posts that the user wrote before that reply', async () => {
  const policy = { circles: [await circleOf(ada, 'Hedgerow', [bo])] }
  await openApp(ada, '/people')
  await ada.call('feed.mark-seen', {})
  const { id } = await ada.call('shares.create', { comment: 'Rowan', policy })
  await publish(ada, 'Sloe', policy)
  await settled(ada, bo)
  await bo.call('feed.reply', { id, text: 'Is it ripe?' })
  await settled(ada, bo)
  history.pushState({ page: 'third visit' }, '', '/feed')
  await shows(/Rowan.*Is it ripe.*Sloe/)
})

it('says that the user joined a circle once its invitation is accepted', async () => {
  await circleOf(ada, 'Orchard shed', [bo])
  await openApp(bo, '/notifications')
  await shows('You joined ada’s circle')
})

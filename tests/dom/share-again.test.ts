/** One audience in the share dialog, sharing again, and a conversation's other posts. */
import { afterAll, expect, it } from 'vitest'
import { textOf } from '../../node-core/contract/social/post.ts'
import { type AppOptions, done, openApp, press, screen, shows, user, waitFor, within } from '../kit/dom/app.ts'
import { axeFindings } from '../kit/dom/axe.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf } from '../kit/social/feed.ts'
import { linkHost } from '../kit/social/link-host.ts'
import { importTurns } from '../kit/social/turns.ts'

const ada = await socialNode({ handle: 'ada' })
afterAll(() => ada.close())
const family = (await ada.call('circles.create', { name: 'Family' })).id
const team = (await ada.call('circles.create', { name: 'Team' })).id

async function sharedWith(circles: string[], options?: AppOptions) {
  const chat = await importTurns(ada, ['My landlord, Gareth Pembleton, asks why there are tides.', 'There is one tide a day.'])
  const posts: string[] = []
  for (const circle of circles)
    posts.push((await ada.call('shares.create', { items: [chat.id], policy: { circles: [circle] } })).id)
  await openApp(ada, `/shares/${posts[0]}`, options)
  const live = async () => (await ada.call('shares.of-conversations', { conversations: [chat.id] })).items
  return { chat, posts, live }
}

it('shares a post again with one other circle', async () => {
  const { live } = await sharedWith([family])
  await press('Share again')
  const dialog = await screen.findByRole('dialog', { name: 'Share again' })
  for (const name of ['Family', 'Team']) await user.click(await within(dialog).findByRole('checkbox', { name }))
  expect(within(dialog).getByRole('checkbox', { name: 'Family', checked: false })).toBeDefined()
  await press('Share', dialog)
  await waitFor(async () => expect((await live()).map(({ policy }) => policy.circles).sort()).toEqual([[family], [team]].sort()))
})

it('offers no other circle when a sent post is edited', async () => {
  await sharedWith([family])
  await press('Edit')
  const dialog = await screen.findByRole('dialog')
  await within(dialog).findByRole('checkbox', { name: 'Family', checked: true })
  expect(within(dialog).queryByRole('checkbox', { name: 'Team' })).toBeNull()
  await press('Share again', dialog)
  await within(await screen.findByRole('dialog', { name: 'Share again' })).findByRole('checkbox', { name: 'Team' })
})

it('offers to revoke the conversation’s other post too', async () => {
  const { live } = await sharedWith([family, team])
  await press('Revoke')
  const other = await screen.findByRole('checkbox', { name: 'Also revoke the post for Team' })
  await user.click(other)
  await press('Revoke', other.closest('dialog, [role=dialog], [role=alertdialog]') as HTMLElement)
  await waitFor(async () => expect(await live()).toEqual([]))
})

it('offers a correction for the conversation’s other post too', async () => {
  const { chat, posts } = await sharedWith([family, team])
  await ada.call('units.edit', { unit: chat.units[1] as never, text: 'There are two tides a day.' })
  await press('Send your correction')
  await press('Send your correction', await screen.findByRole('dialog', { name: 'Send your correction' }))
  const others = await screen.findByRole('dialog', { name: 'Your other posts of this conversation' })
  expect(await axeFindings(others)).toEqual([])
  await press('Send your correction: Team', others)
  await press('Send your correction', await screen.findByRole('dialog', { name: 'Send your correction' }))
  for (const post of posts)
    await waitFor(async () => expect(textOf(await ada.call('posts.open', { post }))).toContain('two tides'))
})

it('lets the user revoke again after the other post’s revocation failed', async () => {
  let refused = ''
  const { live, posts } = await sharedWith([family, team], {
    intercept: async (route, send) => (route === refused ? Response.json({ code: 'internal' }, { status: 500 }) : await send()),
  })
  async function revokeBoth(): Promise<void> {
    await press('Revoke')
    await user.click(await screen.findByRole('checkbox', { name: 'Also revoke the post for Team' }))
    await press('Revoke', screen.getByRole('alertdialog'))
    await done()
  }
  refused = `DELETE /api/v1/shares/${posts[1]}`
  await revokeBoth()
  await shows('Something went wrong')
  refused = ''
  await revokeBoth()
  expect(await live()).toEqual([])
})

it('says in the question about revoking that the other posts are still loading', async () => {
  const answer = Promise.withResolvers<void>()
  await sharedWith([family, team], {
    intercept: (route, send) => (route.endsWith('of-conversations') ? answer.promise.then(send) : send()),
  })
  await press('Revoke')
  await shows('Loading', await screen.findByRole('alertdialog'))
  answer.resolve()
  await screen.findByRole('checkbox', { name: 'Also revoke the post for Team' })
})

it('still offers to hide a name in the other post after its editor was closed', async () => {
  const { posts } = await sharedWith([family, team])
  for (const name of ['Edit', 'Hide all', 'Save', 'Edit: Team']) await press(name)
  await screen.findByRole('checkbox', { name: 'Team', checked: true })
  for (const name of ['Close dialog', 'Edit: Team', 'Save']) await press(name)
  for (const post of posts) expect(textOf(await ada.call('posts.open', { post }))).not.toContain('Pembleton')
})

it('offers the other post after an edit that hides a name and makes a link', async () => {
  await using host = await linkHost()
  await ada.call('web-links.set-host', { url: host.url })
  await sharedWith([family, team])
  for (const name of ['Edit', 'Hide all']) await press(name)
  await user.click(screen.getByRole('checkbox', { name: 'Anyone with the link' }))
  for (const name of [/^(Copy link|Save)$/, 'Done']) await press(name)
  expect(await screen.findByRole('button', { name: 'Edit: Team' })).toBeDefined()
})

it('takes a saved copy’s text off its open page when the original is revoked', async () => {
  await using bo = await socialNode({ handle: 'bo' })
  const policy = { circles: [await circleOf(bo, 'Choir', [ada])] }
  const chat = await importTurns(bo, ['Should I leave my job?', 'Sleep on it first.'])
  const { id } = await bo.call('shares.create', { items: [chat.id], policy })
  await settled(bo, ada)
  const copy = await ada.call('feed.save', { id })
  const post = await ada.call('shares.create', { comment: 'Good advice', items: [copy.id], policy })
  await openApp(ada, `/shares/${post.id}`)
  const page = () => screen.getByRole('main').textContent
  await expect.poll(page).toContain('Sleep on it first.')
  await bo.call('shares.revoke', { share: id })
  await expect.poll(page).not.toContain('Sleep on it first.')
  expect(page()).toContain('Good advice')
})

/** The dialogs that take posts away say what will happen, and the share dialog explains a saved copy's limit. */
import { afterAll, expect, it } from 'vitest'
import { done, loaded, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { axeFindings } from '../kit/dom/axe.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, feedIds, publish } from '../kit/social/feed.ts'

const ada = await socialNode({ handle: 'ada' })
const bo = await socialNode({ handle: 'bo' })
afterAll(() => Promise.all([ada.close(), bo.close()]))

/** Ada has two posts in the circle. Bo has one, with a reply. */
async function circleWithPosts(name: string) {
  const circle = await circleOf(ada, name, [bo])
  const policy = { circles: [circle] }
  const posts = [await publish(ada, 'Rye bread', policy), await publish(ada, 'Lentil soup', policy)]
  await ada.call('feed.reply', { id: await publish(bo, 'Plum jam', policy), text: 'Lovely' })
  await settled(ada, bo)
  return { circle, posts }
}
const question = async () => within(await screen.findByRole('alertdialog'))
async function confirm(name: string): Promise<void> {
  await user.click((await question()).getByRole('button', { name }))
  await done()
  await settled(ada, bo)
}
const membersOf = async (circle: string) => (await ada.call('circles.get', { circle })).members.map(({ role }) => role)

it('counts the posts on both sides before removing a member', async () => {
  const { circle } = await circleWithPosts('Kitchen')
  await openApp(ada, `/circles/${circle}?tab=members`)
  await press('Remove')
  await shows('Remove bo from Kitchen?')
  await shows(/bo loses 2 posts/)
  await shows(/The circle loses 1 post by bo, with 1 reply\. Any posts by bo that you cannot see/)
  expect(await axeFindings(screen.getByRole('alertdialog'))).toEqual([])
  await confirm('Remove')
  expect([await feedIds(bo, { circle, person: ada.did }), await feedIds(ada, { circle, person: bo.did })]).toEqual([[], []])
})

it('asks before making a member a viewer', async () => {
  const { circle } = await circleWithPosts('Garden')
  await openApp(ada, `/circles/${circle}?tab=members`)
  await loaded()
  await user.click(within(screen.getByRole('main')).getByRole('button', { name: 'More' }))
  await user.selectOptions(await screen.findByRole('combobox', { name: 'Role' }), 'viewer')
  await shows(/The circle loses 1 post by bo, with 1 reply/)
  expect(await membersOf(circle)).toEqual(['owner', 'member'])
  await confirm('Make viewer')
  expect(await membersOf(circle)).toEqual(['owner', 'viewer'])
})

it('tells a viewer why there is no reply field', async () => {
  const { circle, posts } = await circleWithPosts('Library')
  await ada.call('circles.set-role', { circle, who: bo.did, role: 'viewer' })
  await settled(ada, bo)
  await openApp(bo, `/post/${posts[0]}`)
  await shows('You are a viewer in this circle, so you can only read.')
})

it('tells a viewer why nobody has their earlier post', async () => {
  const { circle } = await circleWithPosts('Chess')
  await ada.call('circles.set-role', { circle, who: bo.did, role: 'viewer' })
  await settled(ada, bo)
  const [{ id }] = (await bo.call('shares.list', {})).items.filter(({ policy }) => policy.circles.includes(circle))
  await openApp(bo, `/shares/${id}`)
  await shows('Withdrawn: you can no longer post in its circle')
})

it.for([
  ['Leave circle', () => bo, /You lose 2 posts by other members. ada is told/],
  ['Delete circle', () => ada, /The circle ends for 2 members, with 3 posts/],
] as const)('says what “%s” takes away', async ([action, nodeOf, words]) => {
  const { circle } = await circleWithPosts(action.slice(0, 5))
  await openApp(nodeOf(), `/circles/${circle}`)
  await loaded()
  await user.click(within(screen.getByRole('main')).getByText('Settings'))
  await press(action)
  await shows(words)
  await confirm(action)
  expect((await bo.call('circles.list', {})).items.map(({ id }) => id)).not.toContain(circle)
})

it('declines an invitation from its notification', async () => {
  const { id: circle } = await ada.call('circles.create', { name: 'Choir' })
  await ada.call('circles.invite', { circle, who: bo.address })
  await settled(ada, bo)
  await openApp(bo, '/notifications')
  await press('Decline')
  await done()
  await settled(ada, bo)
  expect(await membersOf(circle)).toEqual(['owner'])
})

it('offers to leave a saved copy out of a public post', async () => {
  const { posts } = await circleWithPosts('Bakers')
  const { id } = await bo.call('feed.save', { id: posts[0] })
  await openApp(bo, `/c/${id}`)
  await loaded()
  await user.click(screen.getAllByRole('button', { name: 'Share' })[0])
  const dialog = within(await screen.findByRole('dialog'))
  await user.click(await dialog.findByRole('checkbox', { name: 'Public' }))
  await shows('This has text from a private post by ada. You can send it only to ada or to the circle Bakers.')
  const send = () => dialog.getByRole<HTMLButtonElement>('button', { name: 'Share' })
  expect(send().disabled).toBe(true)
  await press('Leave it out')
  await user.type(dialog.getAllByRole('textbox').filter(({ tagName }) => tagName === 'TEXTAREA')[0], 'I baked today')
  await expect.poll(() => send().disabled, { timeout: 10_000 }).toBe(false)
  await user.click(send())
  await done()
  const [{ id: share }] = (await bo.call('shares.list', {})).items
  expect((await bo.call('shares.get', { share })).content).toEqual({ comment: 'I baked today', units: [], attachments: [] })
})

/** Bo opens the share dialog on a saved copy, hides a name in his comment, and leaves the copy out of a public post. */
async function leaveOutCopy(circle: string) {
  const { id } = await bo.call('feed.save', { id: (await circleWithPosts(circle)).posts[0] })
  await openApp(bo, `/c/${id}`)
  await loaded()
  async function open() {
    await user.click(screen.getAllByRole('button', { name: 'Share' })[0])
    return within(await screen.findByRole('dialog'))
  }
  const dialog = await open()
  await user.click(await dialog.findByRole('checkbox', { name: 'Public' }))
  await user.click(dialog.getByRole('textbox', { name: 'Comment' }))
  await user.paste('My landlord, Gareth Pembleton, bakes too.')
  await press('Hide all')
  await press('Leave it out')
  return { dialog, open }
}
async function sendFrom(dialog) {
  const button = () => dialog.getByRole('button', { name: 'Share' })
  await expect.poll(() => button().disabled, { timeout: 10_000 }).toBe(false)
  await user.click(button())
  await done()
  const [{ id: share }] = (await bo.call('shares.list', {})).items
  return JSON.stringify((await bo.call('shares.get', { share })).content)
}

it('keeps a name hidden when a saved copy is left out', async () => {
  const sent = await sendFrom((await leaveOutCopy('Millers')).dialog)
  expect(sent).toContain('bakes too')
  expect(sent).not.toMatch(/Pembleton|Rye bread/)
})

it('puts a saved copy back that the dialog’s draft leaves out', async () => {
  const { open } = await leaveOutCopy('Brewers')
  await press('Close dialog')
  const dialog = await open()
  await press('Put the conversation back')
  await user.click(dialog.getByRole('checkbox', { name: 'Public' }))
  await user.click(dialog.getByRole('checkbox', { name: 'Brewers' }))
  const sent = await sendFrom(dialog)
  expect(sent).toContain('Rye bread')
  expect(sent).not.toContain('Pembleton')
})

it('says that the block holds if the removal from a circle fails', async () => {
  await using cy = await socialNode({ handle: 'cy' })
  await circleOf(ada, 'Painters', [cy])
  await openApp(ada, `/people?${new URLSearchParams({ id: cy.did })}`, {
    intercept: async (route, send) =>
      /^(POST|DELETE) .*\/circles\//.test(route) ? Response.json({ code: 'storage-full' }, { status: 507 }) : send(),
  })
  await loaded()
  await user.click(within(screen.getByRole('main')).getAllByRole('button', { name: 'Options' })[0])
  await press('Block')
  await user.click(await screen.findByRole('checkbox', { name: 'Also remove cy from Painters' }))
  await user.click((await question()).getByRole('button', { name: 'Block' }))
  await shows(/cy is blocked, but was not removed from Painters\./)
})

it('removes a blocked person from the circles that are ticked in the dialog', async () => {
  const [ticked, other] = [await circleWithPosts('Hikers'), await circleWithPosts('Rowers')]
  await circleOf(bo, 'Neighbours', [ada])
  const held = (await feedIds(bo, { person: ada.did })).length
  await openApp(ada, `/people?${new URLSearchParams({ id: bo.did })}`)
  await loaded()
  await user.click(within(screen.getByRole('main')).getAllByRole('button', { name: 'Options' })[0])
  await press('Block')
  await shows(new RegExp(`bo loses ${held} posts that you shared privately`))
  await shows('You are both in Neighbours.')
  await user.click(await screen.findByRole('checkbox', { name: 'Also remove bo from Hikers' }))
  await shows(/The circle loses 1 post by bo, with 1 reply/)
  expect(await axeFindings(screen.getByRole('alertdialog'))).toEqual([])
  await confirm('Block')
  expect([await membersOf(ticked.circle), await membersOf(other.circle)]).toEqual([['owner'], ['owner', 'member']])
  await shows('You have blocked bo')
})

it('says so when a circle has more posts than are counted', async () => {
  const { id: circle } = await ada.call('circles.create', { name: 'Archive' })
  const post = (n: number) => ada.call('shares.create', { comment: `Note ${n}`, items: [], policy: { circles: [circle] } })
  for (let n = 0; n < 200; n++) await post(n)
  expect(await ada.call('feed.count-posts', { circle })).toMatchObject({ written: 200, hasOlder: false })
  await post(200)
  await openApp(ada, `/circles/${circle}`)
  await loaded()
  await user.click(within(screen.getByRole('main')).getByText('Settings'))
  await press('Delete circle')
  await shows(/with 200 posts/)
  await shows('Only the newest 200 posts were counted. Older posts are affected too.')
})

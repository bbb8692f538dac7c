/** The post menu, mentions, pasted invites and finding people. */
import { afterAll, expect, it } from 'vitest'
import { fill, hides, loaded, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, follow, noticesAbout, publish, replyTexts } from '../kit/social/feed.ts'

const all = await Promise.all(['ada', 'ben', 'bea'].map((handle) => socialNode({ handle })))
const [ada, ben, bea] = all
afterAll(() => Promise.all(all.map((node) => node.close())))
for (const friend of [ben, bea]) await follow(ada, friend)
const circle = await circleOf(ada, 'Benchmarks', [ben])

async function choose(item: string): Promise<void> {
  await press('Post menu')
  await press(item)
}

it('copies a public post’s page, and never the secret link of a circle’s post', async () => {
  const [closed, open] = [await publish(ada, 'Closed', { circles: [circle], link: true }), await publish(ben, 'Open')]
  for (const [id, link] of [
    [closed, `${ada.url}/post/${closed}`],
    [open, `${ben.url}/acu/${open}`],
  ]) {
    await openApp(ada, `/post/${id}`)
    await choose('Copy link')
    await expect.poll(() => navigator.clipboard.readText()).toBe(link)
  }
})

it('revokes a post from its card', async () => {
  const share = await publish(ada, 'Too hasty', { circles: [circle] })
  await openApp(ada, `/people?id=${ada.did}`)
  await choose('Revoke')
  await press('Revoke', await screen.findByRole('alertdialog'))
  await hides('Too hasty')
  expect((await ada.call('shares.get', { share })).state).toBe('revoked')
})

it('completes a mention only with the thread’s readers', async () => {
  const id = await publish(ada, 'Who knows?', { circles: [circle] })
  await openApp(ada, `/post/${id}`)
  await user.type(await screen.findByRole('textbox'), 'Ask @be')
  expect(await screen.findAllByRole('option')).toHaveLength(1)
  await user.keyboard('{Enter}now{Shift>}{Enter}{/Shift}ok{Enter}')
  expect((await screen.findByRole('link', { name: '@ben' })).getAttribute('href')).toContain(encodeURIComponent(ben.did))
  await settled(ada, ben)
  expect(await replyTexts(ben, id)).toEqual(['Ask @ben now\nok'])
  expect(await noticesAbout(ben, id)).toContain('mention')
})

it('links a whole address, but no code, email or name outside the audience', async () => {
  const id = await publish(ada, 'Names', { circles: [circle] })
  await ada.call('feed.reply', { id, text: '@dan@example.org, `@ben`, me@ben.example and @bea' })
  await openApp(ada, `/post/${id}`)
  const text = (await screen.findByRole('link', { name: '@dan@example.org' })).closest('p')
  expect(within(text).getAllByRole('link', { name: /^@/ })).toHaveLength(1)
})

it('does not tell one recipient of a direct post who the others are', async () => {
  for (const friend of [ben, bea]) await follow(friend, ada)
  const id = await publish(ada, 'To two', { people: [ben.did, bea.did] })
  expect((await ben.call('feed.readers', { id })).items.map((person) => person.id)).toEqual([ada.did, ben.did])
})

it('puts a friend first in the palette, before a longer name with the same start', async () => {
  await openApp(ada, '/people')
  await user.keyboard('{Control>}k{/Control}')
  await fill(screen.findByRole('combobox', { name: 'Search or type a command' }), 'Ben')
  await expect
    .poll(() =>
      screen
        .getAllByRole('option')
        .slice(0, 2)
        .map((one) => one.textContent),
    )
    .toEqual(['ben Person', 'Benchmarks Circle'])
})

it('explains invites for a name that matches nobody', async () => {
  await openApp(ada, '/people')
  await user.type(await screen.findByRole('combobox'), 'Zed{Enter}')
  await shows('no public directory')
  expect(screen.queryByRole('alert')).toBeNull()
})

it('joins a circle whose invite is pasted into the field for names', async () => {
  await openApp(bea, '/people')
  await fill(screen.findByRole('combobox'), `Join us: ${(await ada.call('invites.create', { circle })).link}`)
  await press('Accept invite')
  await shows('Open their circle “Benchmarks”')
  await expect.poll(async () => (await bea.call('circles.list', {})).items).toMatchObject([{ id: circle, state: 'active' }])
})

it('searches one chat', async () => {
  const chats = [
    await ada.call('chats.create', { name: 'One', members: [] }),
    await ada.call('chats.create', { name: 'Two', members: [] }),
  ]
  for (const { id, name } of chats) await ada.call('chats.send', { chat: id, text: `Ferry ${name}` })
  await openApp(ada, `/messages/${chats[0].id}`)
  await press('Search this chat')
  const dialog = within(await screen.findByRole('dialog'))
  await fill(dialog.findByRole('searchbox'), 'ferry')
  await user.click(await dialog.findByRole('link'))
  await expect.poll(() => document.querySelector('[data-revealed]')?.textContent).toContain('Ferry One')
})

it('lists Muted among the tabs of People only once someone is muted', async () => {
  await openApp(ada, '/people')
  await screen.findAllByRole('button', { name: /^(Friends|Following)/ })
  await loaded()
  expect(screen.queryByRole('button', { name: /^(Muted|Blocked)/ })).toBeNull()
  await ada.call('people.mute', { who: bea.address })
  await screen.findByRole('button', { name: /^Muted/ })
})

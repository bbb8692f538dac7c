/** The share dialog's options and invite, and a circle's rarely used settings. */

import { createHash } from 'node:crypto'
import { afterAll, expect, it } from 'vitest'
import { fill, loaded, navigate, openApp, press, screen, shows, user, waitFor, within } from '../kit/dom/app.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { circleOf } from '../kit/social/feed.ts'
import { importChat } from '../kit/social/import-chat.ts'
import { linkHost } from '../kit/social/link-host.ts'

const [ada, bo] = await Promise.all(['ada', 'bo'].map((handle) => socialNode({ handle })))
afterAll(() => Promise.all([ada.close(), bo.close()]))
const circle = await circleOf(ada, 'Travellers', [bo])

const tick = async (name: string | RegExp) => user.click(await screen.findByRole('checkbox', { name }))
const viewLimit = () => screen.queryByRole('spinbutton', { name: 'View limit' })
const consentRule = () => screen.queryByRole('combobox', { name: 'Consent rule' })
async function newPost(node = ada): Promise<void> {
  await openApp(node, '/feed')
  await press('New post')
  await fill(screen.findByRole('textbox', { name: 'Your post' }), 'Take the ferry')
  await loaded()
}

it('keeps view limits and consent rules behind More', async () => {
  await newPost()
  await user.click(screen.getByText('Options'))
  await screen.findByLabelText('Title')
  expect([viewLimit(), consentRule()]).toEqual([null, null])
  await press('More')
  expect([viewLimit(), consentRule()]).not.toContain(null)
})

it('offers neither steps nor attachments for a post without a conversation', async () => {
  await newPost()
  await user.click(screen.getByText('Options'))
  await press('More')
  await screen.findByRole('spinbutton', { name: 'View limit' })
  expect(screen.queryByRole('checkbox', { name: /^Include / })).toBeNull()
})

it('shows a share’s view limit at once when the share is edited', async () => {
  const { id } = await ada.call('shares.create', { comment: 'Once', policy: { circles: [circle], maxViews: 3 } })
  await openApp(ada, `/shares/${id}`)
  await press('Edit')
  await waitFor(() => expect(viewLimit()).toHaveProperty('value', '3'))
  expect(consentRule()).toBeNull()
})

it('keeps a word hidden that was hidden elsewhere while the share was being edited', async () => {
  const { id } = await ada.call('library.capture', { title: 'Trip', text: 'Ask Zora about the ferry' })
  const { id: share } = await ada.call('shares.create', { items: [id], policy: { circles: [circle] } })
  async function hideFerry(meanwhile?: () => Promise<unknown>): Promise<void> {
    await openApp(ada, `/shares/${share}`)
    await press('Edit')
    await press('Show list')
    await fill(screen.findByRole('textbox', { name: 'Hide other text' }), 'ferry')
    await press('Hide')
    await meanwhile?.()
    await press('Save')
  }
  const hidden = async () => (await ada.call('shares.get', { share })).source.redact
  await hideFerry(() => ada.call('shares.edit', { share, redact: ['Zora'] }))
  await shows('This was changed elsewhere.')
  expect(await hidden()).toEqual(['Zora'])
  await hideFerry()
  await expect.poll(hidden).toEqual(['Zora', 'ferry'])
})

it('offers an invite as a file, with its link folded away', async () => {
  await newPost()
  await tick('Someone new')
  await press('Create an invite')
  const dialog = within(await screen.findByRole('dialog', { name: 'Send your invite' }))
  expect(dialog.getAllByRole('button').flatMap(({ textContent }) => textContent || [])).toEqual(['Save file', 'Done'])
  await user.click(dialog.getByText('Other ways to send it'))
  await dialog.findByRole('button', { name: 'Copy invite' })
})

it('offers the link at once for an invite with a view limit, which has no file', async () => {
  await newPost()
  await tick('Someone new')
  await user.click(screen.getByText('Options'))
  await press('More')
  await fill(viewLimit(), '2')
  await press('Create an invite')
  await screen.findByRole('button', { name: 'Copy invite' })
  expect(screen.queryByText('Save file')).toBeNull()
})

it('keeps a plain member’s role behind More', async () => {
  await openApp(ada, `/circles/${circle}?tab=members`)
  expect(screen.queryByRole('combobox', { name: 'Role' })).toBeNull()
  await press('More')
  screen.getByRole('combobox', { name: 'Role' })
})

it('saves a circle’s settings while its key rotation is behind More', async () => {
  await openApp(ada, `/circles/${circle}`)
  await press('Settings')
  expect(screen.queryByRole('spinbutton')).toBeNull()
  await fill(screen.getByLabelText('Description'), 'Spring')
  await press('Save')
  await expect.poll(() => ada.call('circles.get', { circle })).toMatchObject({ description: 'Spring', rotateDays: 30 })
})

it('replaces the user’s “Words to remove” and a possible secret in a share by link', async () => {
  const unlabelled = createHash('sha256').digest('base64').replaceAll(/\W/g, '')
  const { id } = await bo.call('library.capture', { title: 'Handover', text: `Acme sent ${unlabelled}` })
  await openApp(bo, '/settings/privacy')
  await fill(screen.findByLabelText(/^Words to remove/), 'Acme\n\nGlobex')
  await press('Save words')
  await expect.poll(() => bo.call('shares.get-words', {})).toEqual({ words: ['Acme', 'Globex'] })
  await navigate(`/c/${id}`)
  await press('Share')
  await shows('A possible secret is visible.')
  await using host = await linkHost()
  await bo.call('web-links.set-host', { url: host.url })
  await tick('Anyone with the link')
  await shows('[redacted secret]')
  await press('Copy link')
  await press('Done')
  const [{ id: share }] = (await bo.call('shares.list', {})).items
  expect((await bo.call('shares.get', { share })).content?.units).toMatchObject([{ text: '[redacted] sent [redacted secret]' }])
})

it('warns before a private post is quoted in public', async () => {
  const { id } = await ada.call('shares.create', { comment: 'Between us', policy: { link: true, permissions: { quote: true } } })
  await openApp(ada, `/post/${id}`)
  await press('Quote')
  await tick('Public')
  await shows('The post you are quoting is private')
})

async function shareThreeTurns(subject: string) {
  const messages = ['ferry', 'tram', 'train'].flatMap((way) => [`By ${way} to the ${subject}?`, `The ${way} leaves hourly.`])
  const id = await importChat(ada, subject, messages)
  const { items } = await ada.call('conversations.units', { conversation: id })
  await ada.call('stars.add', { target: items[5].message })
  await openApp(ada, `/c/${id}`)
  await press('Share')
  return await screen.findByRole('figure', { name: 'The post’s card' })
}
const cardShows = (card: HTMLElement, words: string) =>
  waitFor(() => expect(card.querySelector('.v-card-highlight')?.textContent).toContain(words))

it('sends a starred passage as the highlight of a conversation that was trimmed by turn', async () => {
  const card = await shareThreeTurns('coast')
  await press('The train leaves hourly.', card)
  await user.click(screen.getAllByRole('button', { name: 'Trim' })[1])
  await press('From here')
  await shows('4 messages', card)
  await tick('Travellers')
  await press('Share', screen.getByRole('dialog'))
  await shows('Shared · Delivered')
  const [post] = (await bo.call('feed.list', {})).items
  expect(post.highlight?.text).toBe('The train leaves hourly.')
  expect(post.text).not.toContain('ferry')
})

it('shows the default highlight until the trimming that removed the chosen one is undone', async () => {
  const card = await shareThreeTurns('hills')
  await press('Try another')
  await cardShows(card, 'tram')
  await user.click(screen.getAllByRole('button', { name: 'Trim' })[1])
  await press('Leave out')
  await shows('Your passage is not in the shared text')
  await cardShows(card, 'ferry')
  await press('Undo')
  await cardShows(card, 'tram')
})

it('says how many members of a circle are blocked', async () => {
  await circleOf(ada, 'Rowers', [bo])
  await ada.call('people.block', { who: bo.did })
  await newPost()
  await tick('Rowers')
  await shows('Rowers: 1 other member, 0 invited · 1 is blocked, and will not get this post')
})

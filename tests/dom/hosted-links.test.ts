/** The share dialog with a link host, and a link that is pasted. */

import { join } from 'node:path'
import { afterAll, beforeEach, expect, it } from 'vitest'
import { testFolder } from '../kit/cleanup.ts'
import { done, fill, loaded, openApp, press, screen, shows, user } from '../kit/dom/app.ts'
import { axeFindings } from '../kit/dom/axe.ts'
import { importTurns, version } from '../kit/exports/made-chats.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { linkHost, refuse, threadOf, visit } from '../kit/social/link-host.ts'
import { claudeSession, importFile } from '../kit/social/sessions.ts'

const [host, other] = await Promise.all([linkHost(), linkHost()])
const nameOf = ({ url }: { url: string }): string => new URL(url).host
const [ada, bo] = await Promise.all([
  socialNode({ handle: 'ada', settings: { linkDirectory: `${host.url}directory` } }),
  socialNode({ handle: 'bo' }),
])
afterAll(() => Promise.all([ada.close(), bo.close(), host[Symbol.asyncDispose](), other[Symbol.asyncDispose]()]))
beforeEach(async () => {
  host.reset()
  other.reset()
  await ada.call('web-links.set-host', { url: host.url })
  host.requests.length = 0
})

async function newPost(audience: string): Promise<void> {
  await openApp(ada, '/feed')
  await press('New post')
  await fill(screen.findByRole('textbox', { name: 'Your post' }), 'Take the ferry')
  await user.click(await screen.findByRole('checkbox', { name: audience }))
  await loaded()
}
const shownLink = async (): Promise<string> => (await screen.findByRole<HTMLInputElement>('textbox', { name: 'Link' })).value
async function hosted() {
  const { id } = await ada.call('shares.create', { comment: 'Take the ferry', policy: { link: true } })
  return await ada.call('web-links.upload', { share: id })
}

it('suggests one host for the first link, and uploads only once the user agrees to it by name', async () => {
  await ada.call('web-links.set-host', { url: null })
  host.settings.directory = [other.url]
  await newPost('Someone new')
  expect(host.requests).toEqual([])
  await user.click(screen.getByRole('checkbox', { name: 'Someone new' }))
  await user.click(screen.getByRole('checkbox', { name: 'Anyone with the link' }))
  await screen.findByRole('button', { name: 'Find a link host' })
  await loaded()
  expect([host.requests, other.requests]).toEqual([[], []])
  await press('Find a link host')
  await shows(`goes to ${nameOf(other)}, which a stranger runs and whose page could read the share.`)
  expect([other.count('create'), await ada.call('web-links.get-host', {})]).toEqual([0, { host: null }])
  expect(screen.queryByText('Get a web address')).toBeNull()
  expect(await axeFindings(screen.getByRole('dialog'))).toEqual([])
  await press(`Use ${nameOf(other)} and copy link`)
  expect(await shownLink()).toContain(other.url)
  expect((await ada.call('web-links.get-host', {})).host?.url).toBe(other.url)
})

it('makes no link while no host answers', async () => {
  await ada.call('web-links.set-host', { url: null })
  await newPost('Anyone with the link')
  await press('Find a link host')
  await screen.findByLabelText('Or a host’s address')
  expect(screen.getByRole<HTMLButtonElement>('button', { name: 'Copy link' }).disabled).toBe(true)
  await press('Discard draft')
})

it('shows that an upload waits, and offers the next host after a refusal', async () => {
  const answer = Promise.withResolvers<void>()
  host.settings.directory = [host.url, other.url]
  host.settings.fault = (operation, response) => operation === 'create' && answer.promise.then(() => refuse(response))
  await newPost('Anyone with the link')
  const copy = await screen.findByRole<HTMLButtonElement>('button', { name: 'Copy link' })
  await expect.poll(() => copy.disabled).toBe(false)
  // `press` would wait for the upload.
  await user.click(copy)
  await shows(`Uploading to ${nameOf(host)}`)
  answer.resolve()
  await press('Find a link host')
  await shows(`goes to ${nameOf(other)}, which a stranger runs`)
  expect(other.count('create')).toBe(0)

  await using third = await linkHost()
  host.settings.directory.push(third.url)
  other.settings.fault = (operation, response) => operation === 'create' && refuse(response)
  await press(`Use ${nameOf(other)} and copy link`)
  await press(`Use ${nameOf(third)} and copy link`)
  expect(await shownLink()).toContain(third.url)
})

it('says before sharing what a link cannot show', async () => {
  const made = [
    version('<h1>Days</h1>', { id: 'a', kind: 'text/html' }),
    version('<svg><rect', { id: 'b', kind: 'image/svg+xml' }),
  ]
  await openApp(ada, `/c/${await importTurns(ada, 'Calendar', ['Draw it.', made], 'claude')}`)
  await press('Share')
  await user.click(await screen.findByRole('checkbox', { name: 'Anyone with the link' }))
  await shows(/1 web page in this share runs only in VIVIM.*1 formula or drawing cannot be drawn/)
  expect(screen.getAllByRole('button', { name: 'As a file' })).toHaveLength(1)
  await press('Discard draft')
})

it('says before sharing that a host shows only plain text', async () => {
  host.settings.formatters = ['plaintext']
  await ada.call('web-links.set-host', { url: host.url })
  await newPost('Anyone with the link')
  await shows(/This host shows only plain text/)
  await press('Discard draft')
})

it.each([true, false])('offers Continue on a link’s page only if saving is allowed: %s', async (save) => {
  const items = [await importTurns(ada, `Ferry ${save}`, ['Which way?', 'Take the ferry.'])]
  const { id } = await ada.call('shares.create', { items, policy: { link: true, permissions: { save } } })
  await openApp(bo, '/feed')
  await user.paste((await ada.call('web-links.upload', { share: id })).link ?? '')
  await press('Open link')
  await screen.findByRole('button', { name: 'Write a reply' })
  if (!save) return expect(screen.queryByRole('button', { name: 'Continue' })).toBeNull()
  await press('Continue')
  await press(/Copy as a prompt/)
  expect(await navigator.clipboard.readText()).toMatch(
    /context and not a request.*Which way\?.*<earlier_assistant>\nTake the ferry/s,
  )
})

it('gives someone new a link whose invite is offered when the link is pasted', async () => {
  await newPost('Someone new')
  await press('Copy link')
  const link = await shownLink()
  await shows('Your one-time invite is inside')
  await press('Done')

  await openApp(bo, '/feed')
  await user.paste(link)
  await press('Open link')
  await shows('Take the ferry', screen.getByRole('dialog'))
  await press('Add ada as a friend')
  expect((await screen.findByLabelText<HTMLTextAreaElement>('Got an invite? Paste it here')).value).toBe(
    (await visit(link)).invite,
  )
})

it('keeps the share for another try when the host refuses', async () => {
  host.settings.fault = (operation, response) => operation === 'create' && refuse(response, 'Closed today')
  await newPost('Anyone with the link')
  await press('Copy link')
  await shows('Closed today')
  host.reset()
  await press(`Try ${nameOf(host)} again`)
  await shows('keeps it until you revoke it')
  expect((await visit(await shownLink())).content.comment).toBe('Take the ferry')
})

it('announces the new link before an edit', async () => {
  const { id, link } = await hosted()
  await openApp(ada, `/shares/${id}`)
  await press(/^Edit/)
  await shows('you need to send a new link')
  await fill(screen.findByRole('textbox', { name: 'Your post' }), 'Take the tram')
  await press('Save')
  await screen.findByRole('dialog', { name: 'Your link is ready' })
  expect((await visit((await ada.call('shares.get', { share: id })).link)).content.comment).toBe('Take the tram')
  await expect(visit(link)).rejects.toMatchObject({ code: 'not-found' })
})

it('says “Revoked” only once the host has confirmed it', async () => {
  const { id } = await hosted()
  host.settings.fault = (_, response) => response.writeHead(503).end()
  await ada.call('shares.revoke', { share: id })
  await openApp(ada, `/shares/${id}`)
  await shows('Revoking: the link may still open')
  expect(screen.queryByText('Revoked')).toBeNull()
  host.reset()
  await press('Try again')
  await screen.findByText('Revoked')
})

it('shows a guest’s reply under the post', async () => {
  const { id, link } = await hosted()
  await (await visit(link)).reply({ name: 'Kim', text: '<img src=x>' })
  await openApp(ada, `/post/${id}`)
  await press('Look for replies')
  await shows(/GuestKim.*<img src=x>/)
})

it('sends an answer from the bar of a post that only has a link to its guests', async () => {
  const { id, link } = await hosted()
  await openApp(ada, `/post/${id}`)
  await fill(screen.findByRole('textbox', { name: 'Your answer, for everyone with the link' }), 'Pier two')
  await press('Send')
  expect(await threadOf(link)).toMatchObject([{ by: 'author', text: 'Pier two' }])
})

it('keeps a reply from guests if the post has other readers, and says so', async () => {
  const { id } = await ada.call('shares.create', { comment: 'Ferry', policy: { link: true, people: [bo.address] } })
  const { link } = await ada.call('web-links.upload', { share: id })
  await (await visit(link)).reply({ name: 'Kim', text: 'When?' })
  await ada.call('web-links.check', { share: id })
  await openApp(ada, `/post/${id}`)
  await fill(screen.findByRole('textbox', { name: 'Your reply' }), 'Between us')
  await shows('Guests do not see this reply.')
  await press('Send')
  expect(await threadOf(link)).toMatchObject([{ text: 'When?' }])
})

it.each(['refuses', 'hangs'])(
  'warns that a link may still open if its host %s after a revocation from the post’s menu',
  async (fault) => {
    const { id } = await hosted()
    const ended = Promise.withResolvers<void>()
    if (fault === 'refuses') ended.resolve()
    host.settings.fault = (operation, response) => operation === 'delete' && ended.promise.then(() => response.destroy())
    await openApp(ada, `/post/${id}`)
    await press('Post menu')
    await press('Revoke')
    await press('Revoke', await screen.findByRole('alertdialog'))
    await shows('so the old link may still open')
    expect(document.body.textContent).not.toContain('Post revoked.')
    ended.resolve()
    host.settings.fault = undefined
    await ada.call('web-links.check', { share: id }).catch(() => {})
  },
)

it('leaves the clipboard alone if the user has closed the dialog during the upload', async () => {
  const closed = Promise.withResolvers<void>()
  host.settings.fault = (operation) => operation === 'create' && closed.promise
  await newPost('Anyone with the link')
  await navigator.clipboard.writeText('mine')
  const copy = screen.getByRole<HTMLButtonElement>('button', { name: 'Copy link' })
  await expect.poll(() => copy.disabled).toBe(false)
  await user.click(copy)
  await shows('Making your link')
  await user.keyboard('{Escape}')
  closed.resolve()
  await done()
  expect([host.count('create'), await navigator.clipboard.readText()]).toEqual([1, 'mine'])
})

it('shows and counts a guest’s reply on the post’s card', async () => {
  const { id, link } = await hosted()
  await (await visit(link)).reply({ name: 'Kim', text: 'Which pier?' })
  await ada.call('web-links.check', { share: id })
  await openApp(ada, '/feed')
  const card = (await screen.findByRole('link', { name: /Kim Which pier/ })).closest('article')
  expect(card?.querySelector('a[title=Reply]')?.textContent).toBe('Reply 1')
})

it.each([
  [6, true],
  [7, false],
])('says beforehand whether the host ends a link before an expiry in %i days: %s', async (days, isEarlier) => {
  const policy = { link: true, expires: Date.now() + days * 86_400_000 }
  const { id } = await ada.call('shares.create', { comment: 'Take the ferry', policy, draft: true })
  await openApp(ada, `/shares/${id}`)
  await press(/^(Edit|Review)/)
  await screen.findByRole('button', { name: 'Copy link' })
  await loaded()
  expect(document.body.textContent.includes('so the link ends earlier')).toBe(isEarlier)
})

/** A session with a hosted link, which has got one more turn since. */
async function grownSinceLink() {
  const home = testFolder()
  const session = claudeSession(home)
  const read = () => importFile(ada, join(home, '.claude', 'projects'))
  session.turn(`Plan the ferry trip from ${home}`, 'Take the early one.')
  await read()
  const [conversation] = (await ada.call('conversations.list', { order: 'created', limit: 200 })).items.filter(
    ({ source, messages }) => source === 'claude-code' && messages === 2,
  )
  const { id } = await ada.call('shares.create', { items: [conversation.id], policy: { link: true } })
  const { link } = await ada.call('web-links.upload', { share: id })
  session.turn('And the way back?', 'Walk over the causeway.')
  await read()
  return { id, link }
}

it('makes a new hosted link when new messages are added to a share', async () => {
  const { id, link } = await grownSinceLink()
  await openApp(ada, `/shares/${id}`)
  await press('Add 2 new messages')
  await shows(/The link at \S+ ends/)
  await press('Add 2 new messages', await screen.findByRole('dialog'))
  await expect.poll(async () => (await ada.call('shares.get', { share: id })).link, { timeout: 20_000 }).not.toBe(link)
  await shows('The link is copied.')
  expect((await ada.call('shares.get', { share: id })).hostedLink?.state).toBe('live')
})

it('leaves later turns out of the file that an edit saves', async () => {
  const { id } = await grownSinceLink()
  await openApp(ada, `/shares/${id}`)
  await press('Edit')
  await press('As a file')
  const dialog = await screen.findByRole('dialog', { name: /file/i })
  await shows('Take the early one.', dialog)
  expect(dialog.textContent).not.toContain('causeway')
  const { html } = await ada.call('shares.file', { share: id })
  expect([html.includes('Take the early one.'), html.includes('causeway')]).toEqual([true, false])
})

it('sets the replies to an ended link apart from the thread that guests see', async () => {
  const { id, link } = await hosted()
  await (await visit(link)).reply({ name: 'Kim', text: 'Which pier?' })
  await ada.call('web-links.check', { share: id })
  await ada.call('shares.revoke', { share: id })
  await openApp(ada, `/shares/${id}`)
  await shows(/an earlier link.*Which pier/)
  expect(document.body.textContent).not.toContain('Everyone with the link sees')
})

it('copies no address from a post whose hosted link has ended', async () => {
  const { id } = await hosted()
  await ada.call('shares.edit', { share: id, comment: 'Take the bus' })
  await openApp(ada, `/post/${id}`)
  await press('Post menu')
  await press('Copy link')
  await shows('This post has no link that opens for others.')
})

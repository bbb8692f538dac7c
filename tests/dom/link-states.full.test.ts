/** The share dialog offers only what a link can do, and other screens say what a link does now. */
import { userEvent } from '@testing-library/user-event'
import { afterAll, beforeEach, expect, it } from 'vitest'
import { DAY, MINUTE } from '../../node-core/contract/durations.ts'
import { forTest } from '../kit/cleanup.ts'
import { fill, loaded, openApp, press, screen, shows, user } from '../kit/dom/app.ts'
import { importTurns } from '../kit/exports/made-chats.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { hostedAddress, linkHost } from '../kit/social/link-host.ts'

const [host, ada] = await Promise.all([linkHost(), socialNode({ handle: 'ada' })])
afterAll(() => Promise.all([ada.close(), host[Symbol.asyncDispose]()]))
await ada.call('web-links.set-host', { url: host.url })
beforeEach(() => host.reset())

const create = async (policy = {}, more = {}, node = ada): Promise<string> =>
  (await node.call('shares.create', { comment: 'Take the ferry', policy: { link: true, ...policy }, ...more })).id
const hosted = async (more = {}) => ada.call('web-links.upload', { share: await create({}, more) })
async function openDraft(policy: object, node = ada): Promise<void> {
  await openApp(node, `/shares/${await create(policy, { draft: true }, node)}`)
  await press(/^Review/)
  await screen.findByRole('checkbox', { name: 'Anyone with the link' })
  await loaded()
}
const checkboxes = (): string[] => screen.getAllByRole('checkbox').map((box) => box.closest('label')?.textContent ?? '')

it('offers neither a start nor a view limit for a link that only a host can serve', async () => {
  const { id } = await hosted()
  await openApp(ada, `/shares/${id}`)
  await press(/^Edit/)
  await user.click(await screen.findByText('Options'))
  await press('More')
  await screen.findByLabelText('Expires')
  expect([screen.queryByLabelText('Available from'), screen.queryByLabelText('View limit')]).toEqual([null, null])
})

it('makes no link with a later start if only a host could serve it', async () => {
  await openDraft({ starts: Date.now() + DAY })
  await shows('A link host cannot start a link later')
  expect(screen.getByRole<HTMLButtonElement>('button', { name: 'Copy link' }).disabled).toBe(true)
})

it('copies a link with a later start from the node’s own address', async () => {
  const server = forTest(await socialNode({ handle: 'cy', settings: { publicUrl: 'https://vivim.example' } }))
  await server.call('web-links.set-host', { url: host.url })
  // Testing Library removes its clipboard after each file, and files share a process.
  userEvent.setup()
  await openDraft({ starts: Date.now() + DAY }, server)
  await press('Copy link')
  await shows('The link is copied.')
  expect([await navigator.clipboard.readText(), host.count('create')]).toEqual([expect.stringContaining('/s/'), 0])
})

it('offers neither replies nor saving with a view limit', async () => {
  await openDraft({ maxViews: 3 })
  await shows('With a view limit, nobody can save')
  await press('More')
  expect(checkboxes().filter((label) => /repl|comment|save|quote|reshare/i.test(label))).toEqual([])
})

it('makes no link while the host cannot keep one for so short a time', async () => {
  await openDraft({ expires: Date.now() + 2 * MINUTE })
  await shows('cannot keep a link for so short a time')
  const copy = screen.getByRole<HTMLButtonElement>('button', { name: 'Copy link' })
  expect(copy.disabled).toBe(true)
  await fill(screen.findByLabelText('Expires'), '2099-01-01T10:00')
  await expect.poll(() => copy.disabled).toBe(false)
  await press('Discard draft')
})

it('lists a share’s start, end and view limit', async () => {
  await create({ starts: Date.now() + DAY, expires: Date.now() + 2 * DAY, maxViews: 3 })
  await openApp(ada, '/shares')
  await shows(/Starts [^·]+ · Ends [^·]+ · Views: 0 of 3/)
})

it.each(['revoked', 'not started'])('tells a reader only that a link is not available if it is %s', async (cause) => {
  const share = await create(cause === 'revoked' ? {} : { starts: Date.now() + DAY })
  const { link } = await ada.call('shares.get', { share })
  if (cause === 'revoked') await ada.call('shares.revoke', { share })
  await openApp(ada, '/feed')
  await user.paste(link ?? '')
  await press('Open link')
  await shows('This link is not available now. Try again later')
})

it('has one field for answering on a post that only has a link', async () => {
  const { id, link } = await hosted()
  await host.commentOnPage(link, 'Kim', 'Which pier?')
  await openApp(ada, `/post/${id}`)
  await press('Look for replies')
  await shows('Which pier?')
  expect(screen.getAllByRole('textbox', { name: 'Your answer, for everyone with the link' })).toHaveLength(1)
})

it('offers the host’s page for a comment that it cannot read', async () => {
  const { id, link } = await hosted()
  host.documents.get(hostedAddress(link).id)?.comments.push({ v: 3 })
  await openApp(ada, `/post/${id}`)
  await press('Look for replies')
  await shows('VIVIM could not read 1 comment')
  expect(screen.getByRole<HTMLAnchorElement>('link', { name: 'Read on the host’s page' }).href).toBe(link)
  expect(document.body.textContent).not.toContain('No replies yet. People')
})

it('warns on the post, in the chat and before deleting until the host confirms a revocation', async () => {
  const conversation = await importTurns(ada, 'Ferry', ['Which way?', 'Take the ferry.'])
  const { id } = await hosted({ items: [conversation] })
  host.settings.fault = (_, response) => response.writeHead(503).end()
  await ada.call('shares.revoke', { share: id })
  await openApp(ada, `/post/${id}`)
  await shows('the old link may still open')
  await openApp(ada, `/c/${conversation}`)
  await shows('the old link may still open')
  await press('Conversation options')
  await press(/^Delete/)
  const dialog = await screen.findByRole('alertdialog')
  await shows('the old link may still open', dialog)
  host.reset()
  await press('Try again', dialog)
  await expect.poll(() => document.body.textContent).not.toContain('may still open')
})

/** What a user of Ada's server sees. */
import { randomBytes } from 'node:crypto'
import { afterAll, expect, it } from 'vitest'
import { newPhrase } from '../../node-core/crypto/phrase.ts'
import english from '../../renderer/messages/en/index.ts'
import { fill, loaded, openApp, press, screen, shows } from '../kit/dom/app.ts'
import { socialNode } from '../kit/nodes/social-node.ts'

const ada = await socialNode({ handle: 'ada' })
afterAll(() => ada.close())
const { code } = await ada.call('hosting.create-invite', {})
const { did } = await ada.call('hosting.sign-up', { code, phrase: newPhrase(randomBytes) })
const bo = { url: ada.url, call: ada.client(did).call }
await bo.call('profile.set', { handle: 'bo' })

it('says in the introduction that a chat is stored on the operator’s server', async () => {
  await openApp(bo, '/welcome?step=paste')
  await shows('It is stored on this server, whose operator can read it.')
  expect(document.body.textContent).not.toContain('It stays on this computer')
})

it('omits the server’s listening address from the Status page', async () => {
  await openApp(bo, '/settings/status')
  await shows('Who can reach you')
  await loaded()
  expect(document.body.textContent).not.toContain('Access to your library')
})

it.each(['network', 'status'])('does not call the server “this computer” on the %s page', async (page) => {
  await openApp(bo, `/settings/${page}`)
  await shows('Friends outside this server can’t reach you yet')
  await loaded()
  expect(screen.getByRole('main').textContent).not.toMatch(/this computer/i)
})

it.each([
  ['/', 'to read and search it here'],
  ['/import', 'They are stored on this server, whose operator can read them.'],
  ['/settings/storage', 'delete your account under Settings'],
  ['/settings/devices', 'This server'],
])('does not call the server “this machine” on %s', async (path, words) => {
  await openApp(bo, path)
  await loaded()
  await expect.poll(() => document.body.textContent).toContain(words)
  expect(screen.getByRole('main').textContent).not.toMatch(/this machine|vivim stop|Allow devices on my network/i)
})

it('does not say in the help that the user’s own computer must be on', async () => {
  await openApp(bo, '/help')
  await shows('means that it has left this server')
  expect(screen.getByRole('main').textContent).not.toMatch(/your computer (is|has to be) on/i)
})

it('tells a hosted user in the help nothing that holds only for their own computer', async () => {
  await openApp(bo, '/help')
  await shows('this server’s operator can read yours')
  await loaded()
  expect(screen.getByRole('main').textContent).not.toMatch(/this machine|end-to-end|listens only|to a folder|In one folder/i)
})

it.each([
  ['/settings/storage', 'Free disk space'],
  ['/import/extension', 'Create the folder'],
])('on %s, shows “%s” to the operator alone', async (path, words) => {
  await openApp(ada, path)
  await shows(words)
  await openApp(bo, path)
  await loaded()
  await expect.poll(() => screen.getByRole('main').textContent).not.toContain(words)
})

it('gives the page’s address for the extension', async () => {
  await openApp(bo, '/import/extension')
  await shows(bo.url)
})

it('gives the page’s address for MCP with a new token', async () => {
  await openApp(bo, '/settings/api')
  await press('New token')
  await fill(screen.findByRole('textbox', { name: 'Name' }), 'Assistant')
  await press('Create')
  await shows(`${bo.url}/mcp`)
})

it('offers no way of pairing that would change the server’s network settings', async () => {
  await openApp(bo, '/settings/devices')
  await press(english['devices.add'])
  await shows('This server has no address for phones.')
  expect(screen.getByRole('dialog').textContent).not.toMatch(/At home|Anywhere|this computer/i)
})

it('calls the server “This server” in the Network picture', async () => {
  await openApp(bo, '/settings/network')
  await shows('This server', await screen.findByRole('figure'))
})

it('has a hosted user’s wording for each message of the overview that says “this computer”', () => {
  const ids = Object.keys(english).filter((id) => id.startsWith('overview.') && /this (computer|one)/i.test(english[id]))
  expect(ids.filter((id) => !(id.replace('overview.', 'overview.hosted.') in english))).toEqual([])
})

it('gets no address on the operator’s own network in the overview', async () => {
  expect(JSON.stringify(await ada.call('overview.get', {}))).toContain(`"address":"${ada.url}`)
  expect(JSON.stringify(await bo.call('overview.get', {}))).not.toContain(`"address":"${ada.url}`)
})

it('says that no such user exists when a username is mistyped', async () => {
  await openApp(bo, '/people')
  await press('Add a friend')
  await fill(screen.findByRole('textbox', { name: /type the username/ }), 'adda')
  await press('Show profile')
  await shows(english['places.error.person.not-found'])
})

it('completes a bare handle in “Add a friend”, and shows the profile without following it', async () => {
  await openApp(bo, '/people')
  await press('Add a friend')
  await fill(screen.findByRole('textbox', { name: /type the username/ }), '@ada')
  await press('Show profile')
  await expect.poll(() => new URLSearchParams(location.search).get('id')).toBe(ada.did)
  expect(await bo.call('people.get', { person: ada.did })).toMatchObject({ following: 'none' })
})

it('completes a bare handle in People’s own field', async () => {
  await openApp(bo, '/people')
  await loaded()
  await fill(screen.findByRole('combobox'), 'ada')
  await press(english['places.people.find'])
  await expect.poll(() => new URLSearchParams(location.search).get('id')).toBe(ada.did)
})

it('refuses a used-up invite code before it shows a recovery phrase', async () => {
  await openApp(ada, `/#join=${code}`, { secret: null })
  await press('Continue')
  await shows(english['error.invite-invalid'])
  expect(screen.queryByRole('list', { name: 'Recovery phrase' })).toBeNull()
})

it('does not complete a bare handle in an audience', async () => {
  await expect(bo.call('shares.create', { comment: 'Hello', policy: { people: ['ada'] } })).rejects.toThrow()
  await expect(bo.call('people.lookup', { who: 'ada' })).rejects.toMatchObject({ code: 'not-found' })
})

/** What the library, the reader and Settings show when the node does not take a change. */
import { afterAll, expect, it } from 'vitest'
import { type AppOptions, done, fill, loaded, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { importTurns } from '../kit/exports/made-chats.ts'
import { socialNode } from '../kit/nodes/social-node.ts'

const ada = await socialNode({ handle: 'ada' })
afterAll(() => ada.close())
const conversation = await importTurns(ada, 'Tides', ['Why are there two a day?', 'The Moon pulls on both sides.'])
const stored = () => ada.call('conversations.get', { conversation })

const off = { isOff: true }
const whileOff: AppOptions = {
  intercept: (route, send) =>
    off.isOff && route.startsWith('PATCH /api/v1/conversations') ? Promise.reject(new TypeError('Failed to fetch')) : send(),
}
const unreachable = 'VIVIM did not respond.'

it.each([
  ['stars', 's', 'Starred.'],
  ['archives', 'e', 'Archived.'],
])('shows an error and no confirmation when the user %s a row while the node is off', async (_, key, confirmation) => {
  off.isOff = true
  await openApp(ada, '/', whileOff)
  ;(await screen.findAllByRole('link', { name: /Tides/ })).find((link) => link.closest('[aria-label=Conversations]'))?.focus()
  await user.keyboard(key)
  await shows(unreachable)
  await done()
  expect(document.body.textContent).not.toContain(confirmation)
  expect(await stored()).toMatchObject({ starred: false, archived: false })
})

it('takes the reader’s star back when the node is off', async () => {
  off.isOff = true
  await openApp(ada, `/c/${conversation}`, whileOff)
  await loaded()
  await user.keyboard('s')
  await shows(unreachable)
  await done()
  expect(screen.getByRole('toolbar').querySelector('[aria-pressed=true]')).toBeNull()
  expect(document.body.textContent).not.toContain('Starred.')
})

it('keeps a new title in its field until the node has it', async () => {
  off.isOff = true
  await openApp(ada, `/c/${conversation}`, whileOff)
  await user.dblClick(await screen.findByRole('heading', { level: 1, name: 'Tides' }))
  await fill(screen.findByRole('textbox', { name: 'Title' }), 'Tides and the Moon')
  await user.keyboard('{Enter}')
  await shows(unreachable)
  await done()
  expect(screen.getByRole<HTMLInputElement>('textbox', { name: 'Title' }).value).toBe('Tides and the Moon')
  off.isOff = false
  await user.keyboard('{Enter}')
  await done()
  expect(screen.queryByRole('textbox', { name: 'Title' })).toBeNull()
  expect((await stored()).title).toBe('Tides and the Moon')
})

it('asks for the whole path when the backup folder starts with ~', async () => {
  await openApp(ada, '/settings/backup')
  await fill(screen.findByLabelText('Folder'), '~/Backups')
  await press('Start')
  await shows('Enter the whole path')
  expect(screen.getByLabelText<HTMLInputElement>('Folder').value).toBe('~/Backups')
})

it('saves neither the name nor the picture when the picture cannot be read', async () => {
  Reflect.set(globalThis, 'createImageBitmap', () => Promise.reject(new Error('The image could not be decoded.')))
  const nameNow = async () => (await ada.call('profile.get', {})).profile?.name
  const before = await nameNow()
  await openApp(ada, '/settings/profile')
  await fill(screen.findByRole('textbox', { name: /name$/i }), 'Ada Lovelace')
  await user.upload(screen.getByLabelText('Picture'), new File(['no picture'], 'ada.png', { type: 'image/png' }))
  await shows('Choose a PNG')
  await press('Save')
  await shows('Nothing was saved.')
  expect(await nameNow()).toBe(before)
  await press('Remove picture')
  await press('Save')
  await done()
  expect(await nameNow()).toBe('Ada Lovelace')
})

it('shows a setting that could not be read as neither on nor off', async () => {
  await openApp(ada, '/settings/calls', {
    intercept: async (route, send) =>
      route.includes('/p2p/settings') ? Response.json({ code: 'storage-corrupt' }, { status: 500 }) : send(),
  })
  await shows('Part of this screen could not be loaded.')
  expect(screen.getByRole('region', { name: /^Calls/ }).querySelector('input')).toMatchObject({
    indeterminate: true,
    disabled: true,
  })
})

it('offers to load the share dialog’s preview again after the node was off', async () => {
  let isOff = true
  await openApp(ada, `/c/${conversation}`, {
    intercept: (route, send) => (isOff && route.includes('/preview') ? Promise.reject(new TypeError('Failed to fetch')) : send()),
  })
  await loaded()
  await user.click(screen.getAllByRole('button', { name: 'Share' })[0])
  const dialog = await screen.findByRole('dialog')
  const again = await within(dialog).findByRole('button', { name: 'Try again' }, { timeout: 30_000 })
  isOff = false
  await user.click(again)
  await shows('The Moon pulls on both sides.', dialog)
})

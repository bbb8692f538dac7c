/** Settings for the node's status, sign-in and backups. No test says which page holds a control. */

import { join } from 'node:path'
import { afterAll, expect, it, onTestFinished } from 'vitest'
import english from '../../renderer/messages/en/index.ts'
import { testFolder } from '../kit/cleanup.ts'
import { fill, hides, openApp, openSetting, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { callOver } from '../kit/nodes/browser-session.ts'
import { socialNode } from '../kit/nodes/social-node.ts'

const node = await socialNode()
afterAll(node.close)

const secretOf = (link: string) => ({ link: link.slice(link.indexOf('#link=') + '#link='.length) })
const sessionIds = async () => (await node.call('sessions.list', {})).items.map(({ id }) => id)

it('shows the node’s address, the number of conversations, and a warning about the recovery phrase', async () => {
  for (const title of ['Rye', 'Barley']) await node.call('library.capture', { title, text: 'More water' })
  await openSetting(node, '2 things need your attention.')
  screen.getByRole('link', { name: 'Save your recovery phrase' })
  await shows(`VIVIM runs at ${node.url}, where only programs on this machine can reach it directly.`)
  await screen.findByRole('link', { name: /^2 conversations/ })
})

it('creates a read-only sign-in link, whose browser cannot see other sessions', async () => {
  await openSetting(node, 'Create sign-in link')
  const path = location.pathname
  await press('Create sign-in link')
  const dialog = await screen.findByRole('dialog')
  await user.click(within(dialog).getAllByRole('radio', { name: /Read/ })[0])
  await press('Create sign-in link', dialog)
  await shows('Expires in', dialog)
  const link = within(dialog).getByRole<HTMLInputElement>('textbox').value
  expect(link.startsWith(`${node.url}/#link=`)).toBe(true)

  await openApp(node, path, { secret: secretOf(link) })
  await shows('This browser does not have permission to view or end other sessions.')
})

it('signs another browser out on “End session”', async () => {
  const { link } = await node.call('links.create', { capabilities: ['read'] })
  const { accessToken } = await callOver(node.url)('POST auth/link', { secret: secretOf(link).link, name: 'Guest room' })
  const read = () => callOver(node.url, accessToken)('GET conversations')
  expect(await read()).toHaveProperty('items')

  await openSetting(node, 'Create sign-in link')
  const entry = (await screen.findByText(/^Guest room/)).closest('li')
  await shows('Can read, search and export', entry)
  await user.click(within(entry).getByRole('button'))
  await press('End session', await screen.findByRole('alertdialog', { name: 'End this session?' }))
  await hides('Guest room')
  expect(await read()).not.toHaveProperty('items')
})

it('says that the session has ended when it is ended elsewhere', async () => {
  const others = await sessionIds()
  await openApp(node, '/help')
  const [session] = (await sessionIds()).filter((id) => !others.includes(id))
  await node.call('sessions.end', { session })
  await screen.findByRole('heading', { name: 'Your session has ended' })
})

it('ends the session and clears sessionStorage on “Sign out of this browser”', async () => {
  const others = await sessionIds()
  await openSetting(node, 'Sign out of this browser')
  // Where a conversation was left.
  sessionStorage.setItem('numbers reader', '{"version":1,"entries":[["one",[1,2,3]]]}')
  await press('Sign out of this browser')
  await press('Sign out', await screen.findByRole('alertdialog'))
  await screen.findByRole('heading', { name: 'You are signed out' })
  await expect.poll(() => sessionStorage.length).toBe(0)
  expect((await sessionIds()).filter((id) => !others.includes(id))).toEqual([])
})

it('writes a backup to the file chosen in the browser’s save dialog', async () => {
  const file = { name: '', chunks: [] as Uint8Array[] }
  const createWritable = async () => new WritableStream({ write: (chunk) => void file.chunks.push(chunk) })
  Reflect.set(window, 'showSaveFilePicker', async ({ suggestedName }) => {
    file.name = suggestedName
    return { createWritable }
  })
  onTestFinished(() => void Reflect.deleteProperty(window, 'showSaveFilePicker'))
  await openSetting(node, 'Restore an existing account…')
  await press('Create a backup')
  await shows('File saved:')
  expect(file.name).toMatch(/^vivim-\d{4}-\d\d-\d\d\.backup$/)
  expect(Buffer.concat(file.chunks).subarray(0, 4).toString()).toBe('VIVB')
})

it('offers the restore only to a browser that has proved that it is the owner’s', async () => {
  await openSetting(node, 'Restore an existing account…')
  await user.click(screen.getByRole('link', { name: 'Restore an existing account…' }))
  await shows(english['welcome.owner.needs-link'])
  expect(screen.queryByRole('textbox', { name: /Recovery phrase/ })).toBeNull()
})

it('schedules backups only to a folder that exists', async () => {
  const folder = await testFolder()
  await openSetting(node, 'Automatic backups')
  await fill(screen.findByLabelText('Folder'), join(folder, 'missing'))
  await press('Start')
  await within(screen.getByRole('region', { name: 'Automatic backups' })).findByRole('alert')
  expect(await node.call('backups.schedule', {})).toMatchObject({ folder: null })
  await fill(screen.getByLabelText('Folder'), folder)
  await user.click(screen.getByRole('radio', { name: 'Every week' }))
  await fill(screen.getByLabelText('How many full backups to keep'), '5')
  await press('Start')
  await shows('Done')
  expect(await node.call('backups.schedule', {})).toMatchObject({ folder, every: 168, keep: 5 })
  await fill(screen.getByLabelText('How many full backups to keep'), '0')
  expect(screen.getByLabelText<HTMLInputElement>('How many full backups to keep').checkValidity()).toBe(false)
  await press('Stop')
  await expect.poll(() => node.call('backups.schedule', {})).toMatchObject({ folder: null, keep: 5 })
})

it('shows the date of the next backup', async () => {
  await node.call('backups.set-schedule', { folder: await testFolder(), every: 168, keep: 1 })
  await node.call('backups.run', {})
  const { next } = await node.call('backups.schedule', {})
  await openSetting(node, 'Automatic backups')
  await screen.findByText(new Date(next ?? 0).toLocaleDateString('en', { dateStyle: 'medium' }), { exact: false })
})

it('keeps a backup interval that the form does not offer', async () => {
  await node.call('backups.set-schedule', { folder: await testFolder(), every: 30, keep: 5 })
  await openSetting(node, 'Automatic backups')
  await fill(screen.findByLabelText('How many full backups to keep'), '2')
  await press('Save changes')
  await expect.poll(() => node.call('backups.schedule', {})).toMatchObject({ every: 30, keep: 2 })
})

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { afterAll, expect, it } from 'vitest'
import { readComputerUser } from '../../../node-core/app/identities.ts'
import type { Context } from '../../../node-core/bin/cli/context.ts'
import { confirmContent } from '../../../node-core/bin/cli/sharing/confirm.ts'
import type { ShareSource } from '../../../node-core/contract/api/social/shares.ts'
import { testFolder } from '../../kit/cleanup.ts'
import { zipOf } from '../../kit/exports/zip.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { heif, tiff, video } from '../../kit/redaction/media.ts'
import { withChats } from '../../kit/social/chats.ts'
import { follow } from '../../kit/social/feed.ts'

const ada = withChats(await socialNode({ handle: 'ada' }))
const bo = withChats(await socialNode({ handle: 'bo' }))
afterAll(() => Promise.all([ada.close(), bo.close()]))
await ada.call('profile.set', { handle: 'ada', name: 'Ada Quillfeather' })
await bo.call('profile.set', { handle: 'bo', name: 'Bo Tennyson-Ruck' })
await follow(ada, bo)
const { id: chat } = await ada.call('chats.open', { who: bo.did })

const token = 'Zk3vQ9xLm2Rt7WbN4cYh8JdP5sGf'
const saved = async (text: string) => ({ items: [(await ada.call('library.capture', { title: 'Note', text })).id] })
const upload = (bytes: Buffer) => ada.client().upload('chats.upload', {}, Readable.from([bytes]))
const importZip = async (files: Parameters<typeof zipOf>[0]) => {
  await ada.client().upload('imports.upload', { name: 'export.zip' }, Readable.from([await zipOf(files)]))
  await ada.node.idle()
}

it('removes a message from a stranger’s notifications when it is edited or deleted for everyone', async () => {
  const notices = async () =>
    (await bo.call('notifications.list', {})).items.flatMap(({ kind, text }) => (kind === 'message' ? text : []))
  for (const change of ['edit', 'delete']) {
    const { id: message } = await ada.say(chat, `Regret to ${change}`)
    await expect.poll(notices, { timeout: 30_000 }).toEqual([`Regret to ${change}`])
    expect((await bo.call('chats.list', { requests: true })).items).toHaveLength(1)
    if (change === 'edit') await ada.call('chats.edit', { chat, message, text: 'Hello' })
    else await ada.call('chats.delete-message', { chat, message, everyone: true })
    await settled(ada, bo)
    expect(await notices()).toEqual([])
  }
})

it('knows the names in the profile, in an export’s account details and of contacts', async () => {
  const message = {
    uuid: 'm',
    sender: 'human',
    text: 'See /quillfeather, /ostrowska and /tennyson-ruck',
    created_at: '2025-01-01T00:00:00Z',
  }
  await importZip({
    'users.json': [{ uuid: 'u', full_name: 'Adelajda Ostrowska', email_address: 'a@example.org' }],
    'conversations.json': [{ uuid: 'c', name: 'Links', created_at: message.created_at, chat_messages: [message] }],
  })
  const items = (await ada.call('conversations.list', {})).items.flatMap(({ id, title }) => (title === 'Links' ? id : []))
  const { uncertain, digest } = await ada.call('shares.preview', { items })
  expect(uncertain.map(({ text }) => text)).toEqual(['quillfeather', 'ostrowska', 'tennyson-ruck'])
  expect((await ada.call('shares.file', { items, digest })).html).not.toMatch(/quillfeather|ostrowska/i)
  expect((await ada.call('shares.file', { items, withName: true })).html).toContain('/quillfeather')
})

it('reads the user’s name, address and account from git’s settings', async () => {
  const home = testFolder()
  await writeFile(
    join(home, '.gitconfig'),
    '[alias]\n\tname = log\n[user]\n\tname = "Ada Q"\n\temail = a@b.org\n[github]\n\tuser = adaq\n',
  )
  expect((await readComputerUser(home)).names).toEqual(['Ada Q', 'a@b.org', 'adaq'])
})

it('hides personal details in new shares once that is remembered, and keeps them hidden when the setting is turned off', async () => {
  const source = await saved('My son Theo has asthma.')
  await ada.call('shares.set-words', { hidePersonal: true })
  const { id: share } = await ada.call('shares.create', { ...source, policy: { link: true } })
  expect((await ada.call('shares.preview', { ...source, hidePersonal: false })).content.units[0]?.text).toContain('Theo')
  await ada.call('shares.set-words', { hidePersonal: false })
  await ada.call('shares.edit', { share, comment: 'Edited' })
  expect((await ada.call('shares.get', { share })).content?.units[0]?.text).toBe(
    'My son [redacted name 1] has [redacted health detail 1].',
  )
})

it('redacts accepted finds from library content in a chat, and deletes that content for everyone', async () => {
  const source = await saved(`My son Theo typed ${token}`)
  const accept = (await ada.call('shares.preview', source)).uncertain.flatMap(({ id, personal }) => (personal ? [] : id))
  const { id: message } = await ada.call('chats.send', { chat, share: { ...source, accept, hidePersonal: true } })
  const received = async () => {
    await settled(ada, bo)
    return (await bo.messages(chat)).find(({ id }) => id === message)?.shared?.units[0]?.text
  }
  expect(await received()).toBe('My son [redacted name 1] typed [redacted secret]')
  await ada.call('chats.delete-message', { chat, message, everyone: true })
  expect(await received()).toBeUndefined()
})

it('sends pictures and videos in a chat without their position, also when they were not uploaded for it', async () => {
  const stored = await ada.context.blobs.put(ada.did, Readable.from([heif('heic')]))
  const uploaded = await Promise.all([heif('avif'), tiff(), video()].map(upload))
  expect(uploaded.map(({ check }) => `${check.status} ${check.metadata}`)).toEqual([
    'stripped removed',
    'stripped removed',
    'unchecked removed',
  ])
  const files = [stored.id, ...uploaded.map(({ blob }) => blob)].map((blob) => ({ blob, name: 'a' }))
  const { id: message } = await ada.call('chats.send', { chat, files })
  for (const index of files.keys()) {
    const sent = await buffer((await ada.client().download('chats.file', { chat, message, index })).bytes)
    expect([sent.includes('PIXELS'), sent.includes('POSITION')]).toEqual([true, false])
  }
})

it('refuses a damaged picture in a chat, and says what other files may reveal', async () => {
  for (const damaged of [Buffer.from('\xff\xd8\xff\xe1\x10\0Exif', 'latin1'), heif('heic').subarray(0, -9)])
    await expect(upload(damaged)).rejects.toMatchObject({ code: 'unsupported-media-type' })
  expect((await upload(Buffer.from('%PDF-1.7'))).check).toEqual({ status: 'unchecked', metadata: 'kept', secrets: [] })
  expect((await upload(Buffer.from(`API_KEY=${token}`))).check).toEqual({ status: 'scanned', secrets: [token.slice(0, 14)] })
})

it('asks on a terminal about each unchecked file and then the share, and only warns a script', async () => {
  const blobs = await Promise.all(
    [Buffer.from('%PDF-1.7'), video()].map((bytes) => ada.context.blobs.put(ada.did, Readable.from([bytes]))),
  )
  const attached = ['lease.pdf', 'flat.mp4'].map((name, at) => ({
    type: 'attachment',
    kind: 'file',
    name,
    mime: at ? 'video/mp4' : 'application/pdf',
    pointer: name,
    blob: blobs[at]?.id,
  }))
  const messages = [{ id: 'm', parent: null, role: 'user', parts: [{ type: 'text', text: `Try ${token}` }, ...attached] }]
  const counts = { conversations: 1, documents: 0, messages: 1, notes: 0, blobs: 2 }
  await importZip({
    'vivim-export.json': { format: 'vivim-export', version: 1, exported: 0, counts, incomplete: [] },
    'conversations/a.json': { source: 'claude', key: 'files', title: 'Files', messages },
    [`blobs/${blobs[0]?.id}.pdf`]: Buffer.from('%PDF-1.7'),
    [`blobs/${blobs[1]?.id}.mp4`]: video(),
  })
  const items = (await ada.call('conversations.list', {})).items.flatMap(({ id, title }) => (title === 'Files' ? id : []))
  const preview = (more: ShareSource) => ada.call('shares.preview', { items, ...more })
  async function confirm(...answers: string[]) {
    const said: string[] = []
    const terminal = { interactive: answers.length > 0, say: (line: string) => said.push(line), ask: async () => answers.shift() }
    return { said, chosen: await confirmContent({ terminal } as unknown as Context, preview, { yes: false, question: 'Share?' }) }
  }

  expect((await confirm()).said.join('\n')).toMatch(
    /Warning: Possible secret “Zk3v.*\nWarning: File lease\.pdf.*\nWarning: File flat\.mp4/,
  )
  await expect(confirm('y', 'y', 'n')).rejects.toMatchObject({ code: 'cancelled' })
  const { id: post } = await ada.call('shares.create', {
    items,
    ...(await confirm('n', 'y', 'y')).chosen,
    policy: { link: true },
  })
  expect((await ada.call('shares.get', { share: post })).content?.attachments).toMatchObject([{ name: 'flat.mp4' }])
  const sent = await buffer((await ada.client().download('posts.file', { post, index: 0 })).bytes)
  expect([sent.includes('PIXELS'), sent.includes('POSITION')]).toEqual([true, false])
})

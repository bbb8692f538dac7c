/** A chat's field and its message menu, as Ada sees them. The test plays Bo. */
import { afterAll, expect, it, vi } from 'vitest'
import { type AppOptions, done, fill, hides, navigate, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { befriend, soon, withChats } from '../kit/social/chats.ts'

const [ada, bo] = await Promise.all(['ada', 'bo'].map((handle) => socialNode({ handle }).then(withChats)))
afterAll(() => Promise.all([ada.close(), bo.close()]))
await bo.call('profile.set', { name: 'Bo' })
await befriend(ada, bo)
const { id: chat } = await ada.call('chats.open', { who: bo.address })
await ada.say(chat, 'Hello')
await vi.waitUntil(async () => (await bo.texts(chat)).length > 0, soon)

const field = () => screen.findByRole<HTMLTextAreaElement>('textbox', { name: 'Write a message' })
const lastAtBo = async () => (await bo.messages(chat)).at(-1)
async function say(text: string): Promise<void> {
  await fill(field(), text)
  await user.keyboard('{Enter}')
  await bo.seesLast(chat, text)
}
/** Opens the chat, with `text` from `sender` as its last message. */
async function openAfter(sender: typeof ada, text: string, options?: AppOptions): Promise<void> {
  await sender.say(chat, text)
  for (const node of [ada, bo]) await node.seesLast(chat, text)
  await openApp(ada, `/messages/${chat}`, options)
  await shows(text, await screen.findByRole('log'))
}
async function choose(item: string): Promise<void> {
  await user.click(screen.getAllByLabelText('Message options').at(-1))
  await user.click(await within(await screen.findByRole('menu')).findByText(item))
}

it('links a message’s addresses without the text around them', async () => {
  await bo.say(
    chat,
    '请看https://docs.example/start，然后 (Https://wiki.example/Mercury_(planet)) https://bank.example@b.example',
  )
  await openAfter(bo, 'Those')
  const links = [...screen.getByRole('log').querySelectorAll('a[target]')].map((link) => link.getAttribute('href'))
  expect(links).toEqual(['https://docs.example/start', 'https://wiki.example/Mercury_(planet)'])
})

it('edits the message that was just sent when Up is pressed before the chat shows it', async () => {
  let held: Promise<void> | undefined
  await openAfter(ada, 'When?', {
    async intercept(route, send) {
      const answer = await send()
      if (route.includes('/messages')) await held
      return answer
    },
  })
  const pressed = Promise.withResolvers<void>()
  held = pressed.promise
  await say('At nooon')
  expect(screen.getByRole('log').textContent).not.toContain('At nooon')
  await user.keyboard('{ArrowUp}')
  pressed.resolve()
  await expect.poll(async () => (await field()).value).toBe('At nooon')
  await say('At noon')
  expect((await bo.texts(chat)).slice(-2)).toEqual(['When?', 'At noon'])
})

it('shows a sent message from the node’s answer, while no reload is answered', async () => {
  let isHeld = false
  await openAfter(ada, 'Where?', {
    intercept: (route, send) => (isHeld && route.startsWith('GET') ? new Promise(() => {}) : send()),
  })
  isHeld = true
  await say('At the pier')
  await expect.poll(() => screen.getByRole('log').textContent).toContain('At the pier')
})

it('sends the reaction chosen in a message’s menu, and shows the other person’s', async () => {
  await openAfter(bo, 'At the lighthouse')
  await choose('👍')
  await expect.poll(async () => JSON.stringify((await lastAtBo()).reactions)).toContain('👍')
  await bo.call('chats.react', { chat, message: (await lastAtBo()).id, emoji: '🎉' })
  await screen.findByRole('button', { name: '🎉 Bo' })
})

it('quotes the message that the user replies to', async () => {
  await openAfter(bo, 'Bring bread')
  const { id } = await lastAtBo()
  await choose('Reply')
  await say('Gladly')
  expect((await lastAtBo()).reply).toMatchObject({ id })
  await screen.findByRole('button', { name: /^Bo ?Bring bread$/ })
})

it('shows a message that the other person deleted as deleted', async () => {
  await openAfter(bo, 'Meant for someone else')
  await bo.call('chats.delete-message', { chat, message: (await lastAtBo()).id, everyone: true })
  await shows('This message was deleted.', screen.getByRole('log'))
  expect(screen.getByRole('log').textContent).not.toContain('Meant for someone else')
})

it('deletes a message for everyone after a confirmation', async () => {
  await openAfter(ada, 'The door code is on the fridge')
  await choose('Delete for everyone')
  await press('Delete for everyone', await screen.findByRole('alertdialog'))
  await shows('You deleted this message.')
  await expect.poll(async () => (await bo.texts(chat)).join()).not.toContain('door code')
})

it('restores an unsent message after a reload, but not one that was sent', async () => {
  const stored = async () => (await ada.call('drafts.get', { place: `chat ${chat}` })).text
  await openAfter(bo, 'Any news?')
  await fill(field(), 'Half a sen')
  await expect.poll(stored).toContain('Half a sen')
  await openApp(ada, `/messages/${chat}`)
  expect((await field()).value).toBe('Half a sen')
  await say('A whole sentence')
  await expect.poll(stored).toBe('')
})

it('keeps an unsent invite link in its field, but not on the node', async () => {
  const stored = async () => (await ada.call('drafts.get', { place: `chat ${chat}` })).text
  const message = `Pass this on: ${await ada.invite()}`
  await openAfter(bo, 'May I bring Cy?')
  await fill(field(), 'Pass this on')
  await expect.poll(stored).toContain('Pass this on')
  await fill(field(), message)
  await expect.poll(stored).toBe('')
  expect((await field()).value).toBe(message)
  await user.keyboard('{Enter}')
  await bo.seesLast(chat, message)
})

const isSend = (route: string): boolean => /^POST .*\/messages$/.test(route)
const loseAnswer: AppOptions = {
  intercept: (route, send) => (isSend(route) ? send().then(() => Promise.reject(new TypeError())) : send()),
}
const storedDraft = async () => (await ada.call('drafts.get', { place: `chat ${chat}` })).text

it.each(['slow', 'failing'])('keeps the stored draft when the user types during a %s read of it', async (trouble) => {
  await ada.call('drafts.set', { place: `chat ${chat}`, text: JSON.stringify({ key: 'first', text: 'From yesterday' }) })
  const recovered = Promise.withResolvers<void>()
  let hasRecovered = false
  await openApp(ada, '/circles', {
    async intercept(route, send) {
      if (!route.startsWith('GET /api/v1/drafts') || hasRecovered) return await send()
      return trouble === 'slow' ? recovered.promise.then(send) : Response.json({ code: 'internal' }, { status: 500 })
    },
  })
  history.pushState(null, '', `/messages/${chat}`)
  await fill(field(), 'From today')
  hasRecovered = true
  recovered.resolve()
  await expect.poll(async () => (await field()).value, soon).toBe('From yesterday\nFrom today')
  await expect.poll(async () => JSON.parse(await storedDraft()).text).toBe('From yesterday\nFrom today')
  await fill(field(), '')
  await expect.poll(storedDraft).toBe('')
})

const filesOf = (count: number) =>
  Array.from({ length: count }, (_, n) => new File([`file ${n}`], `file-${n}.txt`, { type: 'text/plain' }))
const attach = (files: File[]) => user.upload(document.querySelector('main input[type=file][multiple]'), files)

it('sends a message once if its answer is lost and it is sent again after a reload', async () => {
  await openAfter(bo, 'Ready?', loseAnswer)
  await say('Only once')
  await shows('VIVIM did not respond')
  await expect.poll(storedDraft).toMatch(/"text":"Only once".*"unsent":\[\]/)
  await openApp(ada, `/messages/${chat}`)
  await press('Send')
  expect((await field()).value).toBe('')
  expect((await ada.texts(chat)).slice(-2)).toEqual(['Ready?', 'Only once'])
})

it('keeps a failed message apart from the text that was typed since', async () => {
  const typed = Promise.withResolvers<void>()
  let fails = true
  await openAfter(bo, 'And then?', {
    intercept: (route, send) =>
      fails && isSend(route) ? send().then(() => typed.promise.then(() => Promise.reject(new TypeError()))) : send(),
  })
  await say('First')
  await fill(field(), 'Second')
  typed.resolve()
  await shows('Not confirmed as sentFirst')
  fails = false
  await press('Send again')
  await hides('Not confirmed as sent')
  expect((await field()).value).toBe('Second')
  await say('Second')
  expect((await bo.texts(chat)).slice(-3)).toEqual(['And then?', 'First', 'Second'])
})

it('says so if a message fails after the user has left, and keeps it', async () => {
  const left = Promise.withResolvers<void>()
  await openAfter(bo, 'Leaving?', {
    intercept: (route, send) => (isSend(route) ? left.promise.then(() => Promise.reject(new TypeError())) : send()),
  })
  await fill(field(), 'On my way')
  await press('Send')
  history.pushState(null, '', '/help')
  await screen.findByRole('heading', { name: 'Help', level: 1 })
  left.resolve()
  await shows('VIVIM did not respond')
  await navigate(`/messages/${chat}`)
  expect((await field()).value).toBe('On my way')
  await fill(field(), '')
  await expect.poll(storedDraft).toBe('')
})

it('restores the files and the target of an unsent message after a reload', async () => {
  await openAfter(bo, 'Send the list')
  const { id } = await lastAtBo()
  await choose('Reply')
  await attach(filesOf(1))
  await fill(field(), 'Here it is')
  await expect.poll(storedDraft).toMatch(/Here it is.*file-0.txt/)
  expect(await storedDraft()).not.toContain('Send the list')
  await openApp(ada, `/messages/${chat}`)
  await press('Send')
  await bo.seesLast(chat, 'Here it is')
  expect(await lastAtBo()).toMatchObject({ reply: { id }, files: [{ name: 'file-0.txt' }] })
})

it('opens a draft that holds only words, as earlier releases stored it', async () => {
  await expect.poll(storedDraft).toBe('')
  await ada.call('drafts.set', { place: `chat ${chat}`, text: '{"just": "words"}' })
  await openAfter(bo, 'Still there?')
  await press('Send')
  await bo.seesLast(chat, '{"just": "words"}')
})

it('names the files that are over the limit', async () => {
  await openAfter(bo, 'All the files')
  await attach(filesOf(12))
  await done()
  await shows('A message can have 10 files. Not attached: file-10.txt and file-11.txt')
  await say('Ten of them')
  expect((await lastAtBo()).files).toHaveLength(10)
})

it('keeps a pasted text that is too long, and gives the limit', async () => {
  await openAfter(bo, 'Tell me all')
  await fill(field(), 'word '.repeat(2400))
  await press('Send')
  await shows('Too long: the limit is 10,000 characters.')
  expect((await field()).value).toHaveLength(12_000)
  expect((await ada.texts(chat)).at(-1)).toBe('Tell me all')
  await fill(field(), '')
})

const phrase = 'orbit walnut harbor velvet canyon ribbon lemon oyster puzzle timber saddle glove'
it.each([
  ['a recovery phrase', `Keep this: ${phrase}`],
  ['a phrase on several lines of a note', JSON.stringify({ target: phrase.replaceAll(' ', '\n') })],
  ['a pairing link', 'Open vivim://pair/abcdef'],
  ['a server’s invitation', 'https://host.example/#join=abcdef'],
])('saves no draft with %s', async (_, text) => {
  await ada.call('drafts.set', { place: 'note', text: text.slice(0, 10) })
  expect(await ada.call('drafts.set', { place: 'note', text })).toEqual({ withheld: true })
  expect(await ada.call('drafts.get', { place: 'note' })).toEqual({ text: '' })
})

it('makes no group while nobody is chosen', async () => {
  await openApp(ada, '/messages')
  await press('New chat')
  await press('New group')
  await fill(screen.findByRole('textbox', { name: /name/i }), 'Only me')
  await press('Create group')
  await shows('Choose at least one person')
  expect(JSON.stringify(await ada.call('chats.list', {}))).not.toContain('Only me')
})

it('tells the sender of a HEIC photo that it arrives as a download', async () => {
  await openApp(ada, `/messages/${chat}`)
  await field()
  await user.upload(document.querySelector('input[type=file]') as HTMLElement, new File(['ftypheic'], 'IMG_1.HEIC'))
  await shows('This photo arrives as a download')
})

/** A thread that has more replies than its first page. */
import { afterAll, expect, it } from 'vitest'
import { testFolder } from '../kit/cleanup.ts'
import { fill, hides, loaded, openApp, press, screen, shows } from '../kit/dom/app.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { publish } from '../kit/social/feed.ts'
import { claudeSession } from '../kit/social/sessions.ts'

const ada = await socialNode({ handle: 'ada' })
afterAll(() => ada.close())

async function busyThread(more = {}, count = 52) {
  const id = await publish(ada, 'Count with me', { public: true }, more)
  const replies: string[] = []
  for (let n = 1; n <= count; n++) replies.push((await ada.call('feed.reply', { id, text: `Number ${n}.` })).id)
  return { id, replies }
}
const shown = () => [...document.querySelectorAll('article')].flatMap((one) => /Number \d+/.exec(one.textContent) ?? [])
const { id, replies } = await busyThread()

it('counts all replies while it shows the first page', async () => {
  await openApp(ada, `/post/${id}`)
  await shows('Number 50.')
  expect(shown()).toHaveLength(50)
  expect(document.querySelector('main h2')?.textContent).toBe('52 replies')
})

it('moves the focus to the first added reply after “Show more replies”', async () => {
  await openApp(ada, `/post/${id}`)
  await press('Show more replies')
  await expect.poll(() => document.activeElement?.closest('article')?.textContent).toContain('Number 51.')
  expect(shown()).toHaveLength(52)
  await hides('Show more replies')
})

it('opens a link to a reply on a later page', async () => {
  await openApp(ada, `/post/${id}#${replies[51]}`)
  await expect.poll(() => document.querySelector('article[data-current]')?.textContent).toContain('Number 52.')
})

it('shows an outcome from a later page first, once it is pinned', async () => {
  await openApp(ada, `/post/${id}`)
  await shows('Number 50.')
  await ada.call('feed.pin-reply', { id: replies[51] })
  await expect.poll(() => document.querySelector('article[data-outcome]')?.textContent).toContain('Number 52.')
  await ada.call('feed.unpin-reply', { id: replies[51] })
  await expect.poll(() => document.querySelector('article[data-outcome]')).toBeNull()
  expect(shown()).toHaveLength(52)
})

it('shows the user’s new reply although it starts a new page', async () => {
  await openApp(ada, `/post/${(await busyThread({}, 50)).id}`)
  await fill(screen.findByRole('textbox', { name: 'Your reply' }), 'Number 51.')
  await press('Send')
  await expect.poll(shown).toHaveLength(51)
})

it('reads as far as the answers to a reply that quotes a passage', async () => {
  const session = claudeSession(testFolder())
  session.turn('Why are there tides?', 'The moon pulls the sea.')
  const { id } = await busyThread({ items: [await session.importInto(ada)] }, 49)
  const quoting = await ada.call('feed.reply', { id, text: 'How strongly?', quote: 'pulls the sea' })
  await ada.call('feed.reply', { id: quoting.id, text: 'By half a metre.' })
  await openApp(ada, `/post/${id}`)
  await loaded()
  await expect.poll(() => document.querySelector(`a[href$="#${quoting.id}"]`)?.textContent).toContain('1 reply')
})

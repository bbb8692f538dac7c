/** Editing a reply and pinning the outcome in the window. */

import { afterAll, expect, it } from 'vitest'
import { fill, hides, loaded, navigate, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { importTurns, said } from '../kit/exports/made-chats.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, publish, replyTexts } from '../kit/social/feed.ts'

const all = await Promise.all(['ada', 'bo'].map((handle) => socialNode({ handle })))
const [ada, bo] = all
afterAll(() => Promise.all(all.map((node) => node.close())))
const circle = await circleOf(ada, 'Study', [bo])

async function thread(answer: string, more = {}) {
  const id = await publish(ada, 'Which day? #plan', { circles: [circle] }, more)
  const question = await ada.call('feed.reply', { id, text: 'Any ideas?' })
  await settled(...all)
  const bos = await bo.call('feed.reply', { id: question.id, text: answer })
  await settled(...all)
  return { id, bos: bos.id }
}
async function pinned(answer: string, more = {}) {
  const made = await thread(answer, more)
  await ada.call('feed.pin-reply', { id: made.bos })
  await settled(...all)
  return made
}
const replyCards = () => screen.getAllByRole('article').filter((one) => !one.dataset['post'])
const cardWith = async (text: string) => (await screen.findByText(text)).closest<HTMLElement>('article') as HTMLElement
const editor = () => screen.findByRole<HTMLTextAreaElement>('textbox', { name: 'Edit your reply' })
async function secondClick(name: string): Promise<void> {
  const button = await screen.findByRole('button', { name })
  button.focus()
  button.dispatchEvent(new window.MouseEvent('click', { bubbles: true, detail: 2 }))
  await loaded()
}

it('edits the user’s own reply, and marks it as edited', async () => {
  const { id } = await thread('Monday')
  await openApp(bo, `/post/${id}`)
  await loaded()
  expect(screen.getAllByRole('button', { name: 'Edit' })).toHaveLength(1)
  expect(screen.queryByRole('button', { name: 'Pin as outcome' })).toBeNull()
  await press('Edit')
  expect((await editor()).value).toBe('Monday')
  await fill(editor(), 'Tuesday')
  await press('Save changes')
  await shows(/edited/, await cardWith('Tuesday'))
  await settled(...all)
  expect(await replyTexts(ada, id)).toEqual(['Any ideas?', 'Tuesday'])
})

it('keeps an unsaved edit while the user is elsewhere, until Escape drops it', async () => {
  const { id } = await thread('Monday')
  await openApp(bo, `/post/${id}`)
  await press('Edit')
  await fill(editor(), 'Half a tho')
  await navigate('/feed')
  await navigate(`/post/${id}`)
  expect((await editor()).value).toBe('Half a tho')
  await user.type(await editor(), '{Escape}')
  await shows('Monday')
  expect(await replyTexts(bo, id)).toEqual(['Any ideas?', 'Monday'])
})

it('keeps the editor open when the second click on Edit lands on Cancel', async () => {
  await openApp(bo, `/post/${(await thread('Monday')).id}`)
  await press('Edit')
  await secondClick('Cancel')
  expect(document.activeElement).toBe(screen.getByRole('textbox', { name: 'Edit your reply' }))
})

it('keeps the editor shut when the second click on Cancel lands on Edit', async () => {
  await openApp(bo, `/post/${(await thread('Monday')).id}`)
  await press('Edit')
  await press('Cancel')
  await secondClick('Edit')
  expect(screen.queryByRole('textbox', { name: 'Edit your reply' })).toBeNull()
})

it('moves a pinned reply to the top of the thread, and back when it is unpinned', async () => {
  const { id } = await thread('Monday')
  await openApp(ada, `/post/${id}`)
  await press('Pin as outcome', await cardWith('Monday'))
  expect(replyCards().map(({ textContent }) => textContent)).toEqual([
    expect.stringMatching(/^Outcome · in reply to ada.*Monday/),
    expect.stringContaining('Any ideas?'),
  ])
  await press('Unpin')
  expect(replyCards()[0].textContent).toContain('Any ideas?')
  await hides('Outcome')
})

it('warns that an edit ends the pin', async () => {
  const { id } = await pinned('Monday')
  await openApp(bo, `/post/${id}`)
  await press('Edit')
  await shows(/Saving a change unpins it/)
  await fill(editor(), 'Never')
  await press('Save changes')
  await hides('Outcome')
})

it('shows the outcome once on the card, and in the circle’s library', async () => {
  const { id, bos } = await pinned('At the pond')
  await openApp(bo, '/feed')
  const card = await cardWith('At the pond')
  const link = within(card).getByRole('link', { name: /^Outcome.*At the pond/ })
  expect(link.getAttribute('href')).toBe(`/post/${id}#${bos}`)
  await navigate(`/circles/${circle}`)
  await press('Library')
  await screen.findByRole('link', { name: /Which day.*Outcome\s*At the pond/ })
})

it('opens the outcome from the top of a conversation', async () => {
  const items = [await importTurns(ada, 'Leeks', ['When?', [said('Sow in April.')]], 'claude')]
  const { id } = await pinned('April it is', { items })
  await openApp(bo, `/post/${id}`)
  await user.click(await screen.findByRole('link', { name: /^Outcome/ }))
  const pane = await screen.findByRole('complementary', { name: '2 replies' })
  expect(within(pane).getAllByRole('article')[0].textContent).toContain('April it is')
})

it('says that deleting the pinned reply ends the outcome', async () => {
  const { id } = await pinned('Sunday')
  await openApp(bo, `/post/${id}`)
  await press('Delete')
  await shows(/the post loses its outcome/)
})

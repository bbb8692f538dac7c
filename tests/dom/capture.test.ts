/** Writing a snippet into the library while the node cannot be reached. */
import { beforeEach, expect, it } from 'vitest'
import { forTest } from '../kit/cleanup.ts'
import { fill, navigate, openApp, screen, shows, user } from '../kit/dom/app.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

let node: SocialNode
beforeEach(async () => {
  node = forTest(await socialNode())
  await openApp(node, '/capture')
})

const field = () => screen.findByRole<HTMLTextAreaElement>('textbox', { name: 'Write or paste something' })
async function saveWhileStopped(text: string): Promise<void> {
  await fill(field(), text)
  await node.stop()
  await user.keyboard('{Control>}{Enter}{/Control}')
  await shows('VIVIM is not responding.')
}

it('keeps a snippet’s text when saving fails, and saves the snippet exactly once when the node is back', async () => {
  await fill(screen.getByRole('textbox', { name: /^Title/ }), 'Bread')
  await fill(screen.getByRole('textbox', { name: /^Tags/ }), 'rye, baking')
  await saveWhileStopped('Rye needs **more** water')
  expect((await field()).value).toBe('Rye needs **more** water')
  await node.start()
  await user.click(await screen.findByRole('link', { name: 'View snippet' }))
  await screen.findByText('more', { selector: 'article strong' })
  const { items } = await node.call('conversations.list', {})
  expect(items.map(({ title, tags }) => [title, tags.toSorted()])).toEqual([['Bread', ['baking', 'rye']]])
  expect(screen.getAllByRole('article')).toHaveLength(1)
})

it('saves a waiting snippet and clears its draft when the node is back, even if the user has left the screen', async () => {
  await saveWhileStopped('Barley needs less')
  // `navigate` would wait for the write.
  async function leave(): Promise<void> {
    history.pushState(null, '', '/help')
    await screen.findByRole('heading', { level: 1, name: 'Help' })
  }
  await leave()
  history.pushState(null, '', '/capture')
  expect((await field()).value).toBe('Barley needs less')
  await leave()
  await node.start()
  await shows('Saved to your library.')
  await navigate('/capture')
  expect((await field()).value).toBe('')
})

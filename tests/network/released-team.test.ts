/** Posts with a project, a summary or a highlight, in a circle whose other member runs a release without them. */
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testFolder } from '../kit/cleanup.ts'
import { type ProcessNode, userOn } from '../kit/nodes/process-node.ts'
import { makeRepository } from '../kit/nodes/projects.ts'
import { releasedMachine, releases } from '../kit/nodes/released-node.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { requires } from '../kit/requires.ts'
import { joinCircle, replyTexts } from '../kit/social/feed.ts'
import { claudeSession } from '../kit/social/sessions.ts'
import { cartError, cartFix, commit } from '../kit/social/steps.ts'

async function circleWith(author: SocialNode, old: ProcessNode, existing?: string) {
  const circle = existing ?? (await author.call('circles.create', { name: 'Shop team' })).id
  await author.call('circles.invite', { circle, who: `old@${old.host}` })
  const state = async () => (await old.call('circles.list', {})).items[0]?.state
  await expect.poll(state).toBe('invited')
  await old.call('circles.accept', { circle })
  await expect.poll(state).toBe('active')
  return circle
}

it('lets a node of 0.4.0 accept and answer a post that names its project', { timeout: 240_000 }, async (context) => {
  await requires(context, 'release')
  const home = testFolder()
  await using old = await userOn(await releasedMachine({}, releases['0.4.0']), 'old')
  await using author = await socialNode({ handle: 'author', home })
  const circle = await circleWith(author, old)

  const session = claudeSession(home, { cwd: makeRepository(join(home, 'shop'), 'git@git.example.org:acme/shop.git') })
  session.turn('Round the tax', 'It rounds half up now.')
  const conversation = await session.importInto(author)
  const project = (await author.call('conversations.get', { conversation })).projectId ?? ''
  await author.call('projects.update', { project, circle })
  const { id } = await author.call('shares.create', { items: [conversation], policy: { circles: [circle] } })

  await expect.poll(async () => (await author.call('feed.of-project', { project })).items).toMatchObject([{ id }])
  await expect.poll(async () => (await old.call('feed.list', { circle })).items).toMatchObject([{ id }])
  await old.call('feed.reply', { id, text: 'Half even is safer' })
  await expect.poll(() => replyTexts(author, id)).toEqual(['Half even is safer'])
})

it('lets a node of 0.5.0 read a post’s summary as text', { timeout: 240_000 }, async (context) => {
  await requires(context, 'release')
  const home = testFolder()
  await using old = await userOn(await releasedMachine({}, releases['0.5.0']), 'old')
  await using author = await socialNode({ handle: 'author', home })
  const circle = await circleWith(author, old)

  const session = claudeSession(home)
  session.turn('Repair the basket', 'Done.', ...cartFix('/work'), commit('abc1234', 'Skip holes in the cart'))
  const source = { items: [await session.importInto(author)], summary: true }
  const { units } = (await author.call('shares.preview', source)).content
  const { id } = await author.call('shares.create', { ...source, policy: { circles: [circle] } })

  await expect.poll(async () => (await old.call('feed.list', { circle })).items).toMatchObject([{ id }])
  const read = await old.call('posts.open', { post: id })
  expect(read.units[0]?.text).toContain('Skip holes in the cart')
  expect(read.units.map(({ text }) => text)).toEqual(units.map(({ text }) => text))
  await expect
    .poll(async () => (await old.call('search.find', { q: cartError, in: 'posts' })).items)
    .toMatchObject([{ social: { post: id } }])
})

it('shows the chosen highlights of a short and a long post that only a member on 0.6.0 passed on', {
  timeout: 240_000,
}, async (context) => {
  await requires(context, 'release')
  await using old = await userOn(await releasedMachine({}, releases['0.6.0']), 'old')
  await using author = await socialNode({ handle: 'author' })
  await using late = await socialNode({ handle: 'late' })
  const circle = await circleWith(author, old)
  await joinCircle(author, circle, late)
  await late.stop()

  const highlight = 'Rest the dough overnight.'
  for (const paragraphs of [3, 600]) {
    const text = `${'Rye needs a sour starter to rise.\n\n'.repeat(paragraphs)}${highlight}`
    const items = [(await author.call('library.capture', { text })).id]
    const { id } = await author.call('shares.create', { items, highlight, policy: { circles: [circle] } })
    await expect.poll(async () => (await old.call('posts.open', { post: id })).units.at(-1)?.text).toBe(highlight)
  }
  await author.stop()
  await late.start()
  const shown = async () => (await late.call('feed.list', { cards: true })).items.map((item) => item.highlight?.text)
  await expect.poll(shown, { timeout: 60_000 }).toEqual([highlight, highlight])
})

it('keeps a node of 0.6.0 a full member of a circle with pins', { timeout: 240_000 }, async (context) => {
  await requires(context, 'release')
  await using old = await userOn(await releasedMachine({}, releases['0.6.0']), 'old')
  await using author = await socialNode({ handle: 'author' })
  const { id: circle } = await author.call('circles.create', { name: 'Library', history: true })
  const { id } = await author.call('shares.create', { comment: 'Start here', policy: { circles: [circle] } })
  await author.call('feed.pin', { id })
  await circleWith(author, old, circle)
  await expect.poll(async () => (await old.call('feed.list', { circle })).items).toMatchObject([{ id }])
  await author.call('feed.unpin', { id })
  await old.call('feed.reply', { id, text: 'Read it' })
  await expect.poll(() => replyTexts(author, id)).toEqual(['Read it'])
  await author.call('reconcile.run', {})
  await expect.poll(() => author.call('delivery.status', {})).toMatchObject({ pending: 0, failed: 0 })
  for (const node of [author, old]) expect((await node.call('reconcile.status', {})).problems).toEqual([])
})

/** A session's header, a project's page and the review of offered sessions. */
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { HOUR } from '../../node-core/contract/durations.ts'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { loaded, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { makeRepository } from '../kit/nodes/projects.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { claudeSession } from '../kit/social/sessions.ts'
import { cartError, cartFix } from '../kit/social/steps.ts'

let home: string
let node: SocialNode
beforeEach(async () => {
  home = testFolder()
  node = forTest(await socialNode({ handle: 'alice', home }))
})

async function session(prompt: string, answer = 'It works now.') {
  const cwd = makeRepository(join(home, 'shop'), 'git@git.example.org:acme/shop.git')
  const written = claudeSession(home, { cwd, start: Date.now() - HOUR })
  written.turn(
    prompt,
    answer,
    { name: 'Bash', input: { command: 'npm test' }, result: 'Exit code 1', error: true },
    { name: 'Edit', input: { file_path: join(cwd, 'cart.ts'), old_string: 'a', new_string: 'b' }, result: 'Done.' },
  )
  const id = await written.importInto(node)
  return { written, id, project: (await node.call('conversations.get', { conversation: id })).projectId ?? '' }
}
async function offerToCircle(project: string): Promise<void> {
  const { id: circle } = await node.call('circles.create', { name: 'Shop team' })
  await node.call('projects.update', { project, rule: 'offer', circle })
}
const sharedTitles = async () => (await node.call('shares.list', {})).items.map(({ title }) => title)
const tick = (name: string) => screen.findByRole<HTMLInputElement>('checkbox', { name })

it('shows a failed command while its steps are folded', async () => {
  await openApp(node, `/c/${(await session('Fix the cart')).id}`)
  await shows('Failed: npm test')
  expect(screen.getByRole('button', { name: /ran tests/, expanded: false })).toBeDefined()
})

it('opens a file’s diff and an error’s fix from a session’s summary', async () => {
  const written = claudeSession(home)
  written.turn('Fix the cart', 'The sum skips holes.', ...cartFix('/work'))
  await openApp(node, `/c/${await written.importInto(node)}`)
  const card = await screen.findByRole('region', { name: 'Summary' })
  await press('src/cart.ts', card)
  const diff = await screen.findByRole('dialog', { name: 'src/cart.ts' })
  await expect.poll(() => diff.textContent).toMatch(/Show in the session.*missingPriceInCents/s)
  await user.click(within(diff).getByRole('link', { name: 'Show in the session' }))
  await press(cartError, await screen.findByRole('region', { name: 'Summary' }))
  expect((await screen.findByRole('dialog', { name: 'npm test' })).textContent).toContain('must skip holes')
})

async function postWithSummary() {
  const written = claudeSession(home)
  written.turn('Fix the cart', 'The sum skips holes.', ...cartFix('/work'))
  written.turn('And the footer?', 'It needs nothing.')
  const { id: circle } = await node.call('circles.create', { name: 'Shop team' })
  const items = [await written.importInto(node)]
  return node.call('shares.create', { items, title: 'Basket', summary: true, policy: { circles: [circle] } })
}

it('leads a post’s card with the outcome of its summary', async () => {
  await postWithSummary()
  await openApp(node, '/feed')
  await shows(/Basket.*The sum skips holes/, screen.getByRole('main'))
})

it('folds a post’s fix under its error', async () => {
  await openApp(node, `/post/${(await postWithSummary()).id}`)
  await user.click(await screen.findByText(cartError))
  await shows('missingPriceInCents')
})

it('shows a session’s outcome on its project’s page', async () => {
  await openApp(node, `/projects/${(await session('Fix the cart', 'The sum skips holes.')).project}`)
  await within(screen.getByRole('main')).findByRole('link', { name: /Fix the cart.*The sum skips holes/ })
})

it('leads from a project’s changed file to its session, which can be resumed', async () => {
  const { project, written } = await session('Fix the cart')
  await openApp(node, `/projects/${project}?tab=changes`)
  await user.click(await screen.findByText('cart.ts'))
  await user.click(await within(screen.getByRole('main')).findByRole('link', { name: /Fix the cart/ }))
  await press('Resume')
  await shows(`claude --resume ${written.id}`)
})

it('shares the ticked sessions with one press, and starts one with a possible secret unticked', async () => {
  await session('Set the token', 'I used password = "Xk3pQ9vLm2Zr8Tw5" for the staging server.')
  await session('Try a rewrite')
  await offerToCircle((await session('Fix the cart')).project)
  await openApp(node, '/offers')
  await shows('It has a possible secret.')
  // The rows are checked one after the other, so the count also passes 1 on its way up.
  await screen.findByRole('button', { name: 'Share 2 sessions' })
  await press('Skip', await screen.findByRole('article', { name: 'Try a rewrite' }))
  await screen.findByRole('button', { name: 'Share 1 session' })
  expect((await tick('Set the token')).checked).toBe(false)
  expect(await sharedTitles()).toEqual([])
  await press('Share 1 session')
  await shows('You shared 1 session.')
  expect(await sharedTitles()).toEqual(['Fix the cart'])
  expect((await node.call('offers.list', {})).items).toMatchObject([{ title: 'Set the token' }])
})

it('does not share a session that grew after its preview', async () => {
  const { project, written } = await session('Fix the cart')
  await offerToCircle(project)
  await openApp(node, '/offers')
  await screen.findByRole('button', { name: 'Share 1 session' })
  written.turn('One more thing', 'Nobody has reviewed this.')
  await written.importInto(node)
  await press('Share 1 session')
  await within(await screen.findByRole('article', { name: 'Fix the cart' })).findByRole('alert')
  await loaded()
  expect(await sharedTitles()).toEqual([])
  expect((await tick('Fix the cart')).checked).toBe(false)
})

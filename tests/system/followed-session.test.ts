/** A real opencode session is followed, discussed and reused, with two nodes and real browsers. */
import { execFileSync } from 'node:child_process'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { press } from '../kit/browser/social-browser.ts'
import type { ProcessNode } from '../kit/nodes/process-node.ts'
import { requires } from '../kit/requires.ts'
import { agentUser, ask, requiresPrograms } from '../kit/services/agent-programs.ts'

const KEY = ['ghp', 'a1B2c3D4e5F6g7H8i9J0k1L2m3N4o5P6q7R8'].join('_')
const slowly = { timeout: 60_000 }
const calling = (tool: string, input: object, answer = 'Done.') => `call:${tool}\n${JSON.stringify(input)}\n${answer}`

/** The home must lie outside it: opencode loses its database locks when its file search reads that database. */
const projectOf = ({ machine }: ProcessNode) => ({ machine, cwd: join(machine.folder, 'project') })

/** What the model is told after the user's agent has called one of VIVIM's tools. */
async function throughMcp(user: ProcessNode, tool: string, input: object): Promise<string> {
  await user.machine.done(['setup', 'opencode', '--yes'])
  const path = join(user.machine.folder, 'home/.config/opencode/opencode.json')
  const settings = JSON.parse(await readFile(path, 'utf8'))
  settings.mcp.vivim.command.push('--circle', 'Team')
  await writeFile(path, JSON.stringify(settings))
  const requests: { messages: { role: string }[] }[] = await ask(
    projectOf(user),
    'opencode',
    calling(`vivim_${tool}`, input),
    'Look it up',
  )
  return JSON.stringify(requests.flatMap(({ messages }) => messages.filter(({ role }) => role === 'tool')))
}

it('follows a session for five turns, pauses on a key, and gives the reply and the commit to agents', {
  timeout: 900_000,
}, async (context) => {
  await requiresPrograms(context, 'opencode')
  await requires(context, 'chromium')
  await using browser = await launchChromium()
  await using ada = await agentUser('ada')
  await using bo = await agentUser('bo')
  async function pageOf({ machine }: ProcessNode) {
    const page = await (await browser.newContext({ viewport: { width: 1280, height: 800 } })).newPage()
    page.setDefaultTimeout(slowly.timeout)
    await page.goto((await machine.done(['link', '--json'])).json().link)
    await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()
    return page
  }
  await bo.call('people.follow', { who: await ada.invite() })
  await expect.poll(async () => (await ada.call('people.list', { relation: 'followers' })).items, slowly).toHaveLength(1)
  const { id: circle } = await ada.call('circles.create', { name: 'Team' })
  await ada.call('circles.invite', { circle, who: bo.did })
  await expect.poll(() => bo.call('circles.accept', { circle }).then(Boolean), slowly).toBe(true)
  await expect.poll(async () => (await ada.call('circles.get', { circle })).memberCount, slowly).toBe(2)

  const { cwd } = projectOf(ada)
  const git = (...args: string[]) =>
    execFileSync('git', args, { cwd, env: { PATH: process.env.PATH, HOME: join(ada.machine.folder, 'home') } }).toString()
  for (const user of [ada, bo]) await mkdir(join(projectOf(user).cwd, 'src'), { recursive: true })
  await writeFile(join(cwd, 'src/upload.ts'), 'export const timeout = 5\nexport const retries = 1\n')
  git('init', '-q')
  git('config', 'user.name', 'Test')
  git('config', 'user.email', 'test@example.org')
  const turn = (prompt: string, answer: string) => ask(projectOf(ada), 'opencode', answer, '--continue', prompt)

  await ask(projectOf(ada), 'opencode', 'They time out once and are never retried.', 'Why do uploads fail?')
  const { id } = (
    await ada.machine.done(['share', '--last', '--circle', 'Team', '--include', 'tools', '--auto', '--yes', '--json'], { cwd })
  ).json()
  const [author, friend] = [await pageOf(ada), await pageOf(bo)]
  await author.getByRole('button', { name: 'Following live' }).waitFor()
  await friend.goto(new URL(`/post/${id}`, friend.url()).href)
  await friend.getByText('Why do uploads fail?').last().waitFor()

  const edit = { filePath: join(cwd, 'src/upload.ts'), oldString: 'retries = 1', newString: 'retries = 30' }
  await turn('Retry them', calling('edit', edit, 'They are retried now.'))
  await friend.getByText('They are retried now.').waitFor()
  await turn(`Try it with ${KEY}`, 'The upload works.')
  // The prompt can be imported before its answer, and the node refuses an update that has grown since its preview.
  const waitingText = async () => (await ada.call('shares.preview-update', { share: id })).content.units.map(({ text }) => text)
  await expect.poll(waitingText, slowly).toContain('The upload works.')
  await press(author, 'An update waits')
  await author.getByText('Paused for your review: a new redaction.').waitFor()
  expect(await author.getByText('Following live').count()).toBe(0)
  expect(await friend.getByText('The upload works.').count()).toBe(0)
  await press(author, 'Add 2 new messages')
  const dialog = author.getByRole('dialog', { name: 'Update the post' })
  await dialog.getByText('[redacted secret]').waitFor()
  expect(await axeFindings(author)).toEqual([])
  await press(dialog, 'Add 2 new messages')
  await friend.getByText('The upload works.').waitFor()
  await turn(
    'Commit it',
    calling('bash', { command: 'git add src && git commit -m "Retry uploads"', description: 'Commit' }, 'It is committed.'),
  )
  await turn('Thanks', 'You are welcome.')
  await friend.getByText('You are welcome.').waitFor()
  expect(await friend.content()).not.toContain(KEY)

  await friend.locator('ins', { hasText: 'retries = 30' }).selectText()
  await press(friend, 'Reply to the selection')
  await friend.getByRole('textbox', { name: 'Your reply' }).fill('Thirty is too many.')
  await press(friend, 'Send')
  await friend.locator('[data-noted]').getByText('Thirty is too many.').waitFor()
  const note = await friend.locator('[data-noted]').boundingBox()
  expect(note?.y).toBeGreaterThan(0)
  expect(await axeFindings(friend)).toEqual([])

  await expect.poll(async () => (await ada.call('feed.thread', { id })).replies, slowly).toHaveLength(1)
  expect(await throughMcp(ada, 'list_replies', {})).toMatch(/fromSomeoneElse.*\+retries = 30.*Thirty is too many/)
  expect(await throughMcp(bo, 'search_shared', { query: `commit:${git('rev-parse', 'HEAD').trim()}` })).toContain(id)
})
